/**
 * Reads the machine's mount table from inside a sandbox. A service with ProtectSystem= has its own table, in which
 * healthy disks are read-only, some are covered, and the service's directories appear as additional mounts.
 */
import { join } from "node:path";
import { type Roots, readOptional, readProc, splitWords } from "../probe.js";
import { type Mount, parseMount, parseMounts } from "./mount-table.js";

/** The mounts of the machine, and those of this process. They are the same outside a sandbox. */
export interface MountTables {
  readonly machine: readonly Mount[];
  readonly own: readonly Mount[];
}

/**
 * Reads both mount tables.
 * @throws GrateError or SyntaxError if this process's own table is unusable
 */
export async function readMountTables(roots: Roots): Promise<MountTables> {
  const own = parseMounts(await readProc(roots, "mounts"));
  const details = parseMountInfo((await readOptional(join(roots.procfs, "self/mountinfo"))) ?? "");
  if (!details.some(isSandboxRoot)) return { machine: own, own };
  // Any user can read the table of process 1, unless /proc is mounted with hidepid.
  const init = await readOptional(join(roots.procfs, "1/mounts"));
  return { machine: init ? parseMounts(init) : restoreWritable(own, details), own };
}

/** Returns a path at which this process can query the mount's file system, or undefined if the sandbox hides it. */
export function findOwnPath({ device, path }: Mount, { machine, own }: MountTables): string | undefined {
  if (machine === own) return path;
  const isOnTop = (mount: Mount) => own.findLast((other) => other.path === mount.path)?.device === device;
  const candidates = own.filter((mount) => mount.device === device && isOnTop(mount));
  return (candidates.find((mount) => mount.path === path) ?? candidates[0])?.path;
}

/** A line of /proc/self/mountinfo. Its options are those of the file system, which a sandbox does not change. */
interface MountInfo extends Mount {
  readonly isReadOnlyHere: boolean;
  /** Whether the mount is a copy that follows a mount in another table. */
  readonly isCopy: boolean;
}

/** Parses lines such as "36 35 98:0 / /mnt ro,noatime master:1 - ext4 /dev/sda1 rw", skipping malformed ones. */
function parseMountInfo(text: string): MountInfo[] {
  return text.split("\n").flatMap((line) => {
    const [ofMount = "", ofFileSystem = ""] = line.split(" - ");
    const [path, flags = "", ...tags] = splitWords(ofMount).slice(4);
    const [type, device, options] = splitWords(ofFileSystem);
    const mount = options === undefined ? undefined : parseMount(`${device} ${path} ${type} ${options}`);
    const isCopy = tags.some((tag) => tag.startsWith("master:"));
    return mount === undefined ? [] : [{ ...mount, isReadOnlyHere: flags.startsWith("ro"), isCopy }];
  });
}

function isSandboxRoot({ path, isReadOnlyHere, isCopy }: MountInfo): boolean {
  return path === "/" && (isReadOnlyHere || isCopy);
}

/** Marks mounts as writable if their file system is. A disk error or a remount makes the file system itself read-only. */
function restoreWritable(mounts: readonly Mount[], details: readonly MountInfo[]): Mount[] {
  const writable = new Set(details.filter(({ options }) => options[0] === "rw").map(({ device }) => device));
  return mounts.map((mount) =>
    writable.has(mount.device) ? { ...mount, options: ["rw", ...mount.options.slice(1)] } : mount,
  );
}
