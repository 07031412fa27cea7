import { mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import type { CollectorHealth } from "../../../collector/health.js";
import type { HistoryResult } from "../../../collector/history/history.js";
import { silentLogger } from "../../../core/base/log.js";
import type { Archive } from "../../../core/model/history/archive.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { GangliaXmlReader, type ReadReport } from "../../../core/wire/ganglia/xml-reader.js";
import { storageSchema } from "../../../storage/config.js";
import { openSqliteStore } from "../../../storage/sqlite/sqlite-store.js";
import { Alerting } from "../../../triggers/alerting.js";
import { triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../../triggers/state/journal.js";
import { nameHosts } from "../../support/named-hosts.js";
import { VirtualClock } from "../../support/virtual-clock.js";

export const CLUSTER = "emulated";

/**
 * The triggers to evaluate. Two of them always fire on some hosts. `load` has no `for` delay, so its alerts are
 * predictable.
 */
const TRIGGERS = [
  { name: "load", when: "load_one > 18" },
  { name: "user", when: "cpu_user > 70", for: "5m", recover: "cpu_user < 60" },
  { name: "full", when: "part_max_used > 94", for: "1m", severity: "critical" },
  { name: "memory", when: "mem_free < 1000000 and swap_free < 100000", for: "2m" },
];

export interface SoakCollectorOptions {
  readonly directory: string;
  /** Wall-clock time at the start, in epoch ms. */
  readonly startMs: number;
  /** The SQLite retention period, in configuration syntax. */
  readonly keep: string;
}

/**
 * An in-process collector with a virtual clock and a real directory: reader, table, log, window, triggers, and spills
 * to SQLite. It can be killed and then restarted from the files that it left behind.
 */
export class SoakCollector {
  readonly clock: VirtualClock;
  readonly #options: SoakCollectorOptions;
  readonly #archive: Archive;
  readonly #collector: Collector;
  readonly #triggers: Alerting;
  readonly #reader: GangliaXmlReader;

  private constructor(options: SoakCollectorOptions) {
    this.#options = options;
    const { directory, startMs, keep } = options;
    mkdirSync(directory, { recursive: true });
    this.clock = new VirtualClock(startMs);
    const common = { clock: this.clock, logger: silentLogger };
    const log = { info: () => {}, warn: () => {} };
    const storage = storageSchema.parse({ sqlite: { keep } });
    this.#archive = openSqliteStore({ stateDir: directory, config: storage, clock: this.clock, log }).archive;
    this.#collector = new Collector({
      // Sync only every fourth round, because waiting for the disk is not measured here.
      config: collectorSchema.parse({ sync: "60s" }),
      instance: "soak",
      files: createNodeLogFiles(join(directory, "frames")),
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
      namedHosts: nameHosts(() => this.#collector.allViews()),
      views: () => this.#collector.allViews(),
      openJournal: createRecordLogJournal(createNodeLogFiles(join(directory, "triggers"))),
      ...common,
    });
    this.#collector.onFrame((view) => this.#triggers.engine.onFrame(view.index.name));
    this.#reader = new GangliaXmlReader({ source: "soak", sink: this.#collector });
  }

  static async start(options: SoakCollectorOptions): Promise<SoakCollector> {
    const collector = new SoakCollector(options);
    await collector.#collector.start();
    await collector.#triggers.start();
    return collector;
  }

  read(document: Uint8Array): ReadReport {
    return this.#reader.read(document, this.clock.nowMs());
  }

  health(): CollectorHealth {
    return this.#collector.health();
  }

  /** Returns the hosts on which a trigger is firing. */
  listFiringHosts(trigger: string): string[] {
    const alerts = this.#triggers.alerts().filter((alert) => alert.trigger === trigger && alert.state === "firing");
    return alerts.map(({ labels }) => labels["host"] ?? "").sort();
  }

  history(host: string, metric: string, fromMs: number, toMs: number): Promise<HistoryResult | undefined> {
    return this.#collector.series.history.read({ key: { cluster: CLUSTER, host, metric }, fromMs, toMs });
  }

  /** Returns the disk usage in bytes, excluding the frame log, whose size is reported by `health`. */
  measureDiskBytes(): { journal: number; history: number } {
    const { directory } = this.#options;
    const sumSizes = (path: string, pattern: RegExp) =>
      readdirSync(path)
        .filter((name) => pattern.test(name))
        .reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
    return { journal: sumSizes(join(directory, "triggers"), /\.log$/), history: sumSizes(directory, /^history\.db/) };
  }

  /** Simulates kill -9: nothing is stopped, synced or reported, and the clock never advances again. */
  async kill(): Promise<void> {
    // Close the archive to release SQLite's locks, as the death of the process would.
    await this.#archive.close();
  }

  async stop(): Promise<void> {
    await this.#triggers.stop();
    await this.#collector.stop();
    await this.#archive.close();
  }
}
