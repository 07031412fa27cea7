/**
 * The schema of the whole configuration file, with checks that concern several parts. Every command validates the whole file,
 * so that a file accepted by one command is accepted by all.
 */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import { collectorShape } from "../../collector/config.js";
import { ConfigError } from "../../core/base/errors.js";
import { type JsonSchema, jsonSchemaOf } from "../../core/config/json-schema.js";
import { type LoadedConfig, type LoadOptions, loadConfigFiles } from "../../core/config/load.js";
import { withTlsFilesIn } from "../../core/config/tls.js";
import { reachable } from "../../core/net/address.js";
import type { TlsPaths } from "../../core/net/tls-files.js";
import { sourcesSchema, withFilesIn } from "../../sensors/config.js";
import { storageSchema } from "../../storage/config.js";
import { commandsSchema, resourcesSchema } from "../../triggers/actions/config.js";
import {
  infraSchema,
  receiversSchema,
  relationFaults,
  triggerFilesSchema,
  triggerPacksSchema,
  triggersSchema,
} from "../../triggers/config.js";
import { policyShape } from "../../triggers/policy/config.js";
import { ruleGroupsSchema } from "../../triggers/rules/rule-group.js";
import { viewerSchema } from "../../viewer/config.js";
import { backupSchema } from "./backup.js";
import { ownAddresses, ownPortFaults } from "./own-ports.js";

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
    for (const { path, message } of [...relationFaults(config), ...ownPortFaults(config, ownAddresses())])
      context.addIssue({ code: "custom", path: [...path], message });
  })
  .meta({ title: "Grate", description: "Configuration of grate; durations as 15s, 10m, 1h30m" });

export type Configuration = z.output<typeof configurationSchema>;

/** @throws ConfigError with every fault and its place */
export function loadConfiguration(file: string, options?: LoadOptions): LoadedConfig<Configuration> {
  const loaded = loadConfigFiles(file, configurationSchema, options);
  const config = withCollectorAddresses(loaded);
  return { ...loaded, config: withAbsolutePaths(config, dirname(resolve(file))) };
}

/**
 * For a collector, which needs at least one source. If a reload read an empty, half-written file, all alerts and pending
 * notifications would be lost.
 * @throws ConfigError with every fault and its place
 */
export function loadCollectorConfiguration(file: string, options?: LoadOptions): LoadedConfig<Configuration> {
  const loaded = loadConfiguration(file, options);
  if (loaded.config.sources.length > 0) return loaded;
  const message = '"sources" is empty or missing, expected at least one source to collect from';
  throw new ConfigError([{ file, line: 1, column: 1, message }]);
}

export function configurationJsonSchema(): JsonSchema {
  return jsonSchemaOf(configurationSchema);
}

/** Paths of certificates are relative to the configuration file, not to the working directory. */
function withAbsolutePaths(config: Configuration, directory: string): Configuration {
  const inPlace = <T extends { readonly tls?: TlsPaths | undefined }>(part: T): T =>
    part.tls === undefined ? part : Object.freeze({ ...part, tls: withTlsFilesIn(part.tls, directory) });
  const sources = withFilesIn(config.sources, directory);
  return Object.freeze({ ...config, sources, serve: inPlace(config.serve), viewer: inPlace(config.viewer) });
}

/** By default, the viewer uses the addresses on which the collector serves. */
function withCollectorAddresses({ config, written }: LoadedConfig<Configuration>): Configuration {
  const given = (written as { viewer?: Readonly<Record<string, unknown>> }).viewer ?? {};
  const viewer = {
    ...config.viewer,
    collector: given["collector"] === undefined ? reachable(config.serve.query) : config.viewer.collector,
    control: given["control"] === undefined ? reachable(config.serve.control) : config.viewer.control,
  };
  return Object.freeze({ ...config, viewer: Object.freeze(viewer) });
}
