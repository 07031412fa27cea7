/** Silences: alerts that nobody is notified of for some time. */
import type { NameTest } from "../../core/config/glob.js";
import { hostTest, nameTest } from "../../core/config/host-pattern.js";
import type { NamePatterns } from "../../core/config/known-names.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { allLabels } from "../../core/model/alerts/alert-place.js";
import type { CoveredHosts, SilenceStatus } from "../../core/model/alerts/incident.js";

/** What an alert must match; missing fields match everything. */
export interface AlertFilter {
  /** Patterns such as node[01-40]; alerts without a host do not match. */
  readonly hosts?: readonly string[] | undefined;
  readonly clusters?: readonly string[] | undefined;
  readonly triggers?: readonly string[] | undefined;
  /** Patterns for other labels. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The patterns of a filter, for KnownNames. */
export function patternsOf({ hosts, clusters, triggers, labels = {} }: AlertFilter): NamePatterns[] {
  return [
    ...(triggers === undefined ? [] : [{ of: "trigger", patterns: triggers }]),
    ...(clusters === undefined ? [] : [{ of: "cluster", patterns: clusters }]),
    ...(hosts === undefined ? [] : [{ of: "host", patterns: hosts, clusters }]),
    { of: "label", patterns: Object.keys(labels) },
    ...Object.entries(labels).map(([of, pattern]) => ({ of, patterns: [pattern] })),
  ];
}

/** @returns "node[01-40] in cluster khab", "trigger swapping", "everything" */
export function filterText({ hosts, clusters, triggers, labels = {} }: AlertFilter): string {
  const parts = [
    ...(triggers === undefined ? [] : [`trigger ${triggers.join(",")}`]),
    ...(hosts === undefined ? [] : [hosts.join(",")]),
    ...Object.entries(labels).map(([name, pattern]) => `${name} ${pattern}`),
  ];
  if (clusters === undefined) return parts.length === 0 ? "everything" : parts.join(" on ");
  const cluster = `cluster ${clusters.join(",")}`;
  return parts.length === 0 ? cluster : `${parts.join(" on ")} in ${cluster}`;
}

/** Longer lists are not worth including in each answer. */
const COVERED_LENGTH_MAX = 10_000;

/** @returns {} if the filter covers less than whole hosts, such as one trigger or a disk, or if the list is too long */
export function coveredHosts(filter: AlertFilter): Partial<CoveredHosts> {
  const { hosts = ["*"], clusters = ["*"], triggers, labels } = filter;
  const covered = { hosts: hosts.join(","), clusters: clusters.join(",") };
  const isWhole = triggers === undefined && labels === undefined;
  return isWhole && covered.hosts.length + covered.clusters.length <= COVERED_LENGTH_MAX ? covered : {};
}

export interface Silence extends Pick<SilenceStatus, "id" | "kind" | "fromMs" | "untilMs" | "by" | "why"> {
  readonly filter: AlertFilter;
}

/** The fields of an alert that filters use. */
export interface Filtered {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly added?: AlertLabels;
}

export type AlertTest = (alert: Filtered) => boolean;

export function alertTest({ hosts, clusters, triggers, labels = {} }: AlertFilter): AlertTest {
  const tests: (readonly [of: (alert: Filtered) => string | undefined, test: NameTest])[] = [];
  if (hosts !== undefined) tests.push([(alert) => alert.labels["host"], hostTest(hosts)]);
  if (clusters !== undefined) tests.push([(alert) => alert.labels["cluster"], nameTest(clusters)]);
  if (triggers !== undefined) tests.push([(alert) => alert.trigger, nameTest(triggers)]);
  for (const [name, pattern] of Object.entries(labels)) {
    tests.push([(alert) => allLabels(alert)[name], nameTest([pattern])]);
  }
  return (alert) =>
    tests.every(([of, test]) => {
      const value = of(alert);
      return value !== undefined && test(value);
    });
}
