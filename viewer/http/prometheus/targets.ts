import type { SourceHealth, SourceState } from "../../../core/model/hosts/source.js";

const HEALTH: Readonly<Record<SourceState, string>> = {
  ok: "up",
  failing: "down",
  starting: "unknown",
  stopped: "unknown",
};

/** Go's zero time, which means "never". */
const NEVER = "0001-01-01T00:00:00Z";

/**
 * Lists the collector's sources as Prometheus targets. There are never any dropped targets, because all configured
 * sources are used.
 * @param pool the name of one source, or undefined for all
 */
export function toPrometheusTargets(
  sources: readonly SourceHealth[],
  state: string | undefined,
  pool: string | undefined,
) {
  const matching = sources.filter(({ name }) => state !== "dropped" && (pool === undefined || name === pool));
  return {
    activeTargets: matching.map(({ name, type, address, state: health, message, lastFrameMs }) => ({
      discoveredLabels: {},
      labels: { job: name, instance: address, type },
      scrapePool: name,
      scrapeUrl: address,
      globalUrl: address,
      lastError: health === "failing" ? message : "",
      lastScrape: lastFrameMs > 0 ? new Date(lastFrameMs).toISOString() : NEVER,
      lastScrapeDuration: 0,
      health: HEALTH[health],
    })),
    droppedTargets: [],
  };
}
