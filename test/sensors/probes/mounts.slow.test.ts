import { expect, it } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { createMountsProbe } from "../../../sensors/probes/mounts/index.js";
import { describeProbe, type Look } from "./support.js";

const ALL = { fs_mounted: 1, fs_missing: "none" };
const without = (fs_missing: string) => ({ fs_mounted: 0, fs_missing });

describeProbe(createMountsProbe, (read) => {
  it.each([
    ["finds everything in /etc/fstab, whatever the mount point is called", "normal", ALL],
    ["names what is not mounted", "missing", without("/scratch, /home")],
    ["names disks that the kernel has made read-only", "read-only", without("/ (read-only), /scratch (read-only)")],
    ["needs no /etc/fstab", "no-table", ALL],
    ["reports nothing if nothing is expected", "all-vanished", {}],
    ["fails on lines that are not mounts", "garbled", null],
    [
      "says how many do not fit",
      "many",
      without(`${[0, 1, 2].map((i) => `/projects/with-a-long-name-0${i}`).join(", ")} and 29 more`),
    ],
  ])("%s", async (_, tree, expected) => {
    expect(await read([`mounts/${tree}`])).toEqual([expected]);
  });

  const there = (ms: number): Look => ["mounts/no-table", ms];
  const gone = (ms: number): Look => ["mounts/all-vanished", ms];
  it.each<[string, readonly Look[], object]>([
    [
      "for a day",
      [there(0), there(HOUR_MS), gone(HOUR_MS + 1), gone(24 * HOUR_MS)],
      without("/gpfs, /mnt/beegfs, /data"),
    ],
    ["no longer", [there(0), there(HOUR_MS), gone(25 * HOUR_MS)], {}],
    ["until they are back", [there(0), there(HOUR_MS), gone(2 * HOUR_MS), there(3 * HOUR_MS)], ALL],
    ["not if they were mounted for minutes", [there(0), there(10 * MINUTE_MS), gone(11 * MINUTE_MS)], {}],
  ])("reports shared file systems that vanish, except those of an automounter, %s", async (_, looks, expected) => {
    expect((await read(looks)).at(-1)).toEqual(expected);
  });
});
