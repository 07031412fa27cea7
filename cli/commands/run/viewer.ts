/** `grate viewer`: serves the web pages of a collector. */
import { fileURLToPath } from "node:url";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { findChangedKeys } from "../../../app/config/reload-table.js";
import { rereadConfiguration } from "../../../app/config/reread.js";
import { runService } from "../../../app/process/service.js";
import { readVersion } from "../../../app/process/version.js";
import { viewerTokenOf } from "../../../app/state/control-token.js";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { stateDirPath } from "../../../core/base/state-dir.js";
import { Viewer } from "../../../viewer/viewer.js";
import {
  type CommandDefinition,
  configOption,
  levelOption,
  listenOption,
  type ServiceOptions,
  stateOption,
} from "../options.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .addOption(stateOption())
      .addOption(levelOption())
      .addOption(configOption().makeOptionMandatory())
      .addOption(listenOption("address to listen on, instead of viewer.listen")),
  examples: ["grate viewer -c /etc/grate/grate.yaml", "grate viewer -c grate.yaml --listen 0.0.0.0:8660"],
  run: viewer,
};

/** The output of `vite build`, relative to dist/cli. */
export const PUBLIC_DIR = fileURLToPath(new URL("../viewer/public/", import.meta.url));

/** Links in notifications must work, so their host name is accepted too. */
function namesOf({ viewer, notifications: { link } }: Configuration): string[] {
  return [...viewer.names, ...(link === undefined ? [] : [new URL(link).hostname])];
}

/** @returns the exit code, once it has stopped */
export async function viewer(options: ServiceOptions & { readonly config: string }): Promise<number> {
  const { config } = loadConfiguration(options.config);
  const logger = createLogger("viewer", options.logLevel);
  const own = { ...config.viewer, names: namesOf(config), ...(options.listen && { listen: options.listen }) };
  const token = viewerTokenOf(stateDirPath(options.state, process.env), logger);
  const parts = {
    clock: systemClock,
    logger,
    publicDir: PUBLIC_DIR,
    version: readVersion(),
    token,
    links: config.links,
    infra: config.infra,
    people: config,
  };
  const server = new Viewer(own, parts);
  await server.start();
  const service = {
    stop: () => server.stop(),
    async reload() {
      const next = rereadConfiguration(options.config, logger)?.config;
      if (next === undefined) return;
      const keys = findChangedKeys(config, next, "viewer", "restart");
      if (keys.length === 0) logger.info("configuration reloaded, nothing changed for the viewer");
      else logger.warn({ keys }, `configuration reloaded; ${keys.join(", ")} needs a restart`);
    },
  };
  return runService(service, { clock: systemClock, logger, process });
}
