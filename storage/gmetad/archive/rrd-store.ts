import { realpathSync, statfsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { getErrorMessage } from "../../../core/base/errors.js";
import { StorageError } from "../../errors.js";
import type { Store, StoreContext } from "../../store.js";
import { findRunningDaemons } from "../takeover/running-writers.js";
import { parseArchives } from "./archives.js";
import { createReadableDirectory } from "./create-directory.js";
import { parseDaemonAddress } from "./daemon/daemon-address.js";
import { DaemonFiles } from "./daemon/daemon-files.js";
import { RrdArchive } from "./rrd-archive.js";
import { WriterLock } from "./writer-lock.js";

/**
 * Minimum fraction of the file system to keep free for existing files and other programs. No new files are created
 * below this threshold.
 */
const FREE_FRACTION_MIN = 0.1;

/**
 * Opens the store of RRD files in gmetad's layout. In write mode, the directory is created if needed.
 * @throws StorageError
 */
export function openRrdStore({ stateDir, config, clock, log, isReader = false }: StoreContext): Store {
  if (config.rrd === undefined) throw new Error("BUG: the configuration has no storage.rrd");
  const { dir, every, step, rras, rrdcached, "case-sensitive-hosts": isCaseSensitive } = config.rrd;
  const mode = isReader ? "read" : config.rrd.mode;
  const { "size-limit": sizeLimitBytes = Number.POSITIVE_INFINITY } = config.rrd;
  const daemonAddress = rrdcached === undefined ? undefined : parseDaemonAddress(rrdcached);
  const directory = resolve(stateDir, dir);
  try {
    if (mode === "write") createReadableDirectory(directory);
    if (!statSync(directory).isDirectory()) throw new Error("not a directory");
  } catch (error) {
    throw new StorageError("storage-io", `cannot open the RRD files in ${directory}: ${getErrorMessage(error)}`);
  }
  const stepS = step / 1_000;
  const lock = new WriterLock(directory, stateDir);
  const findWriters = () => [
    ...findRunningDaemons(resolveDirectory(directory)),
    ...(mode === "write" ? lock.acquireOrFindHolder() : []),
  ];
  const archive = new RrdArchive({
    directory,
    mode,
    isOurs: config.rrd.mode === "write",
    stepS,
    getArchives: (fileStepS) => parseArchives(rras, fileStepS),
    lowerCaseHosts: !isCaseSensitive,
    // With an explicit write interval, update every file on every spill, even if it is only one step behind.
    carrySteps: every === undefined ? undefined : 1,
    clock,
    log,
    checkSpace(totalBytes) {
      if (totalBytes >= sizeLimitBytes)
        return `the RRD files have reached storage.rrd.size-limit, ${sizeLimitBytes} bytes`;
      const { bavail, blocks } = statfsSync(directory);
      return bavail < blocks * FREE_FRACTION_MIN
        ? "new RRD files are not being created: less than 10% of the file system is free"
        : "";
    },
    onClosed: () => lock.release(),
    random: (limit) => Math.floor(Math.random() * limit),
    ...(daemonAddress === undefined
      ? { writers: findWriters }
      : {
          daemon: new DaemonFiles(daemonAddress, clock, log),
          // rrdcached serializes updates from all clients, but drops one client's updates if two clients write to the
          // same file.
          writers: () => findWriters().filter(({ program }) => program !== "rrdcached"),
        }),
  });
  // In read mode, gmetad may stop writing at any time.
  const hasBackgroundWork = daemonAddress !== undefined || mode === "read";
  return { archive, hasBackgroundWork, health: () => archive.health() };
}

/** Resolves symbolic links, unless the directory has been removed. */
function resolveDirectory(directory: string): string {
  try {
    return realpathSync(directory);
  } catch {
    return directory;
  }
}
