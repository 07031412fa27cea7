/** Whether all expected file systems are mounted. */

import { join } from "node:path";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { isOfUser, isOnLocalDevice, isShared, type Mount, parseMount, parseMounts } from "../disk/index.js";
import { type MetricSpec, type ProbeFactory, readOptional, readProc } from "../probe.js";

const common = { units: "", slope: "both", tmaxS: 180, decimals: 0, group: "disk" } as const;

// biome-ignore format: a table is read by columns
export const MOUNT_SPECS = {
  mounted: { ...common, name: "fs_mounted", type: "uint8",  title: "File Systems Mounted", description: "1 if all file systems that should be mounted are, else 0" },
  missing: { ...common, name: "fs_missing", type: "string", title: "Missing File Systems", description: "File systems that should be mounted but are not, or are read-only" },
} satisfies Record<string, MetricSpec>;

export const createMountsProbe: ProbeFactory = (roots) => {
  const shared = new SharedMounts();
  return {
    name: "mounts",
    async measure({ monotonicMs }) {
      const mounts = parseMounts(await readProc(roots, "mounts")).filter((mount) => !isOfUser(mount));
      // Relative to /proc: if the host's files are at /host, this is /host/etc/fstab.
      const expected = parseFstab((await readOptional(join(roots.procfs, "../etc/fstab"))) ?? "");
      const vanished = shared.update(mounts, monotonicMs);
      if (expected.length + shared.count === 0) return [];
      const missing = new Set([...expected.flatMap((mount) => faultOf(mount, mounts) ?? []), ...vanished]);
      return [
        { spec: MOUNT_SPECS.mounted, value: missing.size === 0 ? 1 : 0 },
        { spec: MOUNT_SPECS.missing, value: listed([...missing]) },
      ];
    },
  };
};

const EXPECTED_MAX = 32;

/** @param text /etc/fstab @returns what is to be mounted at boot */
function parseFstab(text: string): Mount[] {
  const mounts = text.split("\n").flatMap((line) => parseMount(line) ?? []);
  return mounts
    .filter(
      ({ device, path, options }) => !device.startsWith("#") && path.startsWith("/") && !options.includes("noauto"),
    )
    .map((mount) => ({ ...mount, path: mount.path.replace(/(?<=.)\/$/, "") }))
    .slice(0, EXPECTED_MAX);
}

/** @returns the entry for the list of missing file systems; undefined if nothing is wrong */
function faultOf({ device, path, options }: Mount, mounts: readonly Mount[]): string | undefined {
  // A mount point may be a symbolic link; servers' names, unlike UUIDs, are the same in both tables.
  const isIt = (mount: Mount) => mount.path === path || (device.includes(":") && mount.device === device);
  const found = mounts.findLast(isIt);
  if (found === undefined) return path;
  // After an error on the disk, the kernel permits only reading.
  const isReadOnly = found.options.some((option) => option === "ro" || option === "emergency_ro");
  return isReadOnly && isOnLocalDevice(found) && !options.includes("ro") ? `${path} (read-only)` : undefined;
}

/** @returns mount points, without those that are mounted on access and unmounted when idle */
function findShared(mounts: readonly Mount[]): string[] {
  const paths: string[] = [];
  /** Below an automounter's folder, and below another shared file system, mounts come and go. */
  const parents: string[] = [];
  for (const mount of mounts) {
    const { path, type } = mount;
    const isFound = isShared(mount);
    const comesAndGoes = parents.some((parent) => path === parent || path.startsWith(`${parent}/`));
    if (isFound && !comesAndGoes) paths.push(path);
    if ((isFound || type === "autofs") && path !== "/") parents.push(path);
  }
  return paths;
}

const SHARED_MAX = 16;
/** Mounts that lasted less time were probably made by hand. */
const SETTLED_MS = HOUR_MS;
/** File systems that have been missing for longer were probably unmounted on purpose. */
const MISSED_MS = 24 * HOUR_MS;

/** The shared file systems that have been mounted since the start. */
class SharedMounts {
  readonly #seen = new Map<string, { readonly sinceMs: number; lastMs: number }>();

  get count(): number {
    return this.#seen.size;
  }

  /** @returns mount points of those that have vanished */
  update(mounts: readonly Mount[], nowMs: number): string[] {
    for (const path of findShared(mounts)) {
      const seen = this.#seen.get(path);
      if (seen !== undefined) seen.lastMs = nowMs;
      else if (this.#seen.size < SHARED_MAX) this.#seen.set(path, { sinceMs: nowMs, lastMs: nowMs });
    }
    for (const [path, { sinceMs, lastMs }] of this.#seen) {
      const isMissed = lastMs - sinceMs >= SETTLED_MS && nowMs - lastMs < MISSED_MS;
      if (lastMs !== nowMs && !isMissed) this.#seen.delete(path);
    }
    return [...this.#seen].flatMap(([path, { lastMs }]) => (lastMs === nowMs ? [] : [path]));
  }
}

/** Ganglia has room for 800 bytes, and some characters take six in XML. */
const LIST_CHARS_MAX = 120;

/** @returns "none", or "/home, /scratch and 3 more" */
function listed(names: readonly string[]): string {
  let text = "";
  for (const [i, name] of names.entries()) {
    const longer = text === "" ? name : `${text}, ${name}`;
    if (longer.length > LIST_CHARS_MAX) return `${text} and ${names.length - i} more`.trim();
    text = longer;
  }
  return text || "none";
}
