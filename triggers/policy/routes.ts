/** Decides who is notified of an alert, and how soon. */
import type { Severity } from "../../core/model/alerts/alert.js";
import { SENDING_MODES, type SendingMode } from "../../core/model/alerts/incident.js";
import { compileAlertFilter, type FilterableAlert } from "../state/silence.js";
import { type PolicyConfig, toAlertFilter } from "./config.js";

/** A trigger's own routing settings. Settings that are not configured are undefined. */
export interface RoutedTrigger {
  /** The condition as currently configured. Its limit may have changed since the alerts started firing. */
  readonly condition: string;
  readonly notify: readonly string[] | undefined;
  readonly sending: SendingMode | undefined;
  readonly run: readonly string[];
  /** URL of the runbook, or "" if there is none. */
  readonly runbook: string;
  /** Whether alerts are also reported for hosts with a planned absence. */
  readonly despiteAbsence: boolean;
  /** Whether the condition detects only silence or idleness, which a drain can explain. */
  readonly isAboutInactivity: boolean;
}

/** Defines which additional receivers are notified while an alert remains unacknowledged. */
export interface Escalation {
  /** The receivers that are notified first. */
  readonly first: readonly string[];
  readonly steps: NonNullable<PolicyConfig["routes"][number]["escalate"]>;
}

export interface Routes {
  /** The sending mode for each receiver, keyed by receiver name. */
  readonly sending: ReadonlyMap<string, SendingMode>;
  readonly escalations: readonly Escalation[];
}

export type FindRoutes = (alert: FilterableAlert, severity: Severity, trigger: RoutedTrigger | undefined) => Routes;

const SENDING_MODE_BY_SEVERITY: Readonly<Record<Severity, SendingMode>> = {
  critical: "at-once",
  warning: "weekly",
  info: "never",
};

/**
 * Creates the function that routes alerts. If a trigger specifies receivers, they are notified immediately. Otherwise,
 * the first matching route applies, and if no route matches, the severity decides. Routes with `continue` only add
 * their receivers.
 * @param receivers names of all receivers. Alerts without explicit receivers go to the receiver named "default", or to
 *   all receivers if there is no default
 * @param unpaced receivers that get their alerts at once, unless `send: never` is set explicitly
 */
export function createRouter(
  routes: PolicyConfig["routes"],
  receivers: readonly string[],
  unpaced: ReadonlySet<string> = new Set(),
): FindRoutes {
  const fallback = receivers.includes("default") ? ["default"] : receivers;
  const prepared = routes.map(({ escalate: steps, ...route }) => ({
    ...route,
    test: compileAlertFilter(toAlertFilter(route.match)),
    escalations: steps === undefined ? [] : [{ first: route.notify ?? fallback, steps }],
  }));
  return (alert, severity, trigger) => {
    const sendingByReceiver = new Map<string, SendingMode>();
    const escalations: Escalation[] = [];
    const routed: Routes = { sending: sendingByReceiver, escalations };
    const add = (names: readonly string[], configured: SendingMode | undefined) => {
      for (const name of names) {
        const isImmediate = unpaced.has(name) && configured !== "never";
        const sending = isImmediate ? "at-once" : (configured ?? SENDING_MODE_BY_SEVERITY[severity]);
        sendingByReceiver.set(name, pickMostUrgent([sendingByReceiver.get(name) ?? "never", sending]));
      }
    };
    for (const {
      match,
      test,
      notify = fallback,
      send,
      escalations: routeEscalations,
      continue: isAdditive,
    } of prepared) {
      // If the trigger specifies receivers, only routes with `continue` apply.
      if (trigger?.notify !== undefined && !isAdditive) continue;
      if ((match.severity ?? severity) !== severity || !test(alert)) continue;
      add(notify, trigger?.sending ?? send);
      escalations.push(...routeEscalations);
      if (!isAdditive) return routed;
    }
    if (trigger?.notify === undefined) add(fallback, trigger?.sending);
    else add(trigger.notify, trigger.sending ?? "at-once");
    return routed;
  };
}

/**
 * Replaces duty rosters with the people on duty.
 * @param resolveReceiver returns the people on duty for a roster, otherwise the receiver itself
 */
export function resolveRosters(routes: Routes, resolveReceiver: (receiver: string) => readonly string[]): Routes {
  const sending = new Map<string, SendingMode>();
  for (const [receiver, mode] of routes.sending) {
    for (const name of resolveReceiver(receiver))
      sending.set(name, pickMostUrgent([sending.get(name) ?? "never", mode]));
  }
  return { ...routes, sending };
}

/** The built-in trigger whose alerts are about a receiver, and therefore cannot follow the routes. */
export const RECEIVER_FAILING = "receiver-failing";

/**
 * Routes the alert about a failing receiver to all other receivers. People who are off duty are notified only if there
 * is nobody else, and after them the failing receiver itself, if it still delivers something.
 */
export function routeAroundReceiver(
  failing: string,
  receivers: Iterable<string>,
  { isOffDuty, isPartial }: { readonly isOffDuty: (receiver: string) => boolean; readonly isPartial: boolean },
): Routes {
  const others = [...receivers].filter((name) => name !== failing);
  const choices = [others.filter((name) => !isOffDuty(name)), others, isPartial ? [failing] : []];
  const names = choices.find(({ length }) => length > 0) ?? [];
  return { sending: new Map(names.map((name) => [name, "at-once"])), escalations: [] };
}

/** Returns the most urgent of the sending modes, or "never" if there are none. */
export function pickMostUrgent(modes: Iterable<SendingMode>): SendingMode {
  const ranks = [...modes].map((sending) => SENDING_MODES.indexOf(sending));
  return SENDING_MODES[Math.min(SENDING_MODES.length - 1, ...ranks)] as SendingMode;
}
