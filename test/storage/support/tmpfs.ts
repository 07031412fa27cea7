import { spawnSync } from "node:child_process";
import { createTemporaryDirectory } from "./temporary.js";

export interface Tmpfs {
  readonly path: string;
  /**
   * Remounts the file system as read-only or read-write.
   * @throws Error if the kernel does not permit it
   */
  remount(option: "ro" | "rw"): void;
  remove(): void;
}

/**
 * Mounts a small file system that tests can fill up or make read-only. Requires root, and returns undefined if mounting
 * is not permitted.
 */
export function mountTmpfs(sizeBytes: number): Tmpfs | undefined {
  const directory = createTemporaryDirectory();
  const { path } = directory;
  if (!run("mount", "-t", "tmpfs", "-o", `size=${sizeBytes}`, "tmpfs", path)) {
    directory.remove();
    return undefined;
  }
  return {
    path,
    remount(option) {
      if (!run("mount", "-o", `remount,${option}`, path)) throw new Error(`cannot remount ${path} ${option}`);
    },
    remove() {
      run("umount", "-l", path);
      directory.remove();
    },
  };
}

function run(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { stdio: "ignore" }).status === 0;
}
