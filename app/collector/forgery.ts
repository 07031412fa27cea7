import type { NamedHosts } from "../../core/config/named-hosts.js";
import type { ForgeryResponse } from "../../core/control-port/forgery-response.js";
import type { SourceConfig } from "../../sensors/config.js";
import { listTargets } from "../../sensors/openmetrics/targets.js";
import { listEnabledTriggers } from "../../triggers/config.js";
import type { ReloadableConfiguration } from "../config/reload-table.js";

const EXAMPLES_MAX = 5;

/**
 * Lists the sources whose values can be forged, the triggers that run commands, and the hosts that are not named.
 * @param hosts the reported host names, by cluster
 */
export function assessForgeryRisk(
  config: ReloadableConfiguration,
  hosts: ReadonlyMap<string, readonly string[]>,
  namedHosts: NamedHosts,
): ForgeryResponse {
  const forgeable = config.sources.filter((source) => !isAuthenticated(source));
  const needsTargets = Object.keys(config.commands).length + config.pools.length > 0;
  return {
    sources: forgeable.filter(({ type }) => type !== "openmetrics").map(({ name }) => name),
    exporters: forgeable.filter(({ type }) => type === "openmetrics").map(({ name }) => name),
    triggers: listEnabledTriggers(config).flatMap(({ name, run }) => (run.length > 0 ? [name] : [])),
    unnamed: [...hosts].flatMap(([cluster, names]) => {
      const unnamed = names.filter((host) =>
        needsTargets ? namedHosts.find(cluster, host) === undefined : namedHosts.isUnexpected(cluster, host),
      );
      return unnamed.length === 0 ? [] : [{ cluster, count: unnamed.length, examples: unnamed.slice(0, EXAMPLES_MAX) }];
    }),
  };
}

/** Whether something proves that a source's values do not come from an ordinary user. */
function isAuthenticated(source: SourceConfig): boolean {
  switch (source.type) {
    case "sensor":
    case "scheduler":
    case "emulated":
      return true;
    case "ganglia-udp":
      // The values of the gmond in `metadata-from` are used too.
      return source["require-privileged-port"] && source["metadata-from"] === undefined;
    case "openmetrics":
      return listTargets(source).every(({ url }) => url.startsWith("https:"));
    // TLS proves who sent a document, but not where the values in it came from.
    case "ganglia-xml":
    case "ganglia-files":
      return false;
  }
}
