/** Checks whether all expected file systems are mounted. */

import { join } from "node:path";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { isOnLocalDevice, isShared, isUserMount } from "../disk/index.js";
import { readMountTables } from "../disk/machine-mounts.js";
import { type Mount, parseMount } from "../disk/mount-table.js";
import { type MetricSpec, type ProbeFactory, readOptional } from "../probe.js";

const common = { units: "", slope: "both", tmaxS: 180, decimals: 0, group: "disk" } as const;

// biome-ignore format: a table is read by columns
export const MOUNT_SPECS = {
  mounted: { ...common, name: "fs_mounted", type: "uint8",  title: "File Systems Mounted", description: "1 if all expected file systems are mounted; 0 otherwise" },
  missing: { ...common, name: "fs_missing", type: "string", title: "Missing File Systems", description: "Expected file systems that are not mounted or have become read-only" },
} satisfies Record<string, MetricSpec>;

/**
 * Creates a probe that reports missing file systems: those in /etc/fstab that are unmounted or unexpectedly read-only,
 * and shared ones that have vanished.
 */
export const createMountsProbe: ProbeFactory = (roots) => {
  const shared = new SharedMounts();
  return {
    name: "mounts",
    async measure({ monotonicMs }) {
      const mounts = (await readMountTables(roots)).machine.filter((mount) => !isUserMount(mount));
      // The path is relative to /proc: if the host's files are at /host, this is /host/etc/fstab.
      const expected = parseFstab((await readOptional(join(roots.procfs, "../etc/fstab"))) ?? "");
      const vanished = shared.update(mounts, monotonicMs);
      if (expected.length + shared.count === 0) return [];
      const missing = new Set([...expected.flatMap((mount) => checkMount(mount, mounts) ?? []), ...vanished]);
      return [
        { spec: MOUNT_SPECS.mounted, value: missing.size === 0 ? 1 : 0 },
        { spec: MOUNT_SPECS.missing, value: formatList([...missing]) },
      ];
    },
  };
};

const EXPECTED_MAX = 32;

/** Parses /etc/fstab and returns the file systems that should be mounted at boot. */
function parseFstab(text: string): Mount[] {
  const mounts = text.split("\n").flatMap((line) => parseMount(line) ?? []);
  return mounts
    .filter(
      ({ device, path, options }) => !device.startsWith("#") && path.startsWith("/") && !options.includes("noauto"),
    )
    .map((mount) => ({ ...mount, path: mount.path.replace(/(?<=.)\/$/, "") }))
    .slice(0, EXPECTED_MAX);
}

/**
 * Checks an expected mount. Returns its entry for the list of missing file systems, or undefined if nothing is wrong.
 */
function checkMount({ device, path, options }: Mount, mounts: readonly Mount[]): string | undefined {
  // A mount point may be a symbolic link, so also compare server names, which (unlike UUIDs) are the same in both
  // tables.
  const isSameMount = (mount: Mount) => mount.path === path || (device.includes(":") && mount.device === device);
  const found = mounts.findLast(isSameMount);
  if (found === undefined) return path;
  // After a disk error, the kernel remounts the file system read-only.
  const isReadOnly = found.options.some((option) => option === "ro" || option === "emergency_ro");
  return isReadOnly && isOnLocalDevice(found) && !options.includes("ro") ? `${path} (read-only)` : undefined;
}

/** Returns the mount points of shared file systems, except those that are mounted on access and unmounted when idle. */
function findShared(mounts: readonly Mount[]): string[] {
  const paths: string[] = [];
  /** Paths that contain transient mounts: automounter directories and other shared file systems. */
  const parents: string[] = [];
  for (const mount of mounts) {
    const { path, type } = mount;
    const isSharedMount = isShared(mount);
    const isTransient = parents.some((parent) => path === parent || path.startsWith(`${parent}/`));
    if (isSharedMount && !isTransient) paths.push(path);
    if ((isSharedMount || type === "autofs") && path !== "/") parents.push(path);
  }
  return paths;
}

const SHARED_MAX = 16;
/**
 * How long a file system must stay mounted before its disappearance is reported. Shorter-lived mounts were probably
 * manual.
 */
const SETTLED_MS = HOUR_MS;
/** How long a vanished file system is reported as missing. After that, it was probably unmounted on purpose. */
const MISSING_MS_MAX = 24 * HOUR_MS;

/** Tracks the shared file systems that have been seen since the sensor started. */
class SharedMounts {
  readonly #seen = new Map<string, { readonly sinceMs: number; lastMs: number }>();

  get count(): number {
    return this.#seen.size;
  }

  /** Records the current mounts and returns the mount points of those that have vanished. */
  update(mounts: readonly Mount[], nowMs: number): string[] {
    for (const path of findShared(mounts)) {
      const seen = this.#seen.get(path);
      if (seen !== undefined) seen.lastMs = nowMs;
      else if (this.#seen.size < SHARED_MAX) this.#seen.set(path, { sinceMs: nowMs, lastMs: nowMs });
    }
    for (const [path, { sinceMs, lastMs }] of this.#seen) {
      const isStillExpected = lastMs - sinceMs >= SETTLED_MS && nowMs - lastMs < MISSING_MS_MAX;
      if (lastMs !== nowMs && !isStillExpected) this.#seen.delete(path);
    }
    return [...this.#seen].flatMap(([path, { lastMs }]) => (lastMs === nowMs ? [] : [path]));
  }
}

/** Maximum length of the list. Ganglia allows 800 bytes, and some characters take six bytes in XML. */
const LIST_CHARS_MAX = 120;

/** Formats the names as a list of limited length, such as "/home, /scratch and 3 more", or as "none". */
function formatList(names: readonly string[]): string {
  let text = "";
  for (const [i, name] of names.entries()) {
    const longer = text === "" ? name : `${text}, ${name}`;
    if (longer.length > LIST_CHARS_MAX) return `${text} and ${names.length - i} more`.trim();
    text = longer;
  }
  return text || "none";
}
