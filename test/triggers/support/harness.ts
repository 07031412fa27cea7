/** Alerting on a virtual clock, with scripted receivers, programs and a scripted disk. */
import { type Logger, silentLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { subjectOf } from "../../../core/model/alerts/alert-place.js";
import type { ProcessJob, ProcessResult, RunProcess } from "../../../core/process/process-runner.js";
import { type ConfiguredLabels, HostLabels } from "../../../core/promql/host-labels.js";
import { commandsSchema, resourcesSchema } from "../../../triggers/actions/config.js";
import { Alerting, type AlertingOptions } from "../../../triggers/alerting.js";
import {
  type TriggerConfig,
  type TriggersConfig,
  type TriggersInForce,
  triggersInForce,
  triggersSchema,
} from "../../../triggers/config.js";
import type { Delivery, Receiver } from "../../../triggers/notify/receiver.js";
import { policySchema } from "../../../triggers/policy/config.js";
import type { AbsenceOptions } from "../../../triggers/policy/planned-absence.js";
import { ruleGroupsSchema } from "../../../triggers/rules/rule-group.js";
import type { EventSink } from "../../../triggers/state/event-feed.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { recordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { TestOwnSeries } from "./own-series.js";
import { TestTable } from "./table.js";

export const START_MS = 1_700_000_000_000;

export class TestReceiver implements Receiver {
  readonly recipients: readonly string[];
  /** All attempts. */
  readonly attempts: Notification[] = [];
  answer: (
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
    return this.answer(notification, recipients, signal);
  }

  /** "firing hot node1,node2" for each attempt. */
  get notified(): string[] {
    return this.attempts.flatMap(({ reports }) =>
      reports.map(
        ({ kind, trigger, items }) => `${kind} ${trigger} ${items.map(({ labels }) => subjectOf(labels)).join(",")}`,
      ),
    );
  }
}

/** An answer for a receiver: try again later. */
export const deferred = (_notification: Notification, recipients: readonly string[]): Delivery => ({
  delivered: [],
  rejected: [],
  deferred: recipients.map((recipient) => ({ recipient, reason: "451 later" })),
});
export const rejected = (_notification: Notification, recipients: readonly string[]): Delivery => ({
  delivered: [],
  rejected: recipients.map((recipient) => ({ recipient, reason: "550 no" })),
  deferred: [],
});

export const ENDED_WELL: ProcessResult = {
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

export class TestPrograms {
  readonly started: ProcessJob[] = [];
  /** Grace periods of terminated programs, ms. */
  readonly terminated: number[] = [];
  /** Whether programs end at once; if not, they wait for `end`. */
  endAtOnce = true;
  /** Results of programs that end at once. */
  answer: (job: ProcessJob) => Partial<ProcessResult> = () => ({});
  readonly #waiting: ((result: ProcessResult) => void)[] = [];

  readonly run: RunProcess = (job) => {
    this.started.push(job);
    return {
      result: this.endAtOnce
        ? Promise.resolve({ ...ENDED_WELL, ...this.answer(job) })
        : new Promise((resolve) => this.#waiting.push(resolve)),
      terminate: (graceMs) => {
        this.terminated.push(graceMs);
        this.end({ ...ENDED_WELL, exitCode: undefined, signal: "SIGTERM", stopped: true });
      },
    };
  };

  /** Ends the oldest running program. */
  end(result: ProcessResult = ENDED_WELL): void {
    this.#waiting.shift()?.(result);
  }
}

/** Nothing waits, and alerts of one evaluation are one incident: for tests of what follows from an alert. */
export const AT_ONCE = { "group-wait": "0s", "cleared-for": "0s", "calm-for": "0s", "per-hour": 10_000 };

export interface HarnessOptions {
  readonly triggers: readonly object[];
  /** Adds triggers that are on by default, or by these keys. */
  readonly builtIn?: Omit<TriggersInForce, "triggers">;
  /** Fields of triggers that only rule files can set. */
  readonly ruled?: Partial<TriggerConfig>;
  /** As in a rule file. */
  readonly groups?: readonly object[];
  readonly commands?: Readonly<Record<string, object>>;
  readonly resources?: object;
  readonly receivers?: ReadonlyMap<string, Receiver>;
  readonly files?: MemoryLogFiles;
  readonly programs?: TestPrograms;
  /** Without this, everything is reported at once. */
  readonly notifications?: object;
  readonly plannedAbsence?: readonly object[];
  readonly readText?: AbsenceOptions["readText"];
  readonly dutyShifts?: TextStore;
  readonly table?: TestTable;
  readonly own?: TestOwnSeries;
  readonly labels?: ConfiguredLabels;
  readonly startMs?: number;
  readonly eventSink?: EventSink;
  /** The jobs that hold hosts. */
  readonly idle?: NonNullable<AlertingOptions["idle"]>;
  /** Further parts of the configuration. */
  readonly config?: Partial<TriggersConfig>;
  readonly run?: string;
  readonly logger?: Logger;
}

export class Harness {
  readonly clock: VirtualClock;
  readonly table: TestTable;
  readonly files: MemoryLogFiles;
  readonly ops: TestReceiver;
  readonly programs: TestPrograms;
  readonly alerting: Alerting;
  readonly own: TestOwnSeries;
  /** Further clusters. */
  readonly others: TestTable[] = [];
  readonly #options: HarnessOptions;

  constructor(options: HarnessOptions) {
    this.#options = options;
    this.clock = new VirtualClock(options.startMs ?? START_MS);
    this.table = options.table ?? new TestTable();
    this.own = options.own ?? new TestOwnSeries();
    this.files = options.files ?? new MemoryLogFiles();
    this.programs = options.programs ?? new TestPrograms();
    const receivers = options.receivers ?? new Map([["ops", new TestReceiver()]]);
    this.ops = receivers.get("ops") as TestReceiver;
    const triggers = triggersSchema.parse(options.triggers).map((trigger) => ({ ...trigger, ...options.ruled }));
    const config: TriggersConfig = {
      ...policySchema.parse({
        notifications: options.notifications ?? AT_ONCE,
        "planned-absence": options.plannedAbsence,
      }),
      receivers: {},
      commands: commandsSchema.parse(options.commands ?? {}),
      resources: resourcesSchema.parse(options.resources ?? {}),
      groups: ruleGroupsSchema.parse(options.groups),
      triggers: options.builtIn ? triggersInForce({ triggers, ...options.builtIn }) : triggers,
      ...options.config,
    };
    this.alerting = new Alerting({
      config,
      clock: this.clock,
      logger: options.logger ?? silentLogger,
      views: () => [this.table, ...this.others, this.own.table],
      labels: new HostLabels(options.labels),
      openJournal: recordLogJournal(this.files),
      // Receivers in `config` are the real ones.
      ...(options.config?.receivers && !options.receivers ? {} : { receivers }),
      runProcess: this.programs.run,
      run: options.run ?? "run1",
      ...(options.notifications === undefined ? { timing: { joinMs: 0, returnMs: 0 } } : {}),
      ...(options.readText === undefined ? {} : { readText: options.readText }),
      ...(options.dutyShifts === undefined ? {} : { dutyShifts: options.dutyShifts }),
      ...(options.eventSink === undefined ? {} : { eventSink: options.eventSink }),
      ...(options.idle === undefined ? {} : { idle: options.idle }),
    });
    this.own.others = () => this.alerting.recorded();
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
   * Advances the time to the given second, and then sends a frame.
   * @param values of metric x by host, or of others as "host:metric"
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

  /** Like frame, but after a long quiet time: only its last hour is simulated. */
  async later(atS: number, values: Readonly<Record<string, number | string>>): Promise<void> {
    this.clock.skip((atS - this.nowS - 3_600) * 1_000);
    await this.frame(atS, values);
  }

  /** As after a frame from every cluster. */
  evaluate(): void {
    this.own.look([this.table, ...this.others], this.clock.nowMs());
    this.alerting.engine.evaluate([this.table, ...this.others].map(({ index }) => index.name));
  }

  /** A crash: the next instance finds what was written, and the same outside world. */
  async killed(changes: Partial<HarnessOptions> = {}): Promise<Harness> {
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

  /** "firing hot node1" */
  get alerts(): string[] {
    return this.alerting.alerts().map(({ state, trigger, labels }) => `${state} ${trigger} ${subjectOf(labels)}`);
  }

  /** Oldest first: "fired hot node1" */
  get events(): string[] {
    return this.allEvents.map(({ kind, trigger, labels }) => `${kind} ${trigger} ${subjectOf(labels)}`);
  }

  get allEvents(): AlertEvent[] {
    return this.alerting.store.states.events.newest(100_000).reverse();
  }

  /** The latest event of a kind. */
  event(kind: AlertEvent["kind"]): AlertEvent {
    const found = this.alerting.store.states.events.newest(100_000).find((event) => event.kind === kind);
    if (found === undefined) throw new Error(`no ${kind} among ${this.events.join(", ")}`);
    return found;
  }
}
