/** Summarizes where alerts are in one line: what they have in common, and a folded list of hosts. */

import { foldHosts } from "../hosts/host-list.js";
import type { AlertLabels } from "./alert.js";
import { subjectOf } from "./alert-place.js";

const NAME_SHOWN_MAX = 100;
const HOSTS_SHOWN_MAX = 200;
/** Maximum length of the whole line. */
export const COMMON_PLACE_LENGTH_MAX = 500;

/** Labels for the location of hosts, smallest first. */
const PLACES = ["enclosure", "rack", "row", "room"];

/** Some hosts of a large cluster are always down, which must not hide that a whole rack has failed. */
const NEARLY_ALL = 0.9;

export interface SharedPlace {
  /** "rack" */
  readonly label: string;
  readonly name: string;
  /** Number of hosts at this place; the others are elsewhere. */
  readonly count: number;
}

/** @returns undefined unless nearly all of them have the same value */
export function sharedLabel(all: readonly AlertLabels[], label: string): SharedPlace | undefined {
  const counts = new Map<string, number>();
  for (const { [label]: name = "" } of all) counts.set(name, (counts.get(name) ?? 0) + 1);
  const [name = "", count = 0] = [...counts].reduce((most, one) => (one[1] > most[1] ? one : most), ["", 0]);
  return name !== "" && count >= NEARLY_ALL * all.length ? { label, name, count } : undefined;
}

/** @returns "node3", "40 hosts in rack r3: node[081-120]", "2 sources: ganglia, lab"; names are not escaped */
export function commonPlace(all: readonly AlertLabels[]): string {
  const [first] = all;
  if (first === undefined) return "nothing";
  if (all.length === 1) return subjectOf(first).slice(0, NAME_SHOWN_MAX);
  const closest = PLACES.map((place) => sharedLabel(all, place)).find((found) => found !== undefined);
  const { label = "", name: where = "", count = 0 } = closest ?? {};
  const share = count < all.length ? `, ${count} of them` : "";
  const inPlace = label === "" ? "" : `${share} in ${label} ${where.slice(0, NAME_SHOWN_MAX)}`;
  const noun = nounOf(all);
  const name = noun.slice(0, -1);
  const names = new Set(all.map((labels) => (labels[name] ?? subjectOf(labels)).slice(0, NAME_SHOWN_MAX)));
  const [single = ""] = names;
  // For example, two disks of one host.
  if (names.size === 1) return `${noun === "hosts" ? "" : `${name} `}${single} (${all.length} alerts)`;
  return `${names.size} ${noun}${inPlace}: ${listed(names, noun)}`;
}

function listed(names: ReadonlySet<string>, noun: string): string {
  const list = noun === "hosts" ? foldHosts(names) : [...names].sort().join(", ");
  return list.length <= HOSTS_SHOWN_MAX ? list : `${list.slice(0, HOSTS_SHOWN_MAX)} ...`;
}

/** @returns what the alerts are about, in plural: "hosts", "racks" */
function nounOf(all: readonly AlertLabels[]): string {
  const haveAll = (name: string) => all.every((labels) => labels[name] !== undefined);
  if (haveAll("host")) return "hosts";
  const label = Object.keys(all[0] ?? {}).find((name) => name !== "cluster" && haveAll(name));
  if (label !== undefined) return `${label}s`;
  return haveAll("cluster") ? "clusters" : "alerts";
}
