import { printableName } from "../../core/base/printable.js";
import { KnownNames } from "../../core/config/known-names.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { isAboutCollector } from "../../core/model/alerts/collector-alert.js";
import type { OtherSilence, SilencePreview } from "../../core/model/alerts/incident.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { AlertStates } from "../state/alert-states.js";
import {
  type AlertFilter,
  compileAlertFilter,
  formatFilter,
  listFilterPatterns,
  type Silence,
} from "../state/silence.js";
import type { Policy } from "./policy.js";

const HELD_MAX = 100;
const OTHERS_MAX = 20;

export interface SilenceLimits {
  readonly longestMs: number;
  /** Maximum number of hosts that a silence may cover without confirmation. */
  readonly hosts: number;
}

export interface PreviewOptions {
  readonly states: AlertStates;
  readonly policy: Pick<Policy, "incidents" | "allSilences">;
  /** Returns the labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Names of all active triggers. */
  readonly triggers: readonly string[];
  readonly limits: SilenceLimits;
  readonly nowMs: () => number;
}

/**
 * Previews the effects of a silence.
 * @param silence a proposed or existing silence
 */
export function previewSilence(silence: Silence, options: PreviewOptions): SilencePreview {
  const { states, policy } = options;
  const { filter, fromMs } = silence;
  const others = [...states.silences.values()].filter(({ id }) => id !== silence.id);
  const before = policy.incidents(states, fromMs, others);
  const after = new Map(policy.incidents(states, fromMs, [...others, silence]).map((status) => [status.id, status]));
  const held = before.flatMap(({ id, trigger, place, next }) => {
    const isHeld = next !== undefined && after.get(id)?.next === undefined;
    return isHeld ? [{ trigger, place, receiver: next.receiver, atMs: next.atMs }] : [];
  });
  const isMatching = compileAlertFilter(filter);
  const alerts = [...states.incidents.values()].flatMap(({ id, trigger, severity, firing }) => {
    const hasMatch = [...firing.values()].some((alert) => !isAboutCollector(alert.labels) && isMatching(alert));
    return hasMatch ? [{ trigger, severity, place: after.get(id)?.place ?? "" }] : [];
  });
  const known = [...options.hosts()];
  const matching = known.filter(createMatchers(filter).isHost);
  const { triggers: _, ...place } = filter;
  const isAboutHosts = Object.keys(place).length > 0;
  const hosts = [...groupBy(isAboutHosts ? matching : [], ({ cluster = "" }) => cluster)].map(([cluster, all]) => {
    return { cluster, count: all.length, hosts: foldHosts(all.map(({ host = "" }) => printableName(host))) };
  });
  return {
    hosts,
    alerts,
    held: held.slice(0, HELD_MAX),
    others: findOverlapping(silence, matching, options),
    doubt: listWarnings(filter, known, isAboutHosts ? matching.length : undefined, options).join("; "),
  };
}

/** Finds other silences and maintenance periods that overlap this one in both hosts and time. */
function findOverlapping(
  { id, filter, fromMs, untilMs }: Silence,
  hosts: readonly AlertLabels[],
  { states, policy, triggers, nowMs }: PreviewOptions,
): OtherSilence[] {
  const names = triggers.filter(createMatchers(filter).isTrigger);
  return policy
    .allSilences(states, nowMs())
    .filter((other) => {
      if (other.id === id || other.untilMs <= fromMs || other.fromMs >= untilMs) return false;
      const { isHost, isTrigger } = createMatchers(other.filter);
      return names.some(isTrigger) && hosts.some(isHost);
    })
    .slice(0, OTHERS_MAX)
    .map(({ id, kind, filter, by, why, fromMs, untilMs }) => {
      return { id, kind, what: formatFilter(filter), by, why, fromMs, untilMs };
    });
}

/**
 * Lists the reasons why a silence needs confirmation.
 * @param count number of matching hosts; undefined if the filter does not select hosts
 */
function listWarnings(
  filter: AlertFilter,
  hosts: readonly AlertLabels[],
  count: number | undefined,
  { limits, triggers }: PreviewOptions,
): string[] {
  const known = new KnownNames({ trigger: triggers }, hosts);
  const warnings = listFilterPatterns(filter).flatMap((patterns) => known.findProblem(patterns, true) ?? []);
  if (warnings.length === 0 && count === 0) {
    warnings.push(`no known host matches ${printableName(formatFilter({ ...filter, triggers: undefined }))}`);
  }
  // A filter that matches empty names consists only of wildcards, so it matches every alert.
  if (compileAlertFilter(filter)({ trigger: "", labels: { cluster: "", host: "" } }))
    warnings.push("the silence matches all alerts");
  if (count !== undefined && count > limits.hosts) warnings.push(`${count} hosts match, more than ${limits.hosts}`);
  return warnings;
}

/** Creates separate predicates for the hosts and the triggers of a filter. */
function createMatchers({ triggers, ...place }: AlertFilter) {
  const [matchesLocation, matchesTrigger] = [compileAlertFilter(place), compileAlertFilter({ triggers })];
  return {
    isHost: (labels: AlertLabels) => matchesLocation({ trigger: "", labels }),
    isTrigger: (trigger: string) => matchesTrigger({ trigger, labels: {} }),
  };
}
