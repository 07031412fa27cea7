/**
 * A collector within this process, with a virtual clock and a real directory: reader, table, log, window, triggers, spills to
 * SQLite. It can be killed and restarted with the files that it left.
 */
import { mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import type { CollectorHealth } from "../../../collector/health.js";
import type { HistoryAnswer } from "../../../collector/history/history.js";
import { silentLogger } from "../../../core/base/log.js";
import type { Archive } from "../../../core/model/history/archive.js";
import { nodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { GangliaXmlReader, type ReadReport } from "../../../core/wire/ganglia/xml-reader.js";
import { storageSchema } from "../../../storage/config.js";
import { openSqliteStore } from "../../../storage/sqlite/sqlite-store.js";
import { Alerting } from "../../../triggers/alerting.js";
import { triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { recordLogJournal } from "../../../triggers/state/journal.js";
import { VirtualClock } from "../../support/virtual-clock.js";

export const CLUSTER = "emulated";

/** Two of them are always true on some hosts. `load` has no `for`, so its alerts can be calculated. */
const TRIGGERS = [
  { name: "load", when: "load_one > 18" },
  { name: "user", when: "cpu_user > 70", for: "5m", recover: "cpu_user < 60" },
  { name: "full", when: "part_max_used > 94", for: "1m", severity: "critical" },
  { name: "memory", when: "mem_free < 1000000 and swap_free < 100000", for: "2m" },
];

export interface StationOptions {
  readonly index: string;
  /** Wall clock at the start, epoch ms. */
  readonly startMs: number;
  /** How long SQLite keeps samples, as in the configuration. */
  readonly keep: string;
}

export class Station {
  readonly clock: VirtualClock;
  readonly #options: StationOptions;
  readonly #archive: Archive;
  readonly #collector: Collector;
  readonly #triggers: Alerting;
  readonly #reader: GangliaXmlReader;

  private constructor(options: StationOptions) {
    this.#options = options;
    const { index, startMs, keep } = options;
    mkdirSync(index, { recursive: true });
    this.clock = new VirtualClock(startMs);
    const common = { clock: this.clock, logger: silentLogger };
    const log = { info: () => {}, warn: () => {} };
    const storage = storageSchema.parse({ sqlite: { keep } });
    this.#archive = openSqliteStore({ stateDir: index, config: storage, clock: this.clock, log }).archive;
    this.#collector = new Collector({
      // One sync in four rounds, because waiting for the disk is not measured here.
      config: collectorSchema.parse({ sync: "60s" }),
      instance: "soak",
      files: nodeLogFiles(join(index, "frames")),
      archive: this.#archive,
      ...common,
    });
    this.#triggers = new Alerting({
      config: {
        triggers: triggersSchema.parse(TRIGGERS),
        ...policySchema.parse({}),
        receivers: {},
        commands: {},
        resources: {},
      },
      views: () => this.#collector.allViews(),
      openJournal: recordLogJournal(nodeLogFiles(join(index, "triggers"))),
      ...common,
    });
    this.#collector.onFrame((view) => this.#triggers.engine.frame(view.index.name));
    this.#reader = new GangliaXmlReader({ source: "soak", sink: this.#collector });
  }

  static async start(options: StationOptions): Promise<Station> {
    const station = new Station(options);
    await station.#collector.start();
    await station.#triggers.start();
    return station;
  }

  read(document: Uint8Array): ReadReport {
    return this.#reader.read(document, this.clock.nowMs());
  }

  health(): CollectorHealth {
    return this.#collector.health();
  }

  /** Hosts on which a trigger fires. */
  firing(trigger: string): string[] {
    const alerts = this.#triggers.alerts().filter((alert) => alert.trigger === trigger && alert.state === "firing");
    return alerts.map(({ labels }) => labels["host"] ?? "").sort();
  }

  history(host: string, metric: string, fromMs: number, toMs: number): Promise<HistoryAnswer | undefined> {
    return this.#collector.series.history.read({ key: { cluster: CLUSTER, host, metric }, fromMs, toMs });
  }

  /** Bytes on disk except for the frame log, whose size is part of the health. */
  diskBytes(): { journal: number; history: number } {
    const { index } = this.#options;
    const sizes = (path: string, pattern: RegExp) =>
      readdirSync(path)
        .filter((name) => pattern.test(name))
        .reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
    return { journal: sizes(join(index, "triggers"), /\.log$/), history: sizes(index, /^history\.db/) };
  }

  /** Like kill -9: nothing is stopped, synced or reported, and the clock never advances again. */
  async kill(): Promise<void> {
    // No handle in this process may keep SQLite's locks.
    await this.#archive.close();
  }

  async stop(): Promise<void> {
    await this.#triggers.stop();
    await this.#collector.stop();
    await this.#archive.close();
  }
}
