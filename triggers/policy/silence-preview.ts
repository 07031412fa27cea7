/** Shows what a silence would do before somebody creates it. */
import { printableName } from "../../core/base/printable.js";
import { KnownNames } from "../../core/config/known-names.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import type { OtherSilence, SilencePreview } from "../../core/model/alerts/incident.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { AlertStates } from "../state/alert-states.js";
import { type AlertFilter, alertTest, filterText, patternsOf, type Silence } from "../state/silence.js";
import type { Policy } from "./policy.js";

const HELD_MAX = 100;
const OTHERS_MAX = 20;

export interface SilenceLimits {
  readonly longestMs: number;
  /** Silences for more hosts have to be confirmed. */
  readonly hosts: number;
}

export interface PreviewOptions {
  readonly states: AlertStates;
  readonly policy: Pick<Policy, "incidents" | "allSilences">;
  /** Labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Names of all triggers in force. */
  readonly triggers: readonly string[];
  readonly limits: SilenceLimits;
  readonly nowMs: () => number;
}

/** @param silence may exist already */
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
  const isMatching = alertTest(filter);
  const alerts = [...states.incidents.values()].flatMap(({ id, trigger, severity, firing }) => {
    const isThere = [...firing.values()].some((alert) => isMatching(alert));
    return isThere ? [{ trigger, severity, place: after.get(id)?.place ?? "" }] : [];
  });
  const known = [...options.hosts()];
  const matching = known.filter(testsOf(filter).isHost);
  const { triggers: _, ...place } = filter;
  const isAboutHosts = Object.keys(place).length > 0;
  const hosts = [...groupBy(isAboutHosts ? matching : [], ({ cluster = "" }) => cluster)].map(([cluster, all]) => {
    return { cluster, count: all.length, hosts: foldHosts(all.map(({ host = "" }) => printableName(host))) };
  });
  return {
    hosts,
    alerts,
    held: held.slice(0, HELD_MAX),
    others: othersLike(silence, matching, options),
    doubt: doubtsOf(filter, known, isAboutHosts ? matching.length : undefined, options).join("; "),
  };
}

/** @returns other silences and maintenance that cover some of the same hosts at some of the same time */
function othersLike(
  { id, filter, fromMs, untilMs }: Silence,
  hosts: readonly AlertLabels[],
  { states, policy, triggers, nowMs }: PreviewOptions,
): OtherSilence[] {
  const names = triggers.filter(testsOf(filter).isTrigger);
  return policy
    .allSilences(states, nowMs())
    .filter((other) => {
      if (other.id === id || other.untilMs <= fromMs || other.fromMs >= untilMs) return false;
      const { isHost, isTrigger } = testsOf(other.filter);
      return names.some(isTrigger) && hosts.some(isHost);
    })
    .slice(0, OTHERS_MAX)
    .map(({ id, kind, filter, by, why, fromMs, untilMs }) => {
      return { id, kind, what: filterText(filter), by, why, fromMs, untilMs };
    });
}

/** @param count number of matching hosts; undefined if the filter is not about hosts */
function doubtsOf(
  filter: AlertFilter,
  hosts: readonly AlertLabels[],
  count: number | undefined,
  { limits, triggers }: PreviewOptions,
): string[] {
  const known = new KnownNames({ trigger: triggers }, hosts);
  const doubts = patternsOf(filter).flatMap((patterns) => known.fault(patterns, true) ?? []);
  if (doubts.length === 0 && count === 0) {
    doubts.push(`no known host matches ${printableName(filterText({ ...filter, triggers: undefined }))}`);
  }
  // Only stars match empty names.
  if (alertTest(filter)({ trigger: "", labels: { cluster: "", host: "" } })) doubts.push("everything matches");
  if (count !== undefined && count > limits.hosts) doubts.push(`${count} hosts match, more than ${limits.hosts}`);
  return doubts;
}

/** Tests hosts and triggers separately. */
function testsOf({ triggers, ...place }: AlertFilter) {
  const [isPlace, isNamed] = [alertTest(place), alertTest({ triggers })];
  return {
    isHost: (labels: AlertLabels) => isPlace({ trigger: "", labels }),
    isTrigger: (trigger: string) => isNamed({ trigger, labels: {} }),
  };
}
