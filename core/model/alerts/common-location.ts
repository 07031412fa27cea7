/** Summarizes the location of a group of alerts in one line: their common location and an abbreviated host list. */

import { foldHosts } from "../hosts/host-list.js";
import type { AlertLabels } from "./alert.js";
import { formatAlertSubject } from "./alert-location.js";

const NAME_CHARS_MAX = 100;
const HOST_LIST_CHARS_MAX = 200;
/** Maximum length of the whole line. */
export const COMMON_LOCATION_LENGTH_MAX = 500;

/** Labels that describe a host's location, from the smallest unit to the largest. */
const LOCATION_LABELS = ["enclosure", "rack", "row", "room"];

/**
 * Fraction of alerts that must share a location. It is below 1 because a large cluster always has a few hosts down, and
 * these must not hide the failure of a whole rack.
 */
const SHARED_FRACTION_MIN = 0.9;

export interface SharedLocation {
  /** The location label, such as "rack". */
  readonly label: string;
  readonly name: string;
  /** Number of hosts in this location; the others are elsewhere. */
  readonly count: number;
}

/** Finds the value of a label that nearly all alerts share; undefined if there is none. */
export function findSharedLabel(labelSets: readonly AlertLabels[], label: string): SharedLocation | undefined {
  const counts = new Map<string, number>();
  for (const { [label]: name = "" } of labelSets) counts.set(name, (counts.get(name) ?? 0) + 1);
  const [name = "", count = 0] = [...counts].reduce((max, entry) => (entry[1] > max[1] ? entry : max), ["", 0]);
  return name !== "" && count >= SHARED_FRACTION_MIN * labelSets.length ? { label, name, count } : undefined;
}

/**
 * Summarizes where the alerts are: "node3", "40 hosts in rack r3: node[081-120]", "2 sources: ganglia, lab". Names are
 * not escaped.
 */
export function formatCommonLocation(labelSets: readonly AlertLabels[]): string {
  const [first] = labelSets;
  if (first === undefined) return "nothing";
  if (labelSets.length === 1) return formatAlertSubject(first).slice(0, NAME_CHARS_MAX);
  const closest = LOCATION_LABELS.map((locationLabel) => findSharedLabel(labelSets, locationLabel)).find(
    (found) => found !== undefined,
  );
  const { label = "", name: locationName = "", count = 0 } = closest ?? {};
  const countSuffix = count < labelSets.length ? `, ${count} of them` : "";
  const locationSuffix = label === "" ? "" : `${countSuffix} in ${label} ${locationName.slice(0, NAME_CHARS_MAX)}`;
  const noun = getPluralNoun(labelSets);
  const name = noun.slice(0, -1);
  const names = new Set(
    labelSets.map((labels) => (labels[name] ?? formatAlertSubject(labels)).slice(0, NAME_CHARS_MAX)),
  );
  const [single = ""] = names;
  // Several alerts can have the same subject, such as two disks on one host.
  if (names.size === 1) return `${noun === "hosts" ? "" : `${name} `}${single} (${labelSets.length} alerts)`;
  return `${names.size} ${noun}${locationSuffix}: ${formatNames(names, noun)}`;
}

function formatNames(names: ReadonlySet<string>, noun: string): string {
  const list = noun === "hosts" ? foldHosts(names) : [...names].sort().join(", ");
  if (list.length <= HOST_LIST_CHARS_MAX) return list;
  // Half of a number would look like the name of another host.
  return `${list.slice(0, list.lastIndexOf(",", HOST_LIST_CHARS_MAX - 1) + 1 || HOST_LIST_CHARS_MAX)} ...`;
}

/** Returns the plural noun for what the alerts are about: "hosts", "racks". */
function getPluralNoun(labelSets: readonly AlertLabels[]): string {
  const allHaveLabel = (name: string) => labelSets.every((labels) => labels[name] !== undefined);
  if (allHaveLabel("host")) return "hosts";
  const label = Object.keys(labelSets[0] ?? {}).find((name) => name !== "cluster" && allHaveLabel(name));
  if (label !== undefined) return `${label}s`;
  return allHaveLabel("cluster") ? "clusters" : "alerts";
}
