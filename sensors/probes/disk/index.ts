/** Local disk space of this machine. */
import { statfs } from "node:fs/promises";
import { type Clock, withDeadline } from "../../../core/base/clock.js";
import { GrateError, getErrorCode, getErrorMessage } from "../../../core/base/errors.js";
import { gmondSpec, type Probe, type Roots } from "../probe.js";
import { findOwnPath, type MountTables, readMountTables } from "./machine-mounts.js";
import type { Mount } from "./mount-table.js";

/** A GB is 10^9 bytes here, as in gmond. */
// biome-ignore format: a table is read by columns
export const DISK_SPECS = {
  total:   gmondSpec("disk_total",    3, "Total Disk Space",        "Total size of all local file systems"),
  free:    gmondSpec("disk_free",     3, "Disk Space Available",    "Total space available to users on local file systems"),
  maxUsed: gmondSpec("part_max_used", 1, "Maximum Disk Space Used", "Percentage of space used on the fullest local file system"),
};

/**
 * Timeout for statfs. A healthy file system responds within microseconds, and a disk that has to spin up responds
 * within seconds.
 */
const STATFS_TIMEOUT_MS = 2_000;

/**
 * Creates a function that queries one file system and rejects on timeout. The function resolves to undefined if
 * permission is denied, so root-only file systems are always excluded, and to "hidden" if the sandbox hides the file
 * system.
 */
export function createSpaceReader(clock: Clock, querySpace: (path: string) => Promise<Space>) {
  /**
   * Mounts that have not responded yet. Each pending query occupies one of the four threads in Node's pool, so these
   * mounts are not queried again.
   */
  const pendingPaths = new Set<string>();

  return async (mount: Mount, tables: MountTables): Promise<Space | "hidden" | undefined> => {
    const path = findOwnPath(mount, tables);
    if (path === undefined) return "hidden";
    const createTimeoutError = () =>
      new GrateError(`Cannot determine the free space of ${path}: its file system is not responding`);
    if (pendingPaths.has(path)) throw createTimeoutError();
    pendingPaths.add(path);
    const query = querySpace(path).finally(() => pendingPaths.delete(path));
    try {
      return await withDeadline(clock, query, STATFS_TIMEOUT_MS, createTimeoutError);
    } catch (error) {
      if (getErrorCode(error) === "EACCES") return undefined;
      // The sandbox has covered a directory above the mount point, as PrivateTmp= does.
      if (getErrorCode(error) === "ENOENT" && tables.machine !== tables.own) return "hidden";
      if (error instanceof GrateError) throw error;
      throw new GrateError(`Cannot determine the free space of ${path}: ${getErrorMessage(error)}`);
    }
  };
}

/** Creates a probe for the total and free space of the local disks, and the usage of the fullest one. */
export function createDiskProbe(
  roots: Roots,
  clock: Clock,
  querySpace: (path: string) => Promise<Space> = statfs,
): Probe {
  const readSpace = createSpaceReader(clock, querySpace);
  let hidden: readonly string[] = [];
  return {
    name: "disk",
    getWarning: () => (hidden.length === 0 ? undefined : `the service's sandbox hides ${hidden.join(", ")}`),
    async measure() {
      const tables = await readMountTables(roots);
      const unreachable: string[] = [];
      const spaces: [LocalDisk, Space][] = [];
      // The disks are queried one at a time, so that hung disks occupy at most one thread.
      for (const mount of findLocalDisks(tables.machine)) {
        const space = await readSpace(mount, tables);
        if (space === "hidden") unreachable.push(mount.path);
        else if (space !== undefined) spaces.push([mount, space]);
      }
      hidden = unreachable;
      // Without disks there is nothing to report.
      if (spaces.length === 0) return [];
      const { totalGb, freeGb, usedMaxPercent } = sumSpace(mergeByDisk(spaces));
      return [
        { spec: DISK_SPECS.total, value: totalGb },
        { spec: DISK_SPECS.free, value: freeGb },
        { spec: DISK_SPECS.maxUsed, value: usedMaxPercent },
      ];
    },
  };
}

interface LocalDisk extends Mount {
  /** The device or ZFS pool, whose space is shared by all of its file systems. */
  readonly disk: string;
}

/**
 * Local file system types. Querying other types (NFS, Lustre, GPFS, anything in user space) can hang forever, so types
 * that are not listed here are never queried.
 */
const LOCAL_TYPES: ReadonlySet<string> = new Set([
  "bcachefs",
  "btrfs",
  "exfat",
  "ext2",
  "ext3",
  "ext4",
  "f2fs",
  "hfsplus",
  "jfs",
  "nilfs2",
  "ntfs3",
  "reiserfs",
  "udf",
  "ufs",
  "vfat",
  "xfs",
]);

/**
 * File system types that are shared between hosts. User mounts such as sshfs are excluded, because they are transient.
 */
const SHARED_TYPES: ReadonlySet<string> = new Set([
  "afs",
  "beegfs",
  "ceph",
  "cifs",
  "fuse.ceph",
  "fuse.glusterfs",
  "gpfs",
  "lustre",
  "nfs",
  "nfs4",
  "panfs",
  "smb3",
  "wekafs",
]);

/**
 * Returns whether a non-root user created the mount. Such a mount can impersonate any other file system, because the
 * user chooses its device and type.
 */
export const isUserMount = ({ type, options }: Mount) => type.startsWith("fuse") && !options.includes("user_id=0");

/** Returns whether the mount is a network or cluster file system that was not mounted by a user. */
export const isShared = (mount: Mount) => SHARED_TYPES.has(mount.type) && !isUserMount(mount);

/** Additional types that are queried when used as the root file system, as on diskless nodes and in containers. */
const ROOT_TYPES: ReadonlySet<string> = new Set(["aufs", "overlay", "tmpfs"]);

/** Returns the device or pool that holds the file system, or undefined if it is not on a local disk. */
function identifyDisk(mount: Mount): string | undefined {
  const { device, path, type } = mount;
  if (type === "zfs") return device.split("/", 1)[0];
  if (path === "/" && ROOT_TYPES.has(type)) return type;
  return isOnLocalDevice(mount) ? device : undefined;
}

/** Returns whether the mount has a disk file system type and a device under /dev. */
export function isOnLocalDevice({ device, type }: Mount): boolean {
  return device.startsWith("/dev/") && LOCAL_TYPES.has(type);
}

/**
 * Selects the writable local disks. Each device is listed only once, since bind mounts and subvolumes report the same
 * space. Disks mounted below a shared file system are omitted, because resolving their paths would hang if the file
 * server were down.
 */
export function findLocalDisks(mounts: readonly Mount[]): LocalDisk[] {
  const disks = new Map<string, LocalDisk>();
  const shared: string[] = [];
  for (const mount of mounts) {
    if (isShared(mount) && mount.path !== "/") shared.push(`${mount.path}/`);
    if (shared.some((path) => `${mount.path}/`.startsWith(path))) continue;
    const disk = identifyDisk(mount);
    const isWritable = mount.options[0] === "rw";
    if (isWritable && disk !== undefined && !disks.has(mount.device)) disks.set(mount.device, { ...mount, disk });
  }
  return [...disks.values()];
}

/** The result of statfs(2) for one file system. */
export interface Space {
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  /** Free blocks available to non-root users. */
  readonly bavail: number;
  /** Total number of inodes; 0 or absent if there is no limit. */
  readonly files?: number;
  readonly ffree?: number;
}

interface DiskSpace {
  readonly totalGb: number;
  readonly freeGb: number;
  /** The usage of the fullest file system. */
  readonly usedMaxPercent: number;
}

/**
 * Combines file systems that share a disk. In a pool, each file system reports its own used space and the free space of
 * the whole pool. The root file system of a container reports the same space as the underlying disk, which may be
 * mounted as well.
 */
function mergeByDisk(spaces: readonly (readonly [LocalDisk, Space])[]): Space[] {
  const disks = new Map<string, Space>();
  for (const [{ disk, type }, { bsize, blocks, bfree, bavail }] of spaces) {
    const isSameSpace = ([other, space]: readonly [LocalDisk, Space]) =>
      !ROOT_TYPES.has(other.type) && space.bsize === bsize && space.blocks === blocks && space.bfree === bfree;
    if (ROOT_TYPES.has(type) && spaces.some(isSameSpace)) continue;
    const existing = disks.get(disk);
    // Convert the totals to this file system's block size, because block sizes may differ within a pool.
    const scale = existing === undefined ? 0 : existing.bsize / bsize;
    const used = blocks - bfree + (existing === undefined ? 0 : (existing.blocks - existing.bfree) * scale);
    const free = Math.max(bfree, (existing?.bfree ?? 0) * scale);
    disks.set(disk, {
      bsize,
      blocks: used + free,
      bfree: free,
      bavail: Math.max(bavail, (existing?.bavail ?? 0) * scale),
    });
  }
  return [...disks.values()];
}

/** Sums the space as gmond does: a GB is 10^9 bytes, and space reserved for root counts as used. */
export function sumSpace(spaces: readonly Space[]): DiskSpace {
  let totalBytes = 0;
  let freeBytes = 0;
  let usedMaxPercent = 0;
  for (const { bsize, blocks, bavail } of spaces) {
    if (blocks === 0) continue;
    totalBytes += blocks * bsize;
    freeBytes += bavail * bsize;
    usedMaxPercent = Math.max(usedMaxPercent, (100 * (blocks - bavail)) / blocks);
  }
  return { totalGb: totalBytes / 1e9, freeGb: freeBytes / 1e9, usedMaxPercent };
}
