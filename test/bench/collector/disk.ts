/**
 * Creates a separate disk for each program. Each disk is a file system in a sparse file on a loop device. The device's
 * counters show what reached the block layer, including journal and metadata writes.
 */
import { mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runProcess } from "../../support/rig/process.js";

export interface BenchDisk {
  readonly path: string;
  /**
   * Returns the number of bytes written and write requests issued since the disk was created. Flushes pending writes
   * first.
   */
  written(): Promise<{ bytes: number; requests: number } | undefined>;
  remove(): Promise<void>;
}

const SECTOR_BYTES = 512;

/**
 * Creates and mounts a disk. Falls back to a plain directory without counters if there are no loop devices.
 * @param sizeBytes size of the file system; space is allocated only as it fills up
 */
export async function makeDisk(folder: string, name: string, sizeBytes: number): Promise<BenchDisk> {
  const path = join(folder, name);
  const image = join(folder, `${name}.ext4`);
  mkdirSync(path);
  const plain = { path, written: async () => undefined, remove: async () => rmSync(path, { recursive: true }) };
  writeFileSync(image, "");
  truncateSync(image, sizeBytes);
  // Allocate enough inodes for gmetad's smallest files, and initialize the tables now rather than during the
  // measurement.
  const isFormatted = await run(
    "mkfs.ext4",
    "-q",
    "-F",
    "-i",
    "8192",
    "-E",
    "lazy_itable_init=0,lazy_journal_init=0",
    image,
  );
  if (!isFormatted || !(await run("mount", "-o", "loop,noatime", image, path))) {
    rmSync(image);
    return plain;
  }
  const device = statSync(path).dev;
  const counters = `/sys/dev/block/${device >> 8}:${device & 255}/stat`;
  return {
    path,
    async written() {
      await run("sync", "-f", path);
      const fields = readFileSync(counters, "utf8").trim().split(/\s+/).map(Number);
      return { bytes: (fields[6] ?? 0) * SECTOR_BYTES, requests: fields[4] ?? 0 };
    },
    async remove() {
      if (!(await run("umount", path))) await run("umount", "-l", path);
      rmSync(image, { force: true });
    },
  };
}

async function run(program: string, ...args: string[]): Promise<boolean> {
  return (await runProcess(program, args)).code === 0;
}
