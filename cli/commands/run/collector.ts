/** `grate collector`: collects metrics, stores history and evaluates triggers. */

import { join, resolve } from "node:path";
import { startCollector } from "../../../app/collector/collector.js";
import { ConfigFileTracker } from "../../../app/config/config-file-tracker.js";
import { loadCollectorConfiguration } from "../../../app/config/configuration.js";
import { runService } from "../../../app/process/service.js";
import { rejectSecondCollector } from "../../../app/state/other-collector.js";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { quarantineUnreadable } from "../../../app/state/unreadable-state.js";
import { saveReceivers } from "../../../app/systemd/saved-receivers.js";
import { ServiceManager } from "../../../app/systemd/service-manager.js";
import { RECEIVERS_FILE_NAME } from "../../../app/systemd/unit-settings.js";
import { systemClock } from "../../../core/base/clock.js";
import { findOwner } from "../../../core/base/directory-owner.js";
import { GrateError } from "../../../core/base/errors.js";
import { createLogger } from "../../../core/base/log.js";
import { claimStateDir, resolveStateDir } from "../../../core/base/state-dir.js";
import { openStorage } from "../../../storage/open.js";
import {
  type CommandDefinition,
  createConfigOption,
  createListenOption,
  createLogLevelOption,
  createStateOption,
  type ServiceOptions,
} from "../options.js";

export const command: CommandDefinition = {
  details: "Also serves the gmetad-compatible XML ports, the query port and the control port.",
  define: (command) =>
    command
      .addOption(createStateOption())
      .addOption(createLogLevelOption())
      .addOption(createConfigOption().makeOptionMandatory())
      // `grate start` passes this option so that sign-in links use the right address.
      .addOption(createListenOption("address of the web pages (overrides the configuration)").hideHelp()),
  examples: [
    "grate collector -c /etc/grate/grate.yaml",
    "grate collector -c grate.yaml --state /var/lib/grate --log-level debug",
    "kill -HUP PID                          reload the configuration",
  ],
  run: runCollector,
};

/** Locks the state directory and runs a collector until it is stopped. Returns the exit code. */
export async function runCollector(options: ServiceOptions & { readonly config: string }): Promise<number> {
  const clock = systemClock;
  const files = new ConfigFileTracker();
  const loaded = loadCollectorConfiguration(options.config, { files, skipsUnusableTriggerFiles: true });
  const { viewer, ...others } = loaded.config;
  const config = { ...others, viewer: { ...viewer, ...(options.listen && { listen: options.listen }) } };
  const logger = createLogger("collector", options.logLevel);
  const manager = new ServiceManager({ env: process.env, clock, logger });
  const stateDir = resolveStateDir(options.state, process.env);
  claimStateDir(stateDir);
  const { rrd } = config.storage;
  const rrdOwner = rrd?.mode === "write" ? findOwner(resolve(stateDir, rrd.dir)).owner : undefined;
  if (rrdOwner !== undefined) {
    throw new GrateError(
      `refusing to write RRD files as root, because ${rrd?.dir} belongs to user ${rrdOwner.uid}; run the collector as that user, or give that user the state directory: chown -R ${rrdOwner.uid} ${stateDir}`,
    );
  }
  const lock = lockStateDir(stateDir, `grate collector -c ${options.config}`, clock.nowMs());
  try {
    await rejectSecondCollector(config.serve);
    await quarantineUnreadable(stateDir, config.storage.sqlite.file, clock.nowMs(), logger);
    // Opening the storage rejects network file systems before anything is written to them.
    const storage = await openStorage({ stateDir, config: config.storage, logger, clock });
    const parts = { config, loaded, file: options.config, files, stateDir, storage, clock, logger };
    const onReloaded = (written: unknown) => {
      if (manager.isPresent) saveReceivers(join(stateDir, RECEIVERS_FILE_NAME), written, logger);
    };
    onReloaded(loaded.written);
    const service = await startCollector({ ...parts, onReloaded, onReplayProgress: () => manager.reportProgress() });
    return await runService(service, { clock, logger, process, manager });
  } finally {
    lock.release();
  }
}
