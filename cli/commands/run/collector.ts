/** `grate collector`. */

import { startCollector } from "../../../app/collector/collector.js";
import { loadCollectorConfiguration } from "../../../app/config/configuration.js";
import { FilesAsRead } from "../../../app/config/files-as-read.js";
import { runService } from "../../../app/process/service.js";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { setUnreadableAside } from "../../../app/state/unreadable-state.js";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { claimStateDir, stateDirPath } from "../../../core/base/state-dir.js";
import { openStorage } from "../../../storage/open.js";
import {
  type CommandDefinition,
  configOption,
  levelOption,
  listenOption,
  type ServiceOptions,
  stateOption,
} from "../options.js";

export const command: CommandDefinition = {
  details: "It also serves the XML ports of gmetad, the query port and the control port.",
  define: (command) =>
    command
      .addOption(stateOption())
      .addOption(levelOption())
      .addOption(configOption().makeOptionMandatory())
      // Passed by "grate start", for links that sign in.
      .addOption(listenOption("address of the web pages, if not as configured").hideHelp()),
  examples: [
    "grate collector -c /etc/grate/grate.yaml",
    "grate collector -c grate.yaml --state /var/lib/grate --log-level debug",
    "kill -HUP PID                          read the configuration again",
  ],
  run: collector,
};

/** @returns the exit code, once it has stopped */
export async function collector(options: ServiceOptions & { readonly config: string }): Promise<number> {
  const clock = systemClock;
  const files = new FilesAsRead();
  const loaded = loadCollectorConfiguration(options.config, { files });
  const { viewer, ...others } = loaded.config;
  const config = { ...others, viewer: { ...viewer, ...(options.listen && { listen: options.listen }) } };
  const logger = createLogger("collector", options.logLevel);
  const stateDir = stateDirPath(options.state, process.env);
  claimStateDir(stateDir);
  const lock = lockStateDir(stateDir, `grate collector -c ${options.config}`, clock.nowMs());
  try {
    await setUnreadableAside(stateDir, config.storage.sqlite.file, clock.nowMs(), logger);
    // Rejects a network file system, before anything is written there.
    const storage = await openStorage({ stateDir, config: config.storage, logger, clock });
    const parts = { config, loaded, file: options.config, files, stateDir, storage, clock, logger };
    const service = await startCollector(parts);
    return await runService(service, { clock, logger, process });
  } finally {
    lock.release();
  }
}
