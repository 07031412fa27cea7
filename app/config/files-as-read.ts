/** Remembers the state of configuration files when they were read, to detect later changes. */
import { statSync } from "node:fs";
import { codeOf } from "../../core/base/errors.js";
import { type ConfigFiles, nodeConfigFiles } from "../../core/config/config-files.js";

/** Names of configuration files in directories, where editors may leave other files. */
const CONFIG_NAME = /^[^.].*\.(?:ya?ml|rules?)$/;

export class FilesAsRead implements ConfigFiles {
  /**
   * By path: its state when it was read, and a function that determines it again. The loader's FILES_MAX limits their number.
   */
  readonly #known = new Map<string, { readonly state: string; readonly look: (path: string) => string }>();

  read(path: string, bytesMax: number): Uint8Array {
    this.#note(path, fileState);
    return nodeConfigFiles.read(path, bytesMax);
  }

  list(directory: string): readonly string[] {
    this.#note(directory, directoryState);
    return nodeConfigFiles.list(directory);
  }

  /** @returns the first path that has changed, undefined if none has */
  changed(): string | undefined {
    return [...this.#known].find(([path, { state, look }]) => look(path) !== state)?.[0];
  }

  /** Called before reading, so that a write in the meantime counts as a change. */
  #note(path: string, look: (path: string) => string): void {
    this.#known.set(path, { state: look(path), look });
  }
}

function fileState(path: string): string {
  try {
    const stat = statSync(path);
    // A pipe has no state to compare.
    return stat.isFile() ? `${stat.mtimeMs} ${stat.size}` : "";
  } catch (error) {
    return codeOf(error);
  }
}

function directoryState(path: string): string {
  try {
    return nodeConfigFiles
      .list(path)
      .filter((name) => CONFIG_NAME.test(name))
      .sort()
      .join("/");
  } catch (error) {
    return codeOf(error);
  }
}
