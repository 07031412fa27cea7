/** Warnings about the exporters of a configuration, with their places. */
import { type ConfigFault, messageOf } from "../../core/base/errors.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { isLoopback } from "../../core/net/access-list.js";
import { readAuthority } from "./access.js";
import type { OpenMetricsConfig } from "./config.js";
import { targetsOf } from "./targets.js";

interface AnySource {
  readonly type: string;
}

/** Thousands of names without a common pattern would fill the page. */
const HOSTS_LENGTH_MAX = 200;

export function exporterWarnings({
  config,
  faultAt,
}: LoadedConfig<{ readonly sources: readonly AnySource[] }>): ConfigFault[] {
  return config.sources.flatMap((source, index) =>
    isOfExporters(source) ? warningsOf(source).map(([key, message]) => faultAt(["sources", index, key], message)) : [],
  );
}

const isOfExporters = (source: AnySource): source is OpenMetricsConfig => source.type === "openmetrics";

/** @returns keys, each with its warning */
function warningsOf(source: OpenMetricsConfig): [string, string][] {
  const warnings: [string, string][] = [];
  const secret = (["basic-auth", "bearer-token"] as const).find((key) => source[key] !== undefined);
  const hosts = secret === undefined ? [] : unencryptedHosts(source);
  if (secret !== undefined && hosts.length > 0) {
    const folded = foldHosts(hosts);
    const shown = folded.length > HOSTS_LENGTH_MAX ? `${hosts.length} hosts` : folded;
    warnings.push([secret, `it is sent unencrypted to ${shown}, use https:// where they speak TLS`]);
  }
  if (source.ca !== undefined) {
    try {
      readAuthority(source.ca);
    } catch (error) {
      warnings.push(["ca", messageOf(error)]);
    }
  }
  return warnings;
}

/** Other machines that are asked over plain HTTP. */
function unencryptedHosts(source: OpenMetricsConfig): string[] {
  const urls = targetsOf(source).map(({ url }) => new URL(url));
  const hosts = urls.filter(({ protocol }) => protocol === "http:").map(({ hostname }) => hostname);
  return [...new Set(hosts)].filter((host) => !isLoopback(host.replace(/^\[|\]$/g, "")));
}
