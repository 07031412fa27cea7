/** Properties of hosts and clusters other than their metrics. */

export interface HostFacts {
  readonly name: string;
  /** Address as reported by the source; may be a name (override_hostname). */
  readonly ip: string;
  readonly tags: string;
  /** The host's location, by convention "rack,rank,plane"; "unspecified" if not set. */
  readonly location: string;
  /** Longest expected time between reports, in seconds. */
  readonly tmaxS: number;
  /** Time in seconds after which a silent host is deleted; 0 means never. */
  readonly dmaxS: number;
  /** Start time of the sender, epoch seconds; 0 if unknown. */
  readonly startedS: number;
}

export interface ClusterFacts {
  readonly owner: string;
  readonly latlong: string;
  readonly url: string;
}

/** The value that gmond uses for unset attributes. */
export const UNSPECIFIED = "unspecified";

export const NO_CLUSTER_FACTS: ClusterFacts = Object.freeze({
  owner: UNSPECIFIED,
  latlong: UNSPECIFIED,
  url: UNSPECIFIED,
});

/** gmond's default host_tmax: a heartbeat is sent every 20 s. */
export const DEFAULT_HOST_TMAX_S = 20;

/** Creates default facts for a host when only its name is known. */
export function createHostFacts(name: string): HostFacts {
  return {
    name,
    ip: "",
    tags: "",
    location: UNSPECIFIED,
    tmaxS: DEFAULT_HOST_TMAX_S,
    dmaxS: 0,
    startedS: 0,
  };
}

/** Whether two sets of host facts are equal in every field. */
export function isSameHostFacts(a: HostFacts, b: HostFacts): boolean {
  return (
    a === b ||
    (a.name === b.name &&
      a.ip === b.ip &&
      a.tags === b.tags &&
      a.location === b.location &&
      a.tmaxS === b.tmaxS &&
      a.dmaxS === b.dmaxS &&
      a.startedS === b.startedS)
  );
}
