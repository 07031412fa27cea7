/** `grate viewer`: serves a collector's web pages. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { findChangedKeys } from "../../../app/config/reload-table.js";
import { rereadConfiguration } from "../../../app/config/reread.js";
import { formatSocketDropIn, listInheritedFds, sendSocketsToParent } from "../../../app/process/held-sockets.js";
import { runService } from "../../../app/process/service.js";
import { readVersion } from "../../../app/process/version.js";
import { createViewerTokenReader } from "../../../app/state/control-token.js";
import { ServiceManager } from "../../../app/systemd/service-manager.js";
import { VIEWER_TOKEN_FILE } from "../../../collector/people/token.js";
import { systemClock } from "../../../core/base/clock.js";
import { EXIT } from "../../../core/base/errors.js";
import { createLogger } from "../../../core/base/log.js";
import { resolveStateDir } from "../../../core/base/state-dir.js";
import { listHostsToBind } from "../../../viewer/listeners.js";
import { Viewer } from "../../../viewer/viewer.js";
import {
  type CommandDefinition,
  createConfigOption,
  createListenOption,
  createLogLevelOption,
  createStateOption,
  type ServiceOptions,
} from "../options.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .addOption(createStateOption())
      .addOption(createLogLevelOption())
      .addOption(createConfigOption().makeOptionMandatory())
      .addOption(createListenOption("address to listen on (overrides viewer.listen)"))
      .option("--print-socket", "print a drop-in that makes grate-viewer.socket hold that address, and exit"),
  examples: ["grate viewer -c /etc/grate/grate.yaml", "grate viewer -c grate.yaml --listen 0.0.0.0:8660"],
  run: runViewer,
};

/** The `vite build` output directory, relative to dist/cli. */
export const PUBLIC_DIR = fileURLToPath(new URL("../viewer/public/", import.meta.url));

/**
 * Lists the host names that the viewer accepts. The host name used in notification links is included so that those
 * links work.
 */
function listAcceptedNames({ viewer: { names }, notifications: { link } }: Configuration): string[] {
  return [...names, ...(link === undefined ? [] : [new URL(link).hostname])];
}

interface ViewerOptions extends ServiceOptions {
  readonly config: string;
  readonly printSocket?: true;
}

/** Runs the web server until it is stopped, and returns the exit code. */
export async function runViewer(options: ViewerOptions): Promise<number> {
  const { config } = loadConfiguration(options.config, { skipsUnusableTriggerFiles: true });
  const logger = createLogger("viewer", options.logLevel);
  const viewerConfig = {
    ...config.viewer,
    names: listAcceptedNames(config),
    ...(options.listen && { listen: options.listen }),
  };
  if (options.printSocket) {
    const { listen } = viewerConfig;
    const hosts = await listHostsToBind(listen);
    process.stdout.write(formatSocketDropIn(hosts.map((host) => ({ host, port: listen.port }))));
    return EXIT.ok;
  }
  const stateDir = resolveStateDir(options.state, process.env);
  const parts = {
    clock: systemClock,
    logger,
    publicDir: PUBLIC_DIR,
    version: readVersion(),
    token: createViewerTokenReader(stateDir, logger),
    tokenFile: join(stateDir, VIEWER_TOKEN_FILE),
    links: config.links,
    infra: config.infra,
    people: config,
    inheritedFds: listInheritedFds(process),
  };
  const server = new Viewer(viewerConfig, parts);
  await server.start();
  sendSocketsToParent(server.ownSockets, process);
  const service = {
    stop: () => server.stop(),
    async reload() {
      const next = rereadConfiguration(options.config, logger)?.config;
      if (next === undefined) return false;
      const keys = findChangedKeys(config, next, "viewer", "restart");
      if (keys.length === 0) logger.info("configuration reloaded, nothing changed for the viewer");
      else logger.warn({ keys }, `configuration reloaded; restart to apply changes to ${keys.join(", ")}`);
      return true;
    },
  };
  const manager = new ServiceManager({ env: process.env, clock: systemClock, logger });
  return runService(service, { clock: systemClock, logger, process, manager });
}
