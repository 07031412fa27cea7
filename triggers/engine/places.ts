/** Finds the places (racks, switches, rooms) in which an outage is concentrated. */
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { SCHEDULER_LABELS } from "../../core/model/alerts/alert-location.js";
import { groupBy } from "../../core/model/util/group-by.js";

/** The trigger that reports hosts that went silent together. */
export const PLACE_SILENT = "place-silent";

/** Minimum number of silent hosts for which a place is reported. Fewer hosts may have failed independently. */
export const PLACE_HOSTS_MIN = 4;
/** Minimum number of hosts that count as an outage wherever they are. */
export const OUTAGE_HOSTS_MIN = 10;

/** A place is named if it has lost this fraction of its hosts, or if it contains this fraction of the outage. */
const NAMED = { ofPlace: 0.25, ofOutage: 0.9 };
/** The cost of each name, in misplaced hosts. With it, one rack is a better description than its ten enclosures. */
const NAME_COST = 2;

/** Labels that do not describe a place. gmond's rank is a position that exists in every rack. */
const OTHER_LABELS = new Set(["cluster", "host", "rank", ...SCHEDULER_LABELS]);

interface Located {
  readonly labels: AlertLabels;
}

/** A known host, and whether it is sending data. */
export interface HostPresence {
  readonly labels: AlertLabels;
  readonly isSilent: boolean;
  /** When the host was last heard, in epoch ms. */
  readonly seenMs: number;
}

/** The hosts of one cluster that have the same value for a label. */
export interface Place<Host> {
  readonly label: string;
  readonly name: string;
  readonly hosts: readonly Host[];
}

/** Lists the places of one cluster's hosts. A host is in one place for each of its labels. */
export function listPlaces<Host extends Located>(hosts: readonly Host[]): Place<Host>[] {
  const byLabel = new Map<string, Map<string, Host[]>>();
  for (const host of hosts) {
    for (const label in host.labels) {
      const name = host.labels[label];
      if (!name || OTHER_LABELS.has(label)) continue;
      const byName = getOrInsert(byLabel, label, () => new Map<string, Host[]>());
      getOrInsert(byName, name, () => []).push(host);
    }
  }
  return [...byLabel].flatMap(([label, byName]) =>
    [...byName].map(([name, members]) => ({ label, name, hosts: members })),
  );
}

/**
 * Selects the places that describe an outage best. They all have the same label, so they do not overlap.
 * @param lost the hosts of the outage, all in the cluster that the places belong to
 * @returns no places if the hosts are scattered
 */
export function selectPlaces<Host>(places: readonly Place<Host>[], lost: ReadonlySet<Host>): Place<Host>[] {
  const affected = places.flatMap((place) => {
    const count = place.hosts.filter((host) => lost.has(host)).length;
    const isConcentrated = count >= NAMED.ofPlace * place.hosts.length || count >= NAMED.ofOutage * lost.size;
    return count >= PLACE_HOSTS_MIN && isConcentrated ? [{ place, count }] : [];
  });
  const candidates = [...groupBy(affected, ({ place }) => place.label)].map(([label, members]) => {
    // A description is wrong about the lost hosts outside its places, and about the other hosts inside them.
    const cost = members.reduce((sum, { place, count }) => sum + NAME_COST + place.hosts.length - 2 * count, lost.size);
    return { members, cost: label === "rack" ? cost - 0.5 : cost };
  });
  const [best] = candidates.sort((a, b) => a.cost - b.cost);
  return best?.members.map(({ place }) => place) ?? [];
}
