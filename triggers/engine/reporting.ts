/** Sends notifications about incidents when they are due, and applies what people change about them. */

import type { Clock, Timer } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { TriggersConfig } from "../config.js";
import { Notifier } from "../notify/notifier.js";
import type { QueueHealth } from "../notify/queue.js";
import type { Receiver } from "../notify/receiver.js";
import { Changes } from "../policy/changes.js";
import { Notes } from "../policy/notes.js";
import { Operations } from "../policy/operations.js";
import { Policy } from "../policy/policy.js";
import { type PolicyContext, policySettings } from "../policy/settings.js";
import type { PlannedAbsence, Suppression } from "../policy/suppression.js";
import type { AlertStore } from "../state/alert-store.js";
import type { IncidentTiming } from "../state/evaluation.js";
import type { FiredAlert } from "../state/incident.js";
import type { Silence } from "../state/silence.js";
import type { Trigger } from "./trigger.js";

/** Limits for the time between two checks for due notifications. */
const LEAST_MS = 100;
const MOST_MS = HOUR_MS;

export interface ReportingOptions extends Required<Omit<PolicyContext, "chats" | "openNotes">> {
  readonly config: TriggersConfig;
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly receivers: ReadonlyMap<string, Receiver>;
  readonly store: AlertStore;
  readonly timing: IncidentTiming;
  /** The scheduler's reasons for drained hosts, as notes. */
  readonly drainReasons: () => readonly Note[];
  /** Unique for this run of the collector. */
  readonly run: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class Reporting {
  /** Changes that people make. */
  readonly operations: Operations;
  readonly changes: Changes;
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
    const settings = policySettings(config, triggers, [...receivers.keys()], timing, {
      ...options,
      chats: [...receivers].flatMap(([name, { isChat }]) => (isChat ? [name] : [])),
      openNotes: () => notes.open(),
    });
    this.#policy = new Policy(settings);
    this.#suppression = settings.suppression;
    this.#notifier = new Notifier(store, receivers, clock, logger);
    const { "longest-silence": longestMs, "largest-silence": largest } = config.notifications;
    this.operations = new Operations({
      states,
      changes,
      notes,
      policy: this.#policy,
      hosts,
      triggers: [...triggers.keys()],
      limits: { longestMs, hosts: largest },
      commands: config.commands,
      timezone,
      nowMs,
    });
  }

  /** Resumes unfinished notifications of the previous run. New ones wait until all triggers have been evaluated. */
  restore(): void {
    this.#notifier.restore();
  }

  /** Sends notifications that are due, now and from now on. Call it when all triggers have been evaluated. */
  update(): void {
    this.#isRunning = true;
    let notifications: readonly string[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    const isRecorded = this.#store.transact((transaction) => {
      ({ notifications, nextMs } = this.#policy.run(transaction));
    });
    this.#send(notifications, isRecorded);
    this.#timer?.cancel();
    const inMs = Math.min(MOST_MS, Math.max(LEAST_MS, nextMs - this.#clock.nowMs()));
    if (nextMs !== Number.POSITIVE_INFINITY) this.#timer = this.#clock.setTimer(() => this.update(), inMs);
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

  /** Alerts of the trigger whose notifications are not suppressed. */
  reportable(trigger: string): FiredAlert[] {
    return this.#policy.reportable(trigger, this.#store.states, this.#clock.nowMs());
  }

  /** Which hosts people have currently silenced, and why. */
  silencedHosts(kinds: readonly Silence["kind"][]): PlannedAbsence {
    return this.#suppression.silencedHostsAt(this.#store.states, this.#clock.nowMs(), kinds);
  }

  /** Who is notified of each current alert, and when. */
  audience(): ReturnType<Policy["audience"]> {
    return this.#policy.audience(this.#store.states, this.#clock.nowMs());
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
