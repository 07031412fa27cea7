import { alertKey, hostKey } from "../../core/model/alerts/alert-location.js";
import { explains } from "../../core/model/jobs/absence.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { type TriggerConfig, triggersSchema } from "../config.js";
import { prepareTrigger } from "../engine/trigger.js";
import type { PolicyConfig } from "../policy/config.js";
import { PLANNED_ABSENCE } from "../policy/planned-absence.js";
import { Policy } from "../policy/policy.js";
import { createPolicySettings } from "../policy/settings.js";
import { AlertStates } from "../state/alert-states.js";
import { Transaction } from "../state/alert-store.js";
import { Evaluation, INCIDENT_TIMING } from "../state/evaluation.js";
import type { ReplayedIncident, ReplayedTrigger } from "./replay.js";

/**
 * Interval between additional policy runs, which are needed because suppression can expire when no alert is starting or
 * ending.
 */
const CHECK_INTERVAL_MS = 5 * 60_000;

/** A trigger whose replay yields the periods in which the silence of hosts was planned. */
export const ABSENCE_TRIGGER = triggersSchema.parse([
  { name: "planned-absence", when: `${PLANNED_ABSENCE} == 1` },
])[0] as TriggerConfig;

export interface NotificationCounts {
  /** Total number of notifications to all receivers, including weekly reports. */
  readonly total: number;
  /** Number of notifications that mention each trigger. */
  readonly byTrigger: ReadonlyMap<string, number>;
}

/**
 * Counts the notifications that replayed alerts would have caused, by running the policy at the historical times.
 * @param receivers names of all receivers
 * @param untilMs end of the replay
 * @param absences the result of replaying ABSENCE_TRIGGER
 * @param unpaced names of the receivers that get every start and end
 */
export function countNotifications(
  replayed: readonly ReplayedTrigger[],
  config: PolicyConfig,
  receivers: readonly string[],
  untilMs: number,
  absences: readonly ReplayedIncident[] = [],
  unpaced: readonly string[] = [],
): NotificationCounts {
  const triggers = new Map(replayed.map(({ trigger }) => [trigger.name, { ...prepareTrigger(trigger), run: [] }]));
  const transitions = listTransitions(replayed);
  let nowMs = transitions[0]?.timeMs ?? Number.POSITIVE_INFINITY;
  const findExplanation = createAbsenceLookup(absences, () => nowMs);
  const policy = new Policy(
    createPolicySettings(config, triggers, receivers, INCIDENT_TIMING, { findExplanation, unpaced }),
  );
  const context = { run: "replay", request: () => false, ...INCIDENT_TIMING };
  const states = new AlertStates();
  const byTrigger = new Map<string, number>();
  let total = 0;
  let index = 0;
  while (nowMs <= untilMs) {
    const transaction = new Transaction(states, nowMs, true);
    const evaluation = new Evaluation(transaction, context);
    for (; (transitions[index]?.timeMs ?? Number.POSITIVE_INFINITY) <= nowMs; index++) {
      const { incident, isEnd } = transitions[index] as Transition;
      const { trigger: name, labels, severity } = incident;
      const trigger = triggers.get(name);
      const active = states.getActive(name).get(alertKey(labels));
      if (isEnd && active?.state === "firing") evaluation.end("resolved", active, nowMs, "", "");
      else if (!isEnd && trigger !== undefined) {
        evaluation.fire(trigger, { ...trigger.variants[0], severity }, labels, nowMs, nowMs, {
          evidence: "",
          description: "",
        });
      }
    }
    const { notifications, nextMs } = policy.run(transaction);
    for (const id of notifications) {
      total++;
      const reports = states.notifications.get(id)?.reports ?? [];
      for (const { trigger } of reports) byTrigger.set(trigger, (byTrigger.get(trigger) ?? 0) + 1);
      transaction.add({ k: "notification-done", id, delivered: true });
    }
    const isQuiet = states.incidents.size === 0;
    const nextCheckMs = Math.min(nextMs, isQuiet ? Number.POSITIVE_INFINITY : nowMs + CHECK_INTERVAL_MS);
    nowMs = Math.min(transitions[index]?.timeMs ?? Number.POSITIVE_INFINITY, Math.max(nextCheckMs, nowMs + 1));
  }
  return { total, byTrigger };
}

/** The history does not show the kind of an absence, so each explains only silence and idleness, like a drain. */
const RECORDED_ABSENCE = { reason: PLANNED_ABSENCE, drainedMs: 0 };

function createAbsenceLookup(absences: readonly ReplayedIncident[], getNowMs: () => number) {
  const byHost = groupBy(absences, ({ labels }) => hostKey(labels));
  return (cluster: string, host: string, noticedMs: number | undefined) => {
    const nowMs = getNowMs();
    const periods = byHost.get(hostKey({ cluster, host })) ?? [];
    const isAbsent = periods.some(({ fromMs, toMs = Number.POSITIVE_INFINITY }) => fromMs <= nowMs && nowMs < toMs);
    return isAbsent && explains(RECORDED_ABSENCE, noticedMs) ? RECORDED_ABSENCE : undefined;
  };
}

interface Transition {
  readonly timeMs: number;
  readonly incident: ReplayedIncident;
  readonly isEnd: boolean;
}

function listTransitions(replayed: readonly ReplayedTrigger[]): Transition[] {
  const transitions = replayed.flatMap(({ incidents }) =>
    incidents.flatMap((incident): Transition[] => {
      const { fromMs, toMs } = incident;
      const start = { timeMs: fromMs, incident, isEnd: false };
      return toMs === undefined ? [start] : [start, { timeMs: toMs, incident, isEnd: true }];
    }),
  );
  return transitions.sort((a, b) => a.timeMs - b.timeMs);
}
