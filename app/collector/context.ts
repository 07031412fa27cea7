/** What all parts of a collector share: the configuration, the state directory, the stores, the clock and the log. */
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import type { LogFiles } from "../../core/record-log/record-log.js";
import { nodeLogFiles } from "../../core/record-log/record-log-files.js";
import type { Storage } from "../../storage/open.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import type { Configuration } from "../config/configuration.js";
import type { FilesAsRead } from "../config/files-as-read.js";
import type { ReloadableConfiguration } from "../config/reload-table.js";
import type { PlacedConfiguration } from "../config/written-names.js";
import { StateFile } from "../state/state-file.js";

/** What a collector needs to start. */
export interface CollectorParts {
  /** The configuration at the start. */
  readonly config: Configuration;
  /** The same configuration with line numbers; absent if there is no file. */
  readonly loaded?: PlacedConfiguration;
  /** Path of the configuration, which is read at the start and on SIGHUP. */
  readonly file: string;
  /** The files as they were read; absent where they never change. */
  readonly files?: FilesAsRead;
  readonly stateDir: string;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Opens the log files in a directory; by default, those of the file system. */
  readonly logFiles?: (directory: string) => LogFiles;
  /** Replaces the receivers in the configuration. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
}

/** The first argument of every function that creates a part of the collector. */
export interface CollectorContext extends Omit<CollectorParts, "logFiles"> {
  /** The settings that a reload replaces. Read them on each use. */
  readonly live: { config: ReloadableConfiguration };
  readonly stateFile: StateFile;
  /** Opens the log files in a subdirectory of the state directory. */
  readonly openLogFiles: (subdirectory: string) => LogFiles;
}

/** Creates the context, and reads the state file. */
export function createContext({ logFiles = nodeLogFiles, ...parts }: CollectorParts): CollectorContext {
  return {
    ...parts,
    live: { config: parts.config },
    stateFile: new StateFile(parts.stateDir),
    openLogFiles: (subdirectory) => logFiles(join(parts.stateDir, subdirectory)),
  };
}
