import { expect, it } from "vitest";
import type { Space } from "../../../sensors/probes/disk/index.js";
import { createPartitionsProbe } from "../../../sensors/probes/partitions/index.js";
import { describeProbe } from "./support.js";

const createSpace = (bfree: number, inodes: Partial<Space> = {}): Space => ({
  bsize: 4_096,
  blocks: 1_000,
  bfree,
  bavail: bfree - 50,
  ...inodes,
});

describeProbe(createPartitionsProbe, (read) => {
  it("measures each writable local file system under its first mount point", async () => {
    const spaces = {
      "/": createSpace(250, { files: 2_000, ffree: 1_500 }),
      // FAT has no inodes.
      "/boot/efi": createSpace(950),
      "/srv/big data": createSpace(50, { files: 1_000, ffree: 10 }),
    };
    expect(await read(["partitions/normal"], spaces)).toEqual([
      {
        part_used_rootfs: 80,
        part_used_boot_efi: 10,
        part_used_srv_big_data: 100,
        inodes_used_rootfs: 25,
        inodes_used_srv_big_data: 99,
        inodes_max_used: 99,
      },
    ]);
  });

  it("omits a file system that returns an error", async () => {
    expect(await read(["partitions/normal"], { "/": createSpace(250) })).toEqual([{ part_used_rootfs: 80 }]);
  });

  it("ignores single files that are mounted in a container", async () => {
    const spaces = { "/": createSpace(250), "/etc/hosts": createSpace(250), "/data": createSpace(550) };
    expect(await read(["partitions/container"], spaces)).toEqual([{ part_used_rootfs: 80, part_used_data: 50 }]);
  });

  it("measures at most sixteen file systems", async () => {
    const spaces = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`/data/${i}`, createSpace(550)]));
    const [values] = await read(["partitions/many"], spaces);
    expect(Object.keys(values ?? {})).toEqual(Array.from({ length: 16 }, (_, i) => `part_used_data_${i}`));
  });

  it("fails on malformed mount lines", async () => {
    expect(await read(["disk/garbled"])).toEqual([null]);
  });
});
