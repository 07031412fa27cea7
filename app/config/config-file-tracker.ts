import { statSync } from "node:fs";
import { getErrorCode } from "../../core/base/errors.js";
import { type ConfigFiles, nodeConfigFiles } from "../../core/config/config-files.js";

/** Pattern for configuration file names. It excludes the temporary and backup files that editors create. */
const CONFIG_FILE_PATTERN = /^[^.].*\.(?:ya?ml|rules?)$/;

/** Reads configuration files and remembers their state at that time, so that later changes can be detected. */
export class ConfigFileTracker implements ConfigFiles {
  /**
   * Tracked paths. Each entry has the state when the path was read and a function that returns the current state. The
   * loader's FILES_MAX limits the number of entries.
   */
  readonly #tracked = new Map<string, { readonly state: string; readonly getState: (path: string) => string }>();

  read(path: string, bytesMax: number): Uint8Array {
    this.#track(path, getFileState);
    return nodeConfigFiles.read(path, bytesMax);
  }

  list(directory: string): readonly string[] {
    this.#track(directory, getDirectoryState);
    return nodeConfigFiles.list(directory);
  }

  /** Returns the first path that has changed since it was read, or undefined if nothing has changed. */
  findChanged(): string | undefined {
    return [...this.#tracked].find(([path, { state, getState }]) => getState(path) !== state)?.[0];
  }

  /**
   * Records the state of a path. Call this before reading the path, so that a concurrent write is detected as a change.
   */
  #track(path: string, getState: (path: string) => string): void {
    this.#tracked.set(path, { state: getState(path), getState });
  }
}

function getFileState(path: string): string {
  try {
    const stat = statSync(path);
    // Changes cannot be detected for non-regular files such as pipes.
    return stat.isFile() ? `${stat.mtimeMs} ${stat.size}` : "";
  } catch (error) {
    return getErrorCode(error);
  }
}

function getDirectoryState(path: string): string {
  try {
    return nodeConfigFiles
      .list(path)
      .filter((name) => CONFIG_FILE_PATTERN.test(name))
      .sort()
      .join("/");
  } catch (error) {
    return getErrorCode(error);
  }
}
