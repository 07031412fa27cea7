/** The context shared by all parts of a collector: the configuration, state directory, stores, clock and log. */
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { OptionalParts } from "../../core/base/optional-parts.js";
import type { LoadedConfig } from "../../core/config/load.js";
import type { LogFiles } from "../../core/record-log/record-log.js";
import { createNodeLogFiles } from "../../core/record-log/record-log-files.js";
import type { Storage } from "../../storage/open.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import type { ConfigFileTracker } from "../config/config-file-tracker.js";
import type { Configuration } from "../config/configuration.js";
import type { ReloadableConfiguration } from "../config/reload-table.js";
import { StateFile } from "../state/state-file.js";

/** The dependencies required to start a collector. */
export interface CollectorParts {
  /** The configuration at startup. */
  readonly config: Configuration;
  /** The startup configuration with source locations; absent if there is no configuration file. */
  readonly loaded?: LoadedConfig<Configuration>;
  /** Path of the configuration file, which is read at startup and on SIGHUP. */
  readonly file: string;
  /** Tracks changes to the configuration files since they were read. If absent, changes are not tracked. */
  readonly files?: ConfigFileTracker;
  readonly stateDir: string;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Opens the log files in a directory. The default uses the real file system. */
  readonly logFiles?: (directory: string) => LogFiles;
  /** Called with the contents of the configuration files when a reload has accepted them. */
  readonly onReloaded?: (written: unknown) => void;
  /** Called for each frame that is replayed at startup. */
  readonly onReplayProgress?: () => void;
  /** Overrides the configured receivers. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
}

/** The first argument of every function that creates a part of the collector. */
export interface CollectorContext extends Omit<CollectorParts, "logFiles"> {
  /** The settings that are replaced on reload. Read them on each use rather than caching them. */
  readonly live: { config: ReloadableConfiguration };
  readonly stateFile: StateFile;
  /** The parts that the collector can run without. */
  readonly optional: OptionalParts;
  /** Opens the log files in a subdirectory of the state directory. */
  readonly openLogFiles: (subdirectory: string) => LogFiles;
}

/** Creates the collector context and loads the state file. */
export function createContext({ logFiles = createNodeLogFiles, ...parts }: CollectorParts): CollectorContext {
  return {
    ...parts,
    live: { config: parts.config },
    optional: new OptionalParts(parts.clock, parts.logger),
    stateFile: new StateFile(parts.stateDir),
    openLogFiles: (subdirectory) => logFiles(join(parts.stateDir, subdirectory)),
  };
}
