import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import type { SourceConfig } from "../../../sensors/config.js";

/**
 * Converts source configurations to claims, which tell the collector what each source reads and which clusters it
 * reports.
 */
export function toSourceClaims(sources: readonly SourceConfig[]): SourceClaim[] {
  return sources.map(toSourceClaim);
}

function toSourceClaim(source: SourceConfig): SourceClaim {
  const { name } = source;
  switch (source.type) {
    case "ganglia-udp":
      return { name, reads: source.cluster, clusters: [source.cluster], isLive: true };
    // These source types cover only some of the cluster's hosts.
    case "sensor":
    case "openmetrics":
      return { name, reads: source.cluster, clusters: [source.cluster], isLive: true, isPartial: true };
    case "emulated":
      return { name, reads: source.cluster, clusters: [source.cluster], isSimulated: true, everyMs: source.every };
    case "scheduler":
      return { name, reads: source.scheduler, clusters: [] };
    case "ganglia-files":
      return { name, reads: JSON.stringify(source.files), isSimulated: true, everyMs: source.every };
    case "ganglia-xml": {
      const { address, rename, take, clusters, every: everyMs } = source;
      return { name, reads: JSON.stringify([address, rename, take]), clusters, everyMs };
    }
  }
}
