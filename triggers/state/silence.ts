/** Silences suppress notifications about matching alerts for a period of time. */
import { getOrInsert } from "../../core/base/maps.js";
import type { NameMatcher } from "../../core/config/glob.js";
import { compileHostPatterns, compileNamePatterns, estimateMatchCost } from "../../core/config/host-pattern.js";
import type { NamePatterns } from "../../core/config/known-names.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { mergeAlertLabels } from "../../core/model/alerts/alert-location.js";
import type { CoveredHosts, SilenceStatus } from "../../core/model/alerts/incident.js";

/** The criteria that an alert must match. Omitted fields match everything. */
export interface AlertFilter {
  /** Host patterns such as node[01-40]. Alerts without a host never match. */
  readonly hosts?: readonly string[] | undefined;
  readonly clusters?: readonly string[] | undefined;
  readonly triggers?: readonly string[] | undefined;
  /** Patterns for other labels. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** Lists a filter's patterns in the form that KnownNames expects. */
export function listFilterPatterns({ hosts, clusters, triggers, labels = {} }: AlertFilter): NamePatterns[] {
  return [
    ...(triggers === undefined ? [] : [{ of: "trigger", patterns: triggers }]),
    ...(clusters === undefined ? [] : [{ of: "cluster", patterns: clusters }]),
    ...(hosts === undefined ? [] : [{ of: "host", patterns: hosts, clusters }]),
    { of: "label", patterns: Object.keys(labels) },
    ...Object.entries(labels).map(([of, pattern]) => ({ of, patterns: [pattern] })),
  ];
}

/** Describes a filter in words, such as "node[01-40] in cluster khab", "trigger swapping" or "everything". */
export function formatFilter({ hosts, clusters, triggers, labels = {} }: AlertFilter): string {
  const parts = [
    ...(triggers === undefined ? [] : [`trigger ${triggers.join(",")}`]),
    ...(hosts === undefined ? [] : [hosts.join(",")]),
    ...Object.entries(labels).map(([name, pattern]) => `${name} ${pattern}`),
  ];
  if (clusters === undefined) return parts.length === 0 ? "everything" : parts.join(" on ");
  const cluster = `cluster ${clusters.join(",")}`;
  return parts.length === 0 ? cluster : `${parts.join(" on ")} in ${cluster}`;
}

/** Maximum length of the list of covered hosts. Longer lists are omitted to keep responses small. */
const COVERED_LENGTH_MAX = 10_000;

/**
 * Returns the host and cluster patterns that a filter covers. Returns {} if the list is too long, or if the filter does
 * not cover entire hosts (for example, only one trigger or one disk).
 */
export function getCoveredHosts(filter: AlertFilter): Partial<CoveredHosts> {
  const { hosts = ["*"], clusters = ["*"], triggers, labels } = filter;
  const covered = { hosts: hosts.join(","), clusters: clusters.join(",") };
  const coversWholeHosts = triggers === undefined && labels === undefined;
  return coversWholeHosts && covered.hosts.length + covered.clusters.length <= COVERED_LENGTH_MAX ? covered : {};
}

export interface Silence extends Pick<SilenceStatus, "id" | "kind" | "fromMs" | "untilMs" | "by" | "why"> {
  readonly filter: AlertFilter;
}

/** The fields of an alert that filters use. */
export interface FilterableAlert {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly added?: AlertLabels;
}

export type AlertMatcher = (alert: FilterableAlert) => boolean;

/** Host patterns that cost at least this much remember their result for each host; see estimateMatchCost. */
const REMEMBERED_COST_MIN = 10;
/** Maximum number of remembered results per filter. Further hosts are matched each time. */
const REMEMBERED_HOSTS_MAX = 20_000;

const hostMatchers = new WeakMap<readonly string[], NameMatcher>();
const costs = new WeakMap<AlertFilter, number>();

/** Compiles host patterns only once, because a filter is matched against the same hosts again and again. */
function getHostMatcher(patterns: readonly string[]): NameMatcher {
  return getOrInsert(hostMatchers, patterns, () => {
    const matches = compileHostPatterns(patterns);
    if (estimateMatchCost(patterns) < REMEMBERED_COST_MIN) return matches;
    const results = new Map<string, boolean>();
    return (host) =>
      results.get(host) ??
      (results.size < REMEMBERED_HOSTS_MAX ? getOrInsert(results, host, () => matches(host)) : matches(host));
  });
}

/** Estimates the time to match one alert against a filter; see estimateMatchCost. */
export function estimateFilterCost(filter: AlertFilter): number {
  const { hosts = [], clusters = [], triggers = [], labels = {} } = filter;
  const fields = [hosts, clusters, triggers, ...Object.values(labels).map((pattern) => [pattern])];
  return getOrInsert(costs, filter, () => fields.reduce((sum, patterns) => sum + estimateMatchCost(patterns), 0));
}

/** Compiles a filter into a predicate that tests whether an alert matches all of its patterns. */
export function compileAlertFilter({ hosts, clusters, triggers, labels = {} }: AlertFilter): AlertMatcher {
  const predicates: (readonly [getValue: (alert: FilterableAlert) => string | undefined, test: NameMatcher])[] = [];
  if (hosts !== undefined) predicates.push([(alert) => alert.labels["host"], getHostMatcher(hosts)]);
  if (clusters !== undefined) predicates.push([(alert) => alert.labels["cluster"], compileNamePatterns(clusters)]);
  if (triggers !== undefined) predicates.push([(alert) => alert.trigger, compileNamePatterns(triggers)]);
  for (const [name, pattern] of Object.entries(labels)) {
    predicates.push([(alert) => mergeAlertLabels(alert)[name], compileNamePatterns([pattern])]);
  }
  return (alert) =>
    predicates.every(([getValue, test]) => {
      const value = getValue(alert);
      return value !== undefined && test(value);
    });
}
