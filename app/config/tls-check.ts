import type { ConfigProblem } from "../../core/base/errors.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { findTlsFileProblems, getTlsFileWarnings, type TlsPaths } from "../../core/net/tls-files.js";
import type { Configuration } from "./configuration.js";

interface TlsKey {
  readonly path: readonly PropertyKey[];
  readonly tls: TlsPaths;
}

/**
 * Checks the configured TLS files. Returns both warnings and problems that would cause connections to fail.
 * @param nowMs current time in epoch ms, used to detect expired certificates
 */
export function checkTlsFiles(
  { config, createProblemAt }: LoadedConfig<Configuration>,
  nowMs: number,
): { problems: ConfigProblem[]; warnings: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const warnings: ConfigProblem[] = [];
  for (const { path, tls } of listTlsKeys(config)) {
    const setting = path.filter((step) => typeof step === "string").join(".");
    const fileProblems = findTlsFileProblems(tls, setting, nowMs);
    for (const { name, message } of fileProblems) problems.push(createProblemAt([...path, name], message));
    if (fileProblems.some(({ name }) => name === "key")) continue;
    for (const message of getTlsFileWarnings(tls, setting)) warnings.push(createProblemAt([...path, "key"], message));
  }
  return { problems, warnings };
}

function listTlsKeys({ sources, serve, viewer }: Configuration): TlsKey[] {
  const sourceKeys = sources.map((source, index) => ({
    path: ["sources", index, "tls"],
    tls: "tls" in source ? source.tls : undefined,
  }));
  const all = [...sourceKeys, { path: ["serve", "tls"], tls: serve.tls }, { path: ["viewer", "tls"], tls: viewer.tls }];
  return all.flatMap(({ path, tls }) => (tls === undefined ? [] : [{ path, tls }]));
}
