/** The clusters that each configured source reports, for the collector. */
import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import type { SourceConfig } from "../../../sensors/config.js";

export function claimsOf(sources: readonly SourceConfig[]): SourceClaim[] {
  return sources.map(claimOf);
}

function claimOf(source: SourceConfig): SourceClaim {
  const { name } = source;
  switch (source.type) {
    case "ganglia-udp":
      return { name, reads: source.cluster, clusters: [source.cluster], isLive: true };
    // These cover only some hosts of the cluster.
    case "sensor":
    case "openmetrics":
      return { name, reads: source.cluster, clusters: [source.cluster], isLive: true, isPartial: true };
    case "emulated":
      return { name, reads: source.cluster, clusters: [source.cluster], isPlayed: true, everyMs: source.every };
    case "scheduler":
      return { name, reads: source.scheduler, clusters: [] };
    case "ganglia-files":
      return { name, reads: JSON.stringify(source.files), isPlayed: true, everyMs: source.every };
    case "ganglia-xml": {
      const { address, rename, take, clusters, every: everyMs } = source;
      return { name, reads: JSON.stringify([address, rename, take]), clusters, everyMs };
    }
  }
}
