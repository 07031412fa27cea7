/**
 * Rejects directories on network file systems at startup. SQLite's write-ahead log requires memory shared by all
 * processes that use the file. Separate machines cannot share memory, so the file would be corrupted. On Linux,
 * statfs(2) reports the file system type as a number. FUSE can hide any file system, so the mount table is checked as
 * well.
 */
import { existsSync, readFileSync, realpathSync, statfsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { StorageError } from "../errors.js";

/** The f_type values of network and shared-disk file systems, from Linux's magic.h and the vendors' sources. */
const NETWORK_TYPES: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xff534d42, "CIFS"],
  [0xfe534d42, "SMB2"],
  [0x0102_1997, "9p"],
  [0x5346_414f, "AFS"],
  [0x6b41_4653, "AFS"],
  [0x7375_7245, "Coda"],
  [0x0bd0_0bd0, "Lustre"],
  [0x4750_4653, "GPFS"],
  [0x1983_0326, "BeeGFS"],
  [0x00c3_6400, "Ceph"],
  [0x2003_0528, "OrangeFS"],
  [0x7461_636f, "OCFS2"],
  [0x0116_1970, "GFS2"],
]);

const FUSE_TYPE = 0x6573_5546;

/** Matches the mount table types of remote FUSE file systems. */
const NETWORK_FUSE_PATTERN =
  /^fuse\.(?:sshfs|glusterfs|ceph|ceph-fuse|s3fs|goofys|gcsfuse|rclone|juicefs|seaweedfs|weed|mfs|moosefs|lizardfs|beegfs|davfs|davfs2|curlftpfs|smbnetfs|cvmfs2|dfuse|hdfs|fuse_dfs|blobfuse2?|objectivefs|quobyte|nfs)$/;

export interface FileSystemProbe {
  /** Returns the f_type of the file system that contains the path. */
  getType(path: string): number;
  /** Returns the contents of /proc/self/mountinfo, or "" if it does not exist. */
  readMountTable(): string;
}

export const nodeProbe: FileSystemProbe = Object.freeze({
  getType: (path: string) => statfsSync(path).type,
  readMountTable() {
    try {
      return readFileSync("/proc/self/mountinfo", "utf8");
    } catch {
      return "";
    }
  },
});

/**
 * Checks that a directory is not on a network file system.
 * @param directory a path that need not exist yet
 * @throws StorageError "storage-network-file-system"
 */
export function rejectNetworkFileSystem(directory: string, probe: FileSystemProbe = nodeProbe): void {
  const path = findExistingAncestor(resolve(directory));
  // Some kernels return the 32 bits as a signed number.
  const type = probe.getType(path) >>> 0;
  const name =
    type === FUSE_TYPE ? matchNetworkFuse(findMountType(path, probe.readMountTable())) : NETWORK_TYPES.get(type);
  if (name === undefined) return;
  throw new StorageError(
    "storage-network-file-system",
    `${directory} is on a network file system (${name}), where SQLite's write-ahead log does not work ` +
      "and the history would be damaged; choose a directory on a local disk with --state DIR",
  );
}

function matchNetworkFuse(type: string | undefined): string | undefined {
  return type !== undefined && NETWORK_FUSE_PATTERN.test(type) ? type : undefined;
}

/** Returns the path itself or, if it does not exist, its nearest existing ancestor, with symlinks resolved. */
function findExistingAncestor(path: string): string {
  let ancestor = path;
  while (!existsSync(ancestor) && ancestor !== dirname(ancestor)) ancestor = dirname(ancestor);
  return realpathSync(ancestor);
}

/**
 * Returns the type of the mount that contains a path. If several mounts have the same mount point, the last one wins.
 * @param table lines of the form "36 35 98:0 /root /mount/point options optional... - type source options"
 */
export function findMountType(path: string, table: string): string | undefined {
  let found: { point: string; type: string } | undefined;
  for (const line of table.split("\n")) {
    const [mountFields = "", typeFields = ""] = line.split(" - ");
    const mountPoint = unescapeOctal(mountFields.split(" ")[4] ?? "");
    const type = typeFields.split(" ")[0] ?? "";
    if (mountPoint === "" || type === "") continue;
    const containsPath =
      path === mountPoint || path.startsWith(mountPoint.endsWith("/") ? mountPoint : `${mountPoint}/`);
    if (containsPath && mountPoint.length >= (found?.point.length ?? 0)) found = { point: mountPoint, type };
  }
  return found?.type;
}

/** Decodes octal escapes in a mount point, such as \040 for a space. */
function unescapeOctal(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
}
