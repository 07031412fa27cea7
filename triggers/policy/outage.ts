/** Describes the extent of an outage. Notifications, pages and commands all get their numbers from here. */
import { printable, printableName } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey, withCluster } from "../../core/model/alerts/alert-location.js";
import { COMMON_LOCATION_LENGTH_MAX } from "../../core/model/alerts/common-location.js";
import { compareHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { type HostPresence, listPlaces, PLACE_SILENT, type Place, selectPlaces } from "../engine/places.js";
import { formatExtent, formatHostNames } from "../notify/findings.js";
import type { AlertStates } from "../state/alert-states.js";
import type { CountedHosts, FiredAlert, Incident, IncidentReport, Outage } from "../state/incident.js";

/** Triggers for which the place says more than the host names. */
const OUTAGE_TRIGGERS = new Set([PLACE_SILENT, "cluster-down"]);
/** Triggers whose alerts can end while their hosts are still silent, because the condition is about the whole group. */
export const GROUP_LOSS_TRIGGERS: ReadonlySet<string> = new Set([...OUTAGE_TRIGGERS, "many-hosts-down"]);

/** Maximum number of places that are named in a subject, and that are listed in the body. The rest are counted. */
const PLACES_MAX = { named: 6, listed: 25 };

/** An outage's share of one cluster. */
interface ClusterPart {
  readonly cluster: string;
  readonly hosts: readonly HostPresence[];
  /** Empty if the outage is scattered or covers the whole cluster. */
  readonly places: readonly Place<HostPresence>[];
  /** The hosts of the places, or of the cluster if there are no places. */
  readonly scope: readonly HostPresence[];
  readonly lost: ReadonlySet<HostPresence>;
}

/** Describes outages at one moment. The hosts are read only if there is an outage. */
export class Outages {
  readonly #states: AlertStates;
  readonly #readHosts: () => readonly HostPresence[];
  #hosts: ReadonlyMap<string, HostPresence> | undefined;

  constructor(states: AlertStates, readHosts: () => readonly HostPresence[]) {
    this.#states = states;
    this.#readHosts = readHosts;
  }

  /** Formats an outage, such as "rack 8, 40 of 40 hosts: n[281-320]". Returns undefined for other incidents. */
  formatPlace(incident: Incident, alerts: readonly FiredAlert[]): string | undefined {
    const outage = this.#describe(incident, alerts, incident.firing.size === 0);
    return outage && formatOutagePlace(outage);
  }

  /**
   * Returns the fields of a report that say what is silent. They cover the whole outage in the report's clusters,
   * including hosts that somebody has acknowledged.
   */
  describeReport(incident: Incident, report: IncidentReport): Partial<IncidentReport> {
    const { kind } = report;
    if (!GROUP_LOSS_TRIGGERS.has(incident.trigger) || kind === "command") return {};
    const isOver = kind === "ended";
    const ended = [...incident.ended.values()];
    const firing = [...incident.firing.values()];
    const covered = new Set(report.alerts);
    const reported = (isOver ? ended.map(({ alert }) => alert) : firing).filter(({ joined }) => covered.has(joined));
    const clusters = new Set(reported.map(({ labels }) => labels["cluster"]));
    const isRelevant = ({ labels }: FiredAlert) => clusters.has(labels["cluster"]);
    const outage = this.#describe(incident, isOver ? reported : firing.filter(isRelevant), isOver);
    const resolved = ended.flatMap(({ alert, ending }) => (ending === "resolved" ? [alert] : []));
    const cleared = this.#findHosts(
      resolved.filter((alert) => (isOver ? covered.has(alert.joined) : isRelevant(alert))),
    );
    const recovered = cleared.filter(({ isSilent }) => !isSilent);
    const stillSilent = isOver ? cleared.filter(({ isSilent }) => isSilent) : [];
    return {
      ...(outage && { outage, place: formatOutagePlace(outage) }),
      recoveredMs: ended.reduce((latestMs, { endedAtMs }) => Math.max(latestMs, endedAtMs), 0),
      ...(recovered.length > 0 && { recovered: countHosts(recovered) }),
      ...(stillSilent.length > 0 && { stillSilent: countHosts(stillSilent) }),
    };
  }

  /** Returns when a silent host was last heard, in epoch ms, or undefined if the host is not silent. */
  getSilentSinceMs(labels: AlertLabels): number | undefined {
    const host = this.#getHosts().get(hostKey(labels));
    return host?.isSilent ? host.seenMs : undefined;
  }

  #describe(incident: Incident, alerts: readonly FiredAlert[], isOver: boolean): Outage | undefined {
    if (!OUTAGE_TRIGGERS.has(incident.trigger)) return undefined;
    const own = this.#findHosts(alerts);
    // Deleted hosts and clusters that only send a summary cannot be counted.
    if (own.length === 0 || own.length < alerts.length) return undefined;
    const former = this.#findHosts([...incident.ended.values()].map(({ alert }) => alert));
    const alerting = new Set(isOver ? [] : this.#findHosts([...this.#states.getActive(incident.trigger).values()]));
    const byCluster = groupBy(this.#getHosts().values(), getCluster);
    const parts = [...groupBy(own, getCluster)].map(([cluster, lost]) =>
      findClusterPart(byCluster.get(cluster) ?? [], lost, former, alerting),
    );
    return summarize(parts, isOver);
  }

  #findHosts(alerts: readonly { readonly labels: AlertLabels }[]): HostPresence[] {
    return alerts.flatMap(({ labels }) => this.#getHosts().get(hostKey(labels)) ?? []);
  }

  #getHosts(): ReadonlyMap<string, HostPresence> {
    this.#hosts ??= new Map(this.#readHosts().map((host) => [hostKey(host.labels), host]));
    return this.#hosts;
  }
}

const getCluster = ({ labels }: HostPresence) => labels["cluster"] ?? "";

/**
 * Locates an outage in one cluster.
 * @param former hosts that have left the incident; they locate an outage of which only a few hosts remain
 * @param alerting hosts of all the trigger's incidents; those in the same places are counted too
 */
function findClusterPart(
  hosts: readonly HostPresence[],
  own: readonly HostPresence[],
  former: readonly HostPresence[],
  alerting: ReadonlySet<HostPresence>,
): ClusterPart {
  const lost = new Set(own);
  const isWhole = hosts.every((host) => host.isSilent || lost.has(host));
  const all = isWhole ? [] : listPlaces(hosts).filter((place) => place.hosts.length < hosts.length);
  const current = selectPlaces(all, lost);
  const places = (current.length > 0 ? current : selectPlaces(all, new Set([...own, ...former])))
    .filter((place) => place.hosts.some((host) => lost.has(host)))
    .sort((a, b) => compareHosts(a.name, b.name));
  const scope = places.length > 0 ? places.flatMap((place) => place.hosts) : hosts;
  for (const host of scope) if (alerting.has(host)) lost.add(host);
  return { cluster: getCluster(own[0] as HostPresence), hosts, places, scope, lost };
}

function summarize(parts: readonly ClusterPart[], isOver: boolean): Outage {
  const lost = new Set(parts.flatMap((part) => [...part.lost]));
  const scope = parts.flatMap((part) => part.scope);
  const places = parts.flatMap((part) => part.places.map((place) => ({ ...place, cluster: part.cluster })));
  const count = scope.filter((host) => lost.has(host)).length;
  const isWhole = scope.every((host) => host.isSilent || lost.has(host));
  const others = isOver ? [] : parts.flatMap(({ hosts }) => hosts.filter((host) => host.isSilent && !lost.has(host)));
  const heard = isOver ? [] : [...lost].map(({ seenMs }) => seenMs).sort((a, b) => a - b);
  const [firstMs] = heard;
  const shares = places.map(({ label, name, cluster, hosts }) => {
    const place = withCluster(`${label} ${printableName(name)}`, parts.length > 1 ? printableName(cluster) : "");
    return `${place}: ${hosts.filter((host) => lost.has(host)).length} of ${hosts.length}`;
  });
  const unlisted = shares.length - PLACES_MAX.listed;
  return {
    where: places.length === 0 && !isWhole ? "" : formatWhere(parts),
    isPlural: parts.length > 1 || places.length > 1,
    isWhole,
    count,
    size:
      parts.length === 1 && places.length === 1
        ? scope.length
        : parts.reduce((sum, { hosts }) => sum + hosts.length, 0),
    elsewhere: lost.size - count,
    hosts: countHosts([...lost]).hosts,
    shares: unlisted > 0 ? [...shares.slice(0, PLACES_MAX.listed), `and ${unlisted} more`] : shares,
    ...(firstMs !== undefined && { heardMs: [firstMs, heard.at(-1) ?? firstMs] }),
    ...(others.length > 0 && { others: countHosts(others) }),
  };
}

function formatWhere(parts: readonly ClusterPart[]): string {
  if (parts.length > PLACES_MAX.named || parts.every(({ places }) => places.length === 0)) {
    const clusters = parts.map(({ cluster }) => cluster);
    return formatNames("cluster", clusters);
  }
  return formatList(
    parts.map(({ cluster, places }) => {
      const [first] = places;
      if (first === undefined) return formatNames("cluster", [cluster]);
      const names = places.map(({ name }) => name);
      return withCluster(formatNames(first.label, names), parts.length > 1 ? printableName(cluster) : "");
    }),
  );
}

/** Formats places with the same label: "rack 8", "racks 3, 7 and 8" or "12 racks". */
function formatNames(label: string, names: readonly string[]): string {
  const plural = label.endsWith("is") ? label : `${label}${/(s|x|ch|sh)$/.test(label) ? "es" : "s"}`;
  if (names.length > PLACES_MAX.named) return `${names.length} ${plural}`;
  return `${names.length === 1 ? label : plural} ${formatList(names.map(printableName))}`;
}

const formatList = (texts: readonly string[]) => new Intl.ListFormat("en-GB").format(texts);

function countHosts(hosts: readonly HostPresence[]): CountedHosts {
  return { count: hosts.length, hosts: formatHostNames(hosts.map(({ labels }) => labels["host"] ?? "")) };
}

function formatOutagePlace(outage: Outage): string {
  const { where, hosts } = outage;
  return printable(`${where === "" ? "" : `${where}, `}${formatExtent(outage)}: ${hosts}`, COMMON_LOCATION_LENGTH_MAX);
}
