/** Summarizes the location of a group of alerts in one line: their common location and an abbreviated host list. */

import { compareHosts, foldHosts } from "../hosts/host-list.js";
import { groupBy } from "../util/group-by.js";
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

/** Several locations are named if there are at most `names` of them, each with at least `subjects` hosts. */
const SEVERAL = { names: 6, subjects: 4 };

/**
 * Formats the locations that contain nearly all subjects: " in rack r3", ", 80 of them in racks 3 and 7", or "".
 * @param subjects the labels of each host or other subject
 */
function formatLocationSuffix(subjects: readonly AlertLabels[]): string {
  const isEnough = (count: number) => count >= SHARED_FRACTION_MIN * subjects.length;
  const candidates = LOCATION_LABELS.flatMap((label) => {
    const groups = [...groupBy(subjects, (labels) => labels[label] ?? "")].filter(
      ([name, { length }]) => name !== "" && (length >= SEVERAL.subjects || isEnough(length)),
    );
    const count = groups.reduce((sum, [, { length }]) => sum + length, 0);
    const names = groups.map(([name]) => name.slice(0, NAME_CHARS_MAX / groups.length)).sort(compareHosts);
    return isEnough(count) && names.length <= SEVERAL.names ? [{ label, names, count }] : [];
  });
  // One rack is a better description than its enclosures, but a few racks say more than their room.
  const best = candidates.find(({ label, names }) => names.length === 1 || label !== "enclosure");
  if (best === undefined) return "";
  const { label, names, count } = best;
  const share = count < subjects.length ? `, ${count} of them` : "";
  return `${share} in ${label}${names.length > 1 ? "s" : ""} ${new Intl.ListFormat("en-GB").format(names)}`;
}

/**
 * Summarizes where the alerts are: "node3", "40 hosts in rack r3: node[081-120]", "2 sources: ganglia, lab". Names are
 * not escaped.
 */
export function formatCommonLocation(labelSets: readonly AlertLabels[]): string {
  const [first] = labelSets;
  if (first === undefined) return "nothing";
  if (labelSets.length === 1) return formatAlertSubject(first).slice(0, NAME_CHARS_MAX);
  const noun = getPluralNoun(labelSets);
  const name = noun.slice(0, -1);
  const subjects = new Map(
    labelSets.map((labels) => [(labels[name] ?? formatAlertSubject(labels)).slice(0, NAME_CHARS_MAX), labels]),
  );
  const names = new Set(subjects.keys());
  const [single = ""] = names;
  // Several alerts can have the same subject, such as two disks on one host.
  if (names.size === 1) return `${noun === "hosts" ? "" : `${name} `}${single} (${labelSets.length} alerts)`;
  return `${names.size} ${noun}${formatLocationSuffix([...subjects.values()])}: ${formatNames(names, noun)}`;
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
