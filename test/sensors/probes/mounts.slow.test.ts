import { expect, it } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { createMountsProbe } from "../../../sensors/probes/mounts/index.js";
import { describeProbe, type ReadStep } from "./support.js";

const ALL = { fs_mounted: 1, fs_missing: "none" };
const createMissingValues = (fs_missing: string) => ({ fs_mounted: 0, fs_missing });

describeProbe(createMountsProbe, (read) => {
  it.each([
    ["finds every /etc/fstab entry regardless of its mount point name", "normal", ALL],
    ["lists file systems that are not mounted", "missing", createMissingValues("/scratch, /home")],
    [
      "lists disks that the kernel has remounted read-only",
      "read-only",
      createMissingValues("/ (read-only), /scratch (read-only)"),
    ],
    ["works without /etc/fstab", "no-table", ALL],
    ["reports no metrics when no mounts are expected", "all-vanished", {}],
    ["fails on malformed mount lines", "garbled", null],
    [
      "truncates a long list and reports the number of omitted names",
      "many",
      createMissingValues(`${[0, 1, 2].map((i) => `/projects/with-a-long-name-0${i}`).join(", ")} and 29 more`),
    ],
  ])("%s", async (_, tree, expected) => {
    expect(await read([`mounts/${tree}`])).toEqual([expected]);
  });

  const mountedAt = (ms: number): ReadStep => ["mounts/no-table", ms];
  const unmountedAt = (ms: number): ReadStep => ["mounts/all-vanished", ms];
  it.each<[string, readonly ReadStep[], object]>([
    [
      "for a day",
      [mountedAt(0), mountedAt(HOUR_MS), unmountedAt(HOUR_MS + 1), unmountedAt(24 * HOUR_MS)],
      createMissingValues("/gpfs, /mnt/beegfs, /data"),
    ],
    ["for no longer than a day", [mountedAt(0), mountedAt(HOUR_MS), unmountedAt(25 * HOUR_MS)], {}],
    [
      "until they are remounted",
      [mountedAt(0), mountedAt(HOUR_MS), unmountedAt(2 * HOUR_MS), mountedAt(3 * HOUR_MS)],
      ALL,
    ],
    [
      "unless they were mounted for only a few minutes",
      [mountedAt(0), mountedAt(10 * MINUTE_MS), unmountedAt(11 * MINUTE_MS)],
      {},
    ],
  ])("reports missing shared file systems (excluding automounts) %s", async (_, steps, expected) => {
    expect((await read(steps)).at(-1)).toEqual(expected);
  });
});
