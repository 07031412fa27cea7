import type { Clock, Timer } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { TriggersConfig } from "../config.js";
import type { DutyRosters } from "../duty/duty-rosters.js";
import { Notifier, type QueueHealth } from "../notify/notifier.js";
import type { Receiver } from "../notify/receiver.js";
import { ReceiverTests } from "../notify/receiver-tests.js";
import { Changes } from "../policy/changes.js";
import { Notes } from "../policy/notes.js";
import { Operations } from "../policy/operations.js";
import { Policy } from "../policy/policy.js";
import { createPolicySettings, type PolicyContext } from "../policy/settings.js";
import type { SilencedHostLookup, Suppression } from "../policy/suppression.js";
import type { AlertStore } from "../state/alert-store.js";
import type { IncidentTiming } from "../state/evaluation.js";
import type { FiredAlert } from "../state/incident.js";
import type { Silence } from "../state/silence.js";
import type { Trigger } from "./trigger.js";

/** Bounds on the interval between checks for due notifications. */
const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = HOUR_MS;

export interface ReportingOptions
  extends Required<Omit<PolicyContext, "chats" | "unpaced" | "openNotes" | "isPartlyFailing">> {
  readonly config: TriggersConfig;
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly receivers: ReadonlyMap<string, Receiver>;
  readonly duty: DutyRosters;
  readonly store: AlertStore;
  readonly timing: IncidentTiming;
  /** Returns the labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Returns the scheduler's reasons for drained hosts, as notes. */
  readonly drainReasons: () => readonly Note[];
  /** Whether the trigger's alerts are about the collector itself. */
  readonly isCollectorTrigger: (name: string) => boolean;
  /** Unique id of this collector run. */
  readonly run: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Sends incident notifications when they are due, and applies user-initiated changes to incidents. */
export class Reporting {
  /** Operations that users can perform, such as acknowledging and silencing. */
  readonly operations: Operations;
  readonly changes: Changes;
  readonly receiverTests: ReceiverTests;
  readonly #clock: Clock;
  readonly #store: AlertStore;
  readonly #policy: Policy;
  readonly #suppression: Suppression;
  readonly #notifier: Notifier;
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(options: ReportingOptions) {
    const { config, triggers, receivers, store, timing, hosts, drainReasons, run, clock, logger } = options;
    this.#clock = clock;
    this.#store = store;
    const { states } = store;
    const { timezone } = config.notifications;
    const nowMs = () => clock.nowMs();
    const changed = () => {
      if (this.#isRunning) this.update();
    };
    const changes = new Changes({ store, run, changed });
    this.changes = changes;
    const notes = new Notes({ states, changes, hosts, drainReasons, timezone, nowMs });
    const settings = createPolicySettings(config, triggers, [...receivers.keys()], timing, {
      ...options,
      chats: [...receivers].flatMap(([name, { isChat }]) => (isChat ? [name] : [])),
      unpaced: [...receivers].flatMap(([name, { isUnpaced }]) => (isUnpaced ? [name] : [])),
      openNotes: () => notes.open(),
      isPartlyFailing: (receiver) => {
        const { isPartial = false, isSelective = false } = states.receiverFailures.get(receiver) ?? {};
        return isPartial || isSelective;
      },
    });
    this.#policy = new Policy(settings);
    this.#suppression = settings.suppression;
    this.#notifier = new Notifier({
      store,
      receivers,
      refresh: (report, queuedMs) => this.#policy.refreshReport(report, queuedMs, states, nowMs()),
      findSuccessors: (report) => this.#policy.listUninformed(report, states, nowMs()),
      clock,
      logger,
    });
    this.receiverTests = new ReceiverTests({ config, notifier: this.#notifier, duty: options.duty, clock });
    const { "longest-silence": longestMs, "largest-silence": largest } = config.notifications;
    this.operations = new Operations({
      states,
      changes,
      notes,
      policy: this.#policy,
      hosts,
      triggers: [...triggers.keys()],
      isCollectorTrigger: options.isCollectorTrigger,
      limits: { longestMs, hosts: largest },
      commands: config.commands,
      timezone,
      nowMs,
    });
  }

  /**
   * Resumes notifications that were unfinished before the restart. New notifications wait until all triggers have been
   * evaluated.
   */
  restore(): void {
    this.#notifier.restore();
  }

  /**
   * Sends the notifications that are due and schedules the next check. Call this once all triggers have been evaluated.
   */
  update(): void {
    this.#isRunning = true;
    let notifications: readonly string[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    const isRecorded = this.#store.transact((transaction) => {
      ({ notifications, nextMs } = this.#policy.run(transaction));
    });
    this.#send(notifications, isRecorded);
    this.#timer?.cancel();
    const delayMs = Math.min(DELAY_MS_MAX, Math.max(DELAY_MS_MIN, nextMs - this.#clock.nowMs()));
    if (nextMs !== Number.POSITIVE_INFINITY) this.#timer = this.#clock.setTimer(() => this.update(), delayMs);
  }

  #send(notifications: readonly string[], isRecorded: boolean): void {
    for (const id of notifications) {
      if (!isRecorded) this.#store.states.markUnrecorded(id);
      this.#notifier.add(id);
    }
  }

  incidents(): IncidentStatus[] {
    return this.#policy.incidents(this.#store.states, this.#clock.nowMs());
  }

  silences(): SilenceStatus[] {
    return this.#policy.silences(this.#store.states, this.#clock.nowMs());
  }

  /** Lists the trigger's alerts whose notifications are not suppressed. */
  listReportable(trigger: string): FiredAlert[] {
    return this.#policy.listReportable(trigger, this.#store.states, this.#clock.nowMs());
  }

  /** Returns a function that looks up whether a host is currently silenced, and why. */
  createSilenceLookup(kinds: readonly Silence["kind"][]): SilencedHostLookup {
    return this.#suppression.createSilencedHostLookup(this.#store.states, this.#clock.nowMs(), kinds);
  }

  /** Returns a function that looks up who is notified of each current alert, and when. */
  createAudienceLookup(): ReturnType<Policy["createAudienceLookup"]> {
    return this.#policy.createAudienceLookup(this.#store.states, this.#clock.nowMs());
  }

  health(): QueueHealth[] {
    return this.#notifier.health();
  }

  async stop(graceMs: number): Promise<void> {
    this.#isRunning = false;
    this.#timer?.cancel();
    await this.#notifier.stop(graceMs);
  }
}
