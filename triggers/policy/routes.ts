/** Decides whom an alert reaches, and how soon. */
import type { Severity } from "../../core/model/alerts/alert.js";
import { SENDING, type Sending } from "../../core/model/alerts/incident.js";
import { alertTest, type Filtered } from "../state/silence.js";
import { filterOf, type PolicyConfig } from "./config.js";

/** A trigger's own settings; undefined if not set. */
export interface RoutedTrigger {
  /** As configured now: a limit may have changed while alerts kept firing. */
  readonly condition: string;
  readonly notify: readonly string[] | undefined;
  readonly sending: Sending | undefined;
  readonly run: readonly string[];
  /** Address of a page that explains what to do, or "". */
  readonly runbook: string;
  /** Whether alerts of hosts that are absent on purpose are reported too. */
  readonly despiteAbsence: boolean;
}

/** Who else is notified while nobody acknowledges an alert. */
export interface Escalation {
  /** Receivers notified from the start. */
  readonly first: readonly string[];
  readonly steps: NonNullable<PolicyConfig["routes"][number]["escalate"]>;
}

export interface Routes {
  /** How soon each receiver is notified, by its name. */
  readonly sending: ReadonlyMap<string, Sending>;
  readonly escalations: readonly Escalation[];
}

export type FindRoutes = (alert: Filtered, severity: Severity, trigger: RoutedTrigger | undefined) => Routes;

const BY_SEVERITY: Readonly<Record<Severity, Sending>> = { critical: "at-once", warning: "weekly", info: "never" };

/**
 * If a trigger names receivers, they are notified at once. Otherwise, the first matching route decides, then the severity.
 * Routes with `continue` only add their receivers.
 * @param receivers names of all receivers; "default", or else all of them, is used if no receivers are named
 */
export function routing(routes: PolicyConfig["routes"], receivers: readonly string[]): FindRoutes {
  const fallback = receivers.includes("default") ? ["default"] : receivers;
  const prepared = routes.map(({ escalate: steps, ...route }) => ({
    ...route,
    test: alertTest(filterOf(route.match)),
    escalations: steps === undefined ? [] : [{ first: route.notify ?? fallback, steps }],
  }));
  return (alert, severity, trigger) => {
    const found = new Map<string, Sending>();
    const escalations: Escalation[] = [];
    const routed: Routes = { sending: found, escalations };
    const add = (names: readonly string[], sending: Sending) => {
      for (const name of names) found.set(name, soonest([found.get(name) ?? "never", sending]));
    };
    const usual = BY_SEVERITY[severity];
    for (const { match, test, notify = fallback, send, escalations: own, continue: isAddition } of prepared) {
      // If the trigger names receivers, only routes with `continue` matter.
      if (trigger?.notify !== undefined && !isAddition) continue;
      if ((match.severity ?? severity) !== severity || !test(alert)) continue;
      add(notify, trigger?.sending ?? send ?? usual);
      escalations.push(...own);
      if (!isAddition) return routed;
    }
    if (trigger?.notify === undefined) add(fallback, trigger?.sending ?? usual);
    else add(trigger.notify, trigger.sending ?? "at-once");
    return routed;
  };
}

/**
 * Replaces duty rosters by the people on duty.
 * @param peopleOf returns the people on duty for a roster, otherwise the receiver itself
 */
export function withPeople(routes: Routes, peopleOf: (receiver: string) => readonly string[]): Routes {
  const sending = new Map<string, Sending>();
  for (const [receiver, how] of routes.sending) {
    for (const name of peopleOf(receiver)) sending.set(name, soonest([sending.get(name) ?? "never", how]));
  }
  return { ...routes, sending };
}

export function soonest(all: Iterable<Sending>): Sending {
  const ranks = [...all].map((sending) => SENDING.indexOf(sending));
  return SENDING[Math.min(SENDING.length - 1, ...ranks)] as Sending;
}
