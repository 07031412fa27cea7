import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { silentLogger } from "../../../core/base/log.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import { formatAlertSubject } from "../../../core/model/alerts/alert-location.js";
import type { SchedulerNode, SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { Alerting } from "../../../triggers/alerting.js";
import { triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { nameHosts } from "../../support/named-hosts.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { type Harness, NO_DELAYS, TestReceiver } from "../../triggers/support/harness.js";
import { TestOwnSeries } from "../../triggers/support/own-series.js";
import { TestTable } from "../../triggers/support/table.js";

export const EVERY_MS = 30_000;

/** Creates an available scheduler node with 32 unallocated cores, unless overridden. */
export const createNode = (name: string, node: Partial<SchedulerNode> = {}): SchedulerNode => ({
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

/** Creates a report from the source "slurm" that has no nodes or jobs, unless overridden. */
export const createReport = (timeMs: number, report: Partial<SchedulerReport>): SchedulerReport => ({
  source: "slurm",
  clusters: [],
  timeMs,
  everyMs: EVERY_MS,
  nodes: [],
  jobs: [],
  ...report,
});

function listHosts({ index, rowCount }: TestTable): string[] {
  return Array.from({ length: rowCount }, (_, row) => index.host(row)?.name ?? "").filter((name) => name !== "");
}

/** Returns a harness's `createScheduler` option. What one scheduler state saves is loaded by the next. */
export function createSchedulerFactory(): (harness: Harness) => SchedulerState {
  let saved = "";
  const store = {
    load: () => saved,
    save: (text: string) => {
      saved = text;
    },
  };
  return ({ clock, table }) =>
    new SchedulerState({
      hosts: () => new Map([["khab", listHosts(table)]]),
      names: hostNamesSchema.parse({}),
      store,
      clock,
    });
}

/** The state that survives when the collector is killed. */
interface SurvivingState {
  readonly clock: VirtualClock;
  readonly table: TestTable;
  readonly files: MemoryLogFiles;
  readonly ops: TestReceiver;
  readonly written: { text: string };
}

/** Creates the state of a new cluster with three hosts. */
function createCluster(): SurvivingState {
  const clock = new VirtualClock();
  const table = new TestTable("khab");
  for (const host of ["cn1", "cn2", "cn3"]) table.markSeen(host, clock.nowMs());
  return { clock, table, files: new MemoryLogFiles(), ops: new TestReceiver(), written: { text: "" } };
}

/** A test cluster with triggers, and a scheduler that reports its hosts. */
export class ScheduledCluster {
  readonly surviving: SurvivingState;
  readonly state: SchedulerState;
  readonly alerting: Alerting;
  readonly #own = new TestOwnSeries();
  readonly #triggers: readonly object[];

  private constructor(triggers: readonly object[], surviving: SurvivingState) {
    this.surviving = surviving;
    this.#triggers = triggers;
    const { clock, table, files, ops, written } = surviving;
    const labels = new HostLabels();
    this.state = new SchedulerState({
      hosts: () => new Map([["khab", listHosts(table)]]),
      names: hostNamesSchema.parse({}),
      store: {
        load: () => written.text,
        save: (text) => {
          written.text = text;
        },
      },
      onLabelsChanged: () => labels.invalidate(),
      clock,
    });
    labels.setDynamicLabels(this.state);
    this.alerting = new Alerting({
      config: {
        ...policySchema.parse({ notifications: NO_DELAYS }),
        receivers: {},
        commands: {},
        resources: {},
        triggers: triggersSchema.parse(triggers),
      },
      clock,
      logger: silentLogger,
      namedHosts: nameHosts(() => [table, this.#own.table]),
      views: () => [table, this.#own.table],
      labels,
      scheduler: this.state,
      openJournal: createRecordLogJournal(files),
      receivers: new Map([["ops", ops]]),
      timing: { joinMs: 0, returnMs: 0 },
    });
    this.#own.others = () => [...this.alerting.recordedSamples(), ...this.state.samples()];
  }

  static async start(triggers: readonly object[], surviving?: SurvivingState): Promise<ScheduledCluster> {
    const cluster = new ScheduledCluster(triggers, surviving ?? createCluster());
    await cluster.alerting.start();
    return cluster;
  }

  /** Simulates a kill and a restart. The new process sees the data that was already written. */
  killAndRestart(): Promise<ScheduledCluster> {
    return ScheduledCluster.start(this.#triggers, { ...this.surviving, files: this.surviving.files.afterKill() });
  }

  reportNodes(...nodes: readonly SchedulerNode[]): void {
    this.state.accept(createReport(this.surviving.clock.nowMs(), { nodes }));
  }

  /** Advances the clock, then reports load_one for the given hosts. All other hosts are silent. */
  async deliverFrame(afterS: number, loads: Readonly<Record<string, number>>): Promise<void> {
    const { clock, table } = this.surviving;
    await clock.advance(afterS * 1_000);
    for (const [host, load] of Object.entries(loads)) table.set(host, "load_one", load, clock.nowMs());
    this.#own.update([table], clock.nowMs());
    this.alerting.engine.evaluate(["khab"]);
    await clock.advance(0);
  }

  /** The current alerts, formatted like "firing idle cn1". */
  get alerts(): string[] {
    return this.alerting
      .alerts()
      .map(({ state, trigger, labels }) => `${state} ${trigger} ${formatAlertSubject(labels)}`);
  }
}
