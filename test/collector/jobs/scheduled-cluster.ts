/** A cluster with triggers, and a scheduler that reports its hosts. */
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { silentLogger } from "../../../core/base/log.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import { subjectOf } from "../../../core/model/alerts/alert-place.js";
import type { SchedulerNode, SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { Alerting } from "../../../triggers/alerting.js";
import { triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { recordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { AT_ONCE, TestReceiver } from "../../triggers/support/harness.js";
import { TestOwnSeries } from "../../triggers/support/own-series.js";
import { TestTable } from "../../triggers/support/table.js";

export const EVERY_MS = 30_000;

export const nodeOf = (name: string, node: Partial<SchedulerNode> = {}): SchedulerNode => ({
  name,
  state: "available",
  reason: "",
  reasonSinceMs: 0,
  cores: 32,
  allocatedCores: 0,
  partitions: [],
  features: [],
  ...node,
});

export const reportOf = (timeMs: number, report: Partial<SchedulerReport>): SchedulerReport => ({
  source: "slurm",
  clusters: [],
  timeMs,
  everyMs: EVERY_MS,
  nodes: [],
  jobs: [],
  ...report,
});

function hostsOf({ index, rowCount }: TestTable): string[] {
  return Array.from({ length: rowCount }, (_, row) => index.host(row)?.name ?? "").filter((name) => name !== "");
}

/** What is left when the collector is killed. */
interface Kept {
  readonly clock: VirtualClock;
  readonly table: TestTable;
  readonly files: MemoryLogFiles;
  readonly ops: TestReceiver;
  readonly written: { text: string };
}

/** Of three hosts. */
function newCluster(): Kept {
  const clock = new VirtualClock();
  const table = new TestTable("khab");
  for (const host of ["cn1", "cn2", "cn3"]) table.seen(host, clock.nowMs());
  return { clock, table, files: new MemoryLogFiles(), ops: new TestReceiver(), written: { text: "" } };
}

export class ScheduledCluster {
  readonly kept: Kept;
  readonly state: SchedulerState;
  readonly alerting: Alerting;
  readonly #own = new TestOwnSeries();
  readonly #triggers: readonly object[];

  private constructor(triggers: readonly object[], kept: Kept) {
    this.kept = kept;
    this.#triggers = triggers;
    const { clock, table, files, ops, written } = kept;
    const labels = new HostLabels();
    this.state = new SchedulerState({
      hosts: () => new Map([["khab", hostsOf(table)]]),
      names: hostNamesSchema.parse({}),
      store: {
        load: () => written.text,
        save: (text) => {
          written.text = text;
        },
      },
      onPlaces: () => labels.changed(),
      clock,
    });
    labels.setPlaces(this.state);
    this.alerting = new Alerting({
      config: {
        ...policySchema.parse({ notifications: AT_ONCE }),
        receivers: {},
        commands: {},
        resources: {},
        triggers: triggersSchema.parse(triggers),
      },
      clock,
      logger: silentLogger,
      views: () => [table, this.#own.table],
      labels,
      otherAbsenceReason: (cluster, host) => this.state.absenceReason(cluster, host),
      openJournal: recordLogJournal(files),
      receivers: new Map([["ops", ops]]),
      timing: { joinMs: 0, returnMs: 0 },
    });
    this.#own.others = () => [...this.alerting.recorded(), ...this.state.samples()];
  }

  static async started(triggers: readonly object[], kept?: Kept): Promise<ScheduledCluster> {
    const cluster = new ScheduledCluster(triggers, kept ?? newCluster());
    await cluster.alerting.start();
    return cluster;
  }

  /** The next process finds what was written. */
  killed(): Promise<ScheduledCluster> {
    return ScheduledCluster.started(this.#triggers, { ...this.kept, files: this.kept.files.afterKill() });
  }

  says(...nodes: readonly SchedulerNode[]): void {
    this.state.accept(reportOf(this.kept.clock.nowMs(), { nodes }));
  }

  /** Lets time pass, then reports load_one by host; other hosts are silent. */
  async frame(afterS: number, loads: Readonly<Record<string, number>>): Promise<void> {
    const { clock, table } = this.kept;
    await clock.advance(afterS * 1_000);
    for (const [host, load] of Object.entries(loads)) table.set(host, "load_one", load, clock.nowMs());
    this.#own.look([table], clock.nowMs());
    this.alerting.engine.evaluate(["khab"]);
    await clock.advance(0);
  }

  /** "firing idle cn1" */
  get alerts(): string[] {
    return this.alerting.alerts().map(({ state, trigger, labels }) => `${state} ${trigger} ${subjectOf(labels)}`);
  }
}
