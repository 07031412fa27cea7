import { type ConfigProblem, getErrorMessage } from "../../core/base/errors.js";
import { isExposedUrl } from "../../core/config/http.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { readCaCertificates } from "./access.js";
import type { OpenMetricsConfig } from "./config.js";
import { listTargets } from "./targets.js";

interface AnySource {
  readonly type: string;
}

/** Maximum length of the host list in a warning. Thousands of names without a common pattern would fill the page. */
const HOSTS_LENGTH_MAX = 200;

/**
 * Returns warnings about the configured exporters (unencrypted credentials, an unusable CA file), each with its
 * position in the configuration.
 */
export function findExporterWarnings({
  config,
  createProblemAt: createProblem,
}: LoadedConfig<{ readonly sources: readonly AnySource[] }>): ConfigProblem[] {
  return config.sources.flatMap((source, index) =>
    isOpenMetricsSource(source)
      ? findWarnings(source).map(([key, message]) => createProblem(["sources", index, key], message))
      : [],
  );
}

const isOpenMetricsSource = (source: AnySource): source is OpenMetricsConfig => source.type === "openmetrics";

/** Returns the source's warnings, each paired with the configuration key that it refers to. */
function findWarnings(source: OpenMetricsConfig): [string, string][] {
  const warnings: [string, string][] = [];
  const secret = (["basic-auth", "bearer-token"] as const).find((key) => source[key] !== undefined);
  const hosts = secret === undefined ? [] : listUnencryptedHosts(source);
  if (secret !== undefined && hosts.length > 0) {
    const folded = foldHosts(hosts);
    const hostList = folded.length > HOSTS_LENGTH_MAX ? `${hosts.length} hosts` : folded;
    warnings.push([secret, `the secret is sent unencrypted to ${hostList}; use https:// where TLS is supported`]);
  }
  if (source.ca !== undefined) {
    try {
      readCaCertificates(source.ca);
    } catch (error) {
      warnings.push(["ca", getErrorMessage(error)]);
    }
  }
  return warnings;
}

/** Lists the hosts that are scraped over plain HTTP, on ports where an impostor could be listening. */
function listUnencryptedHosts(source: OpenMetricsConfig): string[] {
  const exposed = listTargets(source).filter(({ url }) => isExposedUrl(url));
  return [...new Set(exposed.map(({ url }) => new URL(url).hostname))];
}
