/**
 * The schema for the entire configuration file, including checks that span several sections. Every command validates
 * the entire file, so a file accepted by one command is accepted by all.
 */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import { collectorShape } from "../../collector/config.js";
import { ConfigError } from "../../core/base/errors.js";
import { type JsonSchema, toJsonSchema } from "../../core/config/json-schema.js";
import { type LoadedConfig, type LoadOptions, loadConfigFiles } from "../../core/config/load.js";
import { resolveTlsPaths } from "../../core/config/tls.js";
import { toConnectAddress } from "../../core/net/address.js";
import type { TlsPaths } from "../../core/net/tls-files.js";
import { resolveSourcePaths, sourcesSchema } from "../../sensors/config.js";
import { storageSchema } from "../../storage/config.js";
import { commandsSchema, resourcesSchema } from "../../triggers/actions/config.js";
import {
  findReferenceProblems,
  infraSchema,
  receiversSchema,
  triggerFilesSchema,
  triggerPacksSchema,
  triggersSchema,
} from "../../triggers/config.js";
import { policyShape } from "../../triggers/policy/config.js";
import { ruleGroupsSchema } from "../../triggers/rules/rule-group.js";
import { viewerSchema } from "../../viewer/config.js";
import { backupSchema } from "./backup.js";
import { findOwnPortProblems, listOwnAddresses } from "./own-ports.js";

export const configurationSchema = z
  .strictObject({
    sources: sourcesSchema.default([]),
    ...collectorShape,
    storage: storageSchema,
    receivers: receiversSchema,
    commands: commandsSchema,
    resources: resourcesSchema,
    triggers: triggersSchema,
    "trigger-packs": triggerPacksSchema,
    infra: infraSchema,
    ...policyShape,
    "trigger-files": triggerFilesSchema,
    groups: ruleGroupsSchema.describe("Prometheus rule groups, written as in a rule file"),
    viewer: viewerSchema,
    backup: backupSchema,
  })
  .superRefine((config, context) => {
    for (const { path, message } of [
      ...findReferenceProblems(config),
      ...findOwnPortProblems(config, listOwnAddresses()),
    ])
      context.addIssue({ code: "custom", path: [...path], message });
  })
  .meta({ title: "Grate", description: "Grate configuration; durations are written as 15s, 10m or 1h30m" });

export type Configuration = z.output<typeof configurationSchema>;

/**
 * Loads and validates a configuration file, fills in the viewer's default addresses, and makes file paths absolute.
 * @throws ConfigError with every problem and its location
 */
export function loadConfiguration(file: string, options?: LoadOptions): LoadedConfig<Configuration> {
  const loaded = loadConfigFiles(file, configurationSchema, options);
  const config = withCollectorAddresses(loaded);
  return { ...loaded, config: withAbsolutePaths(config, dirname(resolve(file))) };
}

/**
 * Loads a collector configuration, which must have at least one source. Without this check, a reload that read an
 * empty, half-written file would discard all alerts and pending notifications.
 * @throws ConfigError with every problem and its location
 */
export function loadCollectorConfiguration(file: string, options?: LoadOptions): LoadedConfig<Configuration> {
  const loaded = loadConfiguration(file, options);
  if (loaded.config.sources.length > 0) return loaded;
  const message = '"sources" is empty or missing; at least one source is required';
  throw new ConfigError([{ file, line: 1, column: 1, message }]);
}

/** Returns the JSON Schema of the configuration file, for editors and the reference documentation. */
export function getConfigurationJsonSchema(): JsonSchema {
  return toJsonSchema(configurationSchema);
}

/** Resolves certificate paths relative to the configuration file rather than the working directory. */
function withAbsolutePaths(config: Configuration, directory: string): Configuration {
  const withResolvedTls = <T extends { readonly tls?: TlsPaths | undefined }>(part: T): T =>
    part.tls === undefined ? part : Object.freeze({ ...part, tls: resolveTlsPaths(part.tls, directory) });
  const sources = resolveSourcePaths(config.sources, directory);
  return Object.freeze({
    ...config,
    sources,
    serve: withResolvedTls(config.serve),
    viewer: withResolvedTls(config.viewer),
  });
}

/** Defaults the viewer's collector addresses to the collector's listen addresses. */
function withCollectorAddresses({ config, written }: LoadedConfig<Configuration>): Configuration {
  const explicitSettings = (written as { viewer?: Readonly<Record<string, unknown>> }).viewer ?? {};
  const viewer = {
    ...config.viewer,
    collector:
      explicitSettings["collector"] === undefined ? toConnectAddress(config.serve.query) : config.viewer.collector,
    control: explicitSettings["control"] === undefined ? toConnectAddress(config.serve.control) : config.viewer.control,
  };
  return Object.freeze({ ...config, viewer: Object.freeze(viewer) });
}
