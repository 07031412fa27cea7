/** Runs alerting on a virtual clock, with scripted receivers, programs and disk. */

import type { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { type Logger, silentLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { formatAlertSubject } from "../../../core/model/alerts/alert-location.js";
import type { ProcessJob, ProcessResult, RunProcess } from "../../../core/process/process-runner.js";
import { type ConfiguredLabels, HostLabels } from "../../../core/promql/host-labels.js";
import { commandsSchema, resourcesSchema } from "../../../triggers/actions/config.js";
import { Alerting, type AlertingOptions } from "../../../triggers/alerting.js";
import {
  listEnabledTriggers,
  type TriggerConfig,
  type TriggerSources,
  type TriggersConfig,
  triggersSchema,
} from "../../../triggers/config.js";
import type { Delivery, Receiver } from "../../../triggers/notify/receiver.js";
import { policySchema } from "../../../triggers/policy/config.js";
import type { AbsenceOptions } from "../../../triggers/policy/planned-absence.js";
import { ruleGroupsSchema } from "../../../triggers/rules/rule-group.js";
import type { EventSink } from "../../../triggers/state/event-feed.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { createRecordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { nameHosts } from "../../support/named-hosts.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { TestOwnSeries } from "./own-series.js";
import { TestTable } from "./table.js";

export const START_MS = 1_700_000_000_000;

/** A receiver that records each attempt, and responds as the test specifies. By default it accepts everything. */
export class TestReceiver implements Receiver {
  readonly recipients: readonly string[];
  /** All delivery attempts. */
  readonly attempts: Notification[] = [];
  respond: (
    notification: Notification,
    recipients: readonly string[],
    signal: AbortSignal,
  ) => Delivery | Promise<Delivery> = (_notification, recipients) => ({
    delivered: recipients,
    rejected: [],
    deferred: [],
  });

  constructor(recipients: readonly string[] = ["root@khab"]) {
    this.recipients = recipients;
  }

  async deliver(notification: Notification, recipients: readonly string[], signal: AbortSignal): Promise<Delivery> {
    this.attempts.push(notification);
    return this.respond(notification, recipients, signal);
  }

  /** One string per delivery attempt, such as "firing hot node1,node2". */
  get notified(): string[] {
    return this.attempts.flatMap(({ reports }) =>
      reports.map(
        ({ kind, trigger, items }) =>
          `${kind} ${trigger} ${items.map(({ labels }) => formatAlertSubject(labels)).join(",")}`,
      ),
    );
  }
}

/** A receiver response that defers all recipients, so that they are retried later. */
export const deferAll = (_notification: Notification, recipients: readonly string[]): Delivery => ({
  delivered: [],
  rejected: [],
  deferred: recipients.map((recipient) => ({ recipient, reason: "451 later" })),
});
/** A receiver response that permanently rejects all recipients. */
export const rejectAll = (_notification: Notification, recipients: readonly string[]): Delivery => ({
  delivered: [],
  rejected: recipients.map((recipient) => ({ recipient, reason: "550 no" })),
  deferred: [],
});

export const SUCCESSFUL_EXIT: ProcessResult = {
  exitCode: 0,
  signal: undefined,
  error: "",
  timedOut: false,
  stopped: false,
  durationMs: 5,
  stdout: "done\n",
  isCut: false,
  stderr: "",
};

/** A fake process runner that records the programs started, and lets the test control their results. */
export class TestPrograms {
  readonly started: ProcessJob[] = [];
  /** Grace periods of terminated programs, in ms. */
  readonly terminated: number[] = [];
  /** Whether programs exit immediately. If false, they run until `end` is called. */
  exitsImmediately = true;
  /** Returns the result of a program that exits immediately. */
  respond: (job: ProcessJob) => Partial<ProcessResult> = () => ({});
  readonly #waiting: ((result: ProcessResult) => void)[] = [];

  readonly run: RunProcess = (job) => {
    this.started.push(job);
    return {
      result: this.exitsImmediately
        ? Promise.resolve({ ...SUCCESSFUL_EXIT, ...this.respond(job) })
        : new Promise((resolve) => this.#waiting.push(resolve)),
      terminate: (graceMs) => {
        this.terminated.push(graceMs);
        this.end({ ...SUCCESSFUL_EXIT, exitCode: undefined, signal: "SIGTERM", stopped: true });
      },
    };
  };

  /** Makes the oldest running program exit. */
  end(result: ProcessResult = SUCCESSFUL_EXIT): void {
    this.#waiting.shift()?.(result);
  }
}

/**
 * Notification settings without delays, for testing what happens after an alert fires. The alerts from one evaluation
 * form one incident.
 */
export const NO_DELAYS = { "group-wait": "0s", "cleared-for": "0s", "calm-for": "0s", "per-hour": 10_000 };

export interface HarnessOptions {
  readonly triggers: readonly object[];
  /** If set, adds the built-in triggers: those enabled by default, plus those that these settings enable. */
  readonly builtIn?: Omit<TriggerSources, "triggers">;
  /** Trigger fields that only rule files can set. */
  readonly ruleFields?: Partial<TriggerConfig>;
  /** Rule groups, as in a rule file. */
  readonly groups?: readonly object[];
  readonly commands?: Readonly<Record<string, object>>;
  readonly resources?: object;
  readonly receivers?: ReadonlyMap<string, Receiver>;
  readonly files?: MemoryLogFiles;
  readonly programs?: TestPrograms;
  /** Notification settings. By default, everything is reported immediately. */
  readonly notifications?: object;
  readonly plannedAbsence?: readonly object[];
  readonly readText?: AbsenceOptions["readText"];
  readonly dutyShifts?: TextStore;
  readonly table?: TestTable;
  /** The hosts that the site has named. By default, those are all hosts. */
  readonly expected?: readonly string[];
  readonly own?: TestOwnSeries;
  readonly labels?: ConfiguredLabels;
  readonly startMs?: number;
  readonly eventSink?: EventSink;
  /** The source of the jobs that are allocated to hosts. */
  readonly idle?: NonNullable<AlertingOptions["idle"]>;
  /** Creates the state of the schedulers, at each start. */
  readonly createScheduler?: (harness: Harness) => SchedulerState;
  /** Additional configuration. */
  readonly config?: Partial<TriggersConfig>;
  readonly run?: string;
  readonly logger?: Logger;
}

/**
 * A complete alerting engine with a virtual clock, an in-memory cluster and journal, and fake receivers and programs.
 */
export class Harness {
  readonly clock: VirtualClock;
  readonly table: TestTable;
  readonly files: MemoryLogFiles;
  readonly ops: TestReceiver;
  readonly programs: TestPrograms;
  readonly alerting: Alerting;
  readonly own: TestOwnSeries;
  readonly scheduler: SchedulerState | undefined;
  /** Additional clusters. */
  readonly others: TestTable[] = [];
  readonly #options: HarnessOptions;

  constructor(options: HarnessOptions) {
    this.#options = options;
    this.clock = new VirtualClock(options.startMs ?? START_MS);
    this.table = options.table ?? new TestTable();
    this.own = options.own ?? new TestOwnSeries();
    this.files = options.files ?? new MemoryLogFiles();
    this.programs = options.programs ?? new TestPrograms();
    this.scheduler = options.createScheduler?.(this);
    const receivers = options.receivers ?? new Map([["ops", new TestReceiver()]]);
    this.ops = receivers.get("ops") as TestReceiver;
    const triggers = triggersSchema.parse(options.triggers).map((trigger) => ({ ...trigger, ...options.ruleFields }));
    const config: TriggersConfig = {
      ...policySchema.parse({
        notifications: options.notifications ?? NO_DELAYS,
        "planned-absence": options.plannedAbsence,
      }),
      receivers: {},
      commands: commandsSchema.parse(options.commands ?? {}),
      resources: resourcesSchema.parse(options.resources ?? {}),
      groups: ruleGroupsSchema.parse(options.groups),
      triggers: options.builtIn ? listEnabledTriggers({ triggers, ...options.builtIn }) : triggers,
      ...options.config,
    };
    this.alerting = new Alerting({
      config,
      clock: this.clock,
      logger: options.logger ?? silentLogger,
      views: () => [this.table, ...this.others, this.own.table],
      namedHosts: nameHosts(() => [this.table, ...this.others], options.expected),
      labels: new HostLabels(options.labels),
      openJournal: createRecordLogJournal(this.files),
      // If `config` defines receivers, use real receivers instead of fakes.
      ...(options.config?.receivers && !options.receivers ? {} : { receivers }),
      runProcess: this.programs.run,
      run: options.run ?? "run1",
      ...(options.notifications === undefined ? { timing: { joinMs: 0, returnMs: 0 } } : {}),
      ...(options.readText === undefined ? {} : { readText: options.readText }),
      ...(options.dutyShifts === undefined ? {} : { dutyShifts: options.dutyShifts }),
      ...(options.eventSink === undefined ? {} : { eventSink: options.eventSink }),
      ...(this.scheduler && { scheduler: this.scheduler }),
      ...(options.idle === undefined ? {} : { idle: options.idle }),
    });
    this.own.others = () => [...this.alerting.recordedSamples(), ...(this.scheduler?.samples() ?? [])];
  }

  static async started(options: HarnessOptions): Promise<Harness> {
    const harness = new Harness(options);
    await harness.alerting.start();
    return harness;
  }

  /** Seconds since START_MS. */
  get nowS(): number {
    return (this.clock.nowMs() - START_MS) / 1_000;
  }

  /**
   * Advances the clock to the given second and sends a frame.
   * @param values keyed by host for metric x, or by "host:metric" for other metrics
   */
  async frame(atS: number, values: Readonly<Record<string, number | string>>): Promise<void> {
    if (atS > this.nowS) await this.clock.advance((atS - this.nowS) * 1_000);
    const timeMs = START_MS + atS * 1_000;
    for (const [key, value] of Object.entries(values)) {
      const [host, metric = "x"] = key.split(":") as [string, string?];
      this.table.set(host, metric, value, timeMs);
    }
    this.evaluate();
    await this.clock.advance(0);
  }

  /** Like `frame`, but skips a long quiet period first. Only the last hour of that period is simulated. */
  async frameAfterPause(atS: number, values: Readonly<Record<string, number | string>>): Promise<void> {
    this.clock.skip((atS - this.nowS - 3_600) * 1_000);
    await this.frame(atS, values);
  }

  /** Evaluates the triggers, as after a frame from every cluster. */
  evaluate(): void {
    this.own.update([this.table, ...this.others], this.clock.nowMs());
    this.alerting.engine.evaluate([this.table, ...this.others].map(({ index }) => index.name));
  }

  /** Simulates a crash and returns a new instance, which sees the data written so far and the same external state. */
  async crashAndRestart(changes: Partial<HarnessOptions> = {}): Promise<Harness> {
    return Harness.started({
      ...this.#options,
      files: this.files.afterKill(),
      table: this.table,
      own: this.own,
      programs: this.programs,
      ...(this.#options.receivers || this.#options.config?.receivers
        ? {}
        : { receivers: new Map([["ops", this.ops]]) }),
      startMs: this.clock.nowMs(),
      run: "run2",
      ...changes,
    });
  }

  /** One string per alert, such as "firing hot node1". */
  get alerts(): string[] {
    return this.alerting
      .alerts()
      .map(({ state, trigger, labels }) => `${state} ${trigger} ${formatAlertSubject(labels)}`);
  }

  /** One string per event, such as "fired hot node1", oldest first. */
  get events(): string[] {
    return this.allEvents.map(({ kind, trigger, labels }) => `${kind} ${trigger} ${formatAlertSubject(labels)}`);
  }

  get allEvents(): AlertEvent[] {
    return this.alerting.store.states.events.newest(100_000).reverse();
  }

  /** Returns the latest event of the given kind. */
  event(kind: AlertEvent["kind"]): AlertEvent {
    const found = this.alerting.store.states.events.newest(100_000).find((event) => event.kind === kind);
    if (found === undefined) throw new Error(`no ${kind} among ${this.events.join(", ")}`);
    return found;
  }
}
