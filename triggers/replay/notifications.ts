/** Counts the notifications that replayed alerts would have caused, by running the policy at the times from history. */
import { alertKey } from "../../core/model/alerts/alert-place.js";
import { prepareTrigger } from "../engine/trigger.js";
import type { PolicyConfig } from "../policy/config.js";
import { Policy } from "../policy/policy.js";
import { policySettings } from "../policy/settings.js";
import { AlertStates } from "../state/alert-states.js";
import { Transaction } from "../state/alert-store.js";
import { Evaluation, INCIDENT_TIMING } from "../state/evaluation.js";
import type { ReplayedIncident, ReplayedTrigger } from "./replay.js";

/** Suppression may end at a time at which no alert begins or ends. */
const CHECK_EVERY_MS = 5 * 60_000;

export interface Sent {
  /** To all receivers, including weekly reports. */
  readonly total: number;
  /** Notifications that mention the trigger. */
  readonly byTrigger: ReadonlyMap<string, number>;
}

/**
 * @param receivers names of all receivers
 * @param untilMs end of the replay
 */
export function notificationsOf(
  replayed: readonly ReplayedTrigger[],
  config: PolicyConfig,
  receivers: readonly string[],
  untilMs: number,
): Sent {
  const triggers = new Map(replayed.map(({ trigger }) => [trigger.name, { ...prepareTrigger(trigger), run: [] }]));
  const policy = new Policy(policySettings(config, triggers, receivers, INCIDENT_TIMING));
  const context = { run: "replay", request: () => false, ...INCIDENT_TIMING };
  const states = new AlertStates();
  const turns = turnsOf(replayed);
  const byTrigger = new Map<string, number>();
  let total = 0;
  let at = 0;
  for (let nowMs = turns[0]?.timeMs ?? Number.POSITIVE_INFINITY; nowMs <= untilMs; ) {
    const transaction = new Transaction(states, nowMs, true);
    const evaluation = new Evaluation(transaction, context);
    for (; (turns[at]?.timeMs ?? Number.POSITIVE_INFINITY) <= nowMs; at++) {
      const { incident, isEnd } = turns[at] as Turn;
      const { trigger: name, labels, severity } = incident;
      const trigger = triggers.get(name);
      const active = states.activeOf(name).get(alertKey(labels));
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
    const soonMs = Math.min(nextMs, isQuiet ? Number.POSITIVE_INFINITY : nowMs + CHECK_EVERY_MS);
    nowMs = Math.min(turns[at]?.timeMs ?? Number.POSITIVE_INFINITY, Math.max(soonMs, nowMs + 1));
  }
  return { total, byTrigger };
}

interface Turn {
  readonly timeMs: number;
  readonly incident: ReplayedIncident;
  readonly isEnd: boolean;
}

function turnsOf(replayed: readonly ReplayedTrigger[]): Turn[] {
  const turns = replayed.flatMap(({ incidents }) =>
    incidents.flatMap((incident): Turn[] => {
      const { fromMs, toMs } = incident;
      const begin = { timeMs: fromMs, incident, isEnd: false };
      return toMs === undefined ? [begin] : [begin, { timeMs: toMs, incident, isEnd: true }];
    }),
  );
  return turns.sort((a, b) => a.timeMs - b.timeMs);
}
