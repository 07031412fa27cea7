/** Checks the TLS files of a configuration. */
import type { ConfigFault } from "../../core/base/errors.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { type TlsPaths, tlsFileFaults, warningsOf } from "../../core/net/tls-files.js";
import type { Configuration } from "./configuration.js";

interface TlsKey {
  readonly path: readonly PropertyKey[];
  readonly tls: TlsPaths;
}

/**
 * @param nowMs epoch ms, to find expired certificates
 * @returns faults that make connections fail, and warnings
 */
export function checkTlsFiles(
  { config, faultAt }: LoadedConfig<Configuration>,
  nowMs: number,
): { faults: ConfigFault[]; warnings: ConfigFault[] } {
  const faults: ConfigFault[] = [];
  const warnings: ConfigFault[] = [];
  for (const { path, tls } of tlsKeys(config)) {
    const setting = path.filter((step) => typeof step === "string").join(".");
    const found = tlsFileFaults(tls, setting, nowMs);
    for (const { name, message } of found) faults.push(faultAt([...path, name], message));
    if (found.some(({ name }) => name === "key")) continue;
    for (const message of warningsOf(tls, setting)) warnings.push(faultAt([...path, "key"], message));
  }
  return { faults, warnings };
}

function tlsKeys({ sources, serve, viewer }: Configuration): TlsKey[] {
  const ofSources = sources.map((source, index) => ({
    path: ["sources", index, "tls"],
    tls: "tls" in source ? source.tls : undefined,
  }));
  const all = [...ofSources, { path: ["serve", "tls"], tls: serve.tls }, { path: ["viewer", "tls"], tls: viewer.tls }];
  return all.flatMap(({ path, tls }) => (tls === undefined ? [] : [{ path, tls }]));
}
