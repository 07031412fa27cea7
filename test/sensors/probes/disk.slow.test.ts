import { describe, expect, it, vi } from "vitest";
import { createDiskProbe, type Space, sumSpace } from "../../../sensors/probes/disk/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { describeProbe, FORBIDDEN, instant, rootsOf, valuesOf } from "./support.js";

const GB = 10 ** 9;

/** A file system of the given size in GB, with blocks of 1000 bytes. */
const space = (totalGb: number, freeGb: number): Space => ({
  bsize: 1_000,
  blocks: (totalGb * GB) / 1_000,
  bfree: (freeGb * GB) / 1_000,
  bavail: (freeGb * GB) / 1_000,
});

function probeOf(tree: string, answers: Record<string, () => Promise<Space>>) {
  const asked: string[] = [];
  const clock = new VirtualClock();
  const probe = createDiskProbe(rootsOf(tree), clock, (path) => {
    asked.push(path);
    return answers[path]?.() ?? Promise.reject(new Error(`${path} should not have been asked`));
  });
  return { probe, asked, clock };
}

describeProbe(createDiskProbe, (read) => {
  it("queries each local disk once, and nothing else", async () => {
    const spaces = { "/": space(100, 25), "/srv/big data": space(900, 875), "/tank": space(0, 0) };
    expect(await read(["disk/normal"], spaces)).toEqual([{ disk_total: 1000, disk_free: 900, part_max_used: 75 }]);
  });

  it("counts the file systems of a ZFS pool as one disk", async () => {
    // Each reports its own data and the free space of the whole pool: 10 and 70 GB of data, and 20 GB free.
    const home = { bsize: 4_000, blocks: 22_500_000, bfree: 5_000_000, bavail: 5_000_000 };
    const spaces = { "/": space(30, 20), "/home": home, "/tank": space(100, 50) };
    expect(await read(["disk/zfs"], spaces)).toEqual([{ disk_total: 200, disk_free: 70, part_max_used: 80 }]);
  });

  it.each([
    ["counts", 90, 60, { disk_total: 190, disk_free: 110, part_max_used: 50 }],
    ["does not count again, as in a container,", 100, 50, { disk_total: 100, disk_free: 50, part_max_used: 50 }],
  ])("an overlay as root %s beside a disk that is mounted elsewhere", async (_, totalGb, freeGb, values) => {
    const spaces = { "/": space(totalGb, freeGb), "/etc/hosts": space(100, 50) };
    expect(await read(["disk/container"], spaces)).toEqual([values]);
  });

  it("leaves out what only root may see", async () => {
    const spaces = { "/": space(100, 25), "/srv/big data": FORBIDDEN, "/tank": space(0, 0) };
    expect(await read(["disk/normal"], spaces)).toEqual([{ disk_total: 100, disk_free: 25, part_max_used: 75 }]);
  });

  it("reports nothing if there is no local disk", async () => {
    expect(await read(["disk/diskless"])).toEqual([{}]);
  });

  it("fails on lines that are not mounts", async () => {
    expect(await read(["disk/garbled"])).toEqual([null]);
  });

  it("fails if one disk gives an error", async () => {
    expect(await read(["disk/normal"], { "/": space(100, 25), "/tank": space(0, 0) })).toEqual([null]);
  });
});

describe("disk probe", () => {
  it("reports what it cannot parse", async () => {
    await expect(probeOf("disk/garbled", {}).probe.measure(instant(0))).rejects.toThrow("Cannot parse /proc/mounts");
  });

  it("names the mount that gives an error", async () => {
    const { probe } = probeOf("disk/normal", { "/": () => Promise.reject(new Error("EIO: i/o error")) });
    await expect(probe.measure(instant(0))).rejects.toThrow("Cannot determine the free space of /: EIO: i/o error");
  });

  it("gives up on a disk that hangs, and queries it again only after it has answered", async () => {
    let answer: (space: Space) => void = () => {};
    const slow = new Promise<Space>((resolve) => {
      answer = resolve;
    });
    const { probe, asked, clock } = probeOf("disk/normal", {
      "/": () => slow,
      "/srv/big data": async () => space(900, 900),
      "/tank": async () => space(0, 0),
    });
    const first = expect(probe.measure(instant(0))).rejects.toThrow("free space of /: its file system does not answer");
    await vi.waitFor(() => expect(asked).toEqual(["/"]));
    await clock.advance(2_000);
    await first;
    await expect(probe.measure(instant(15_000))).rejects.toThrow("does not answer");
    expect(asked).toEqual(["/"]);
    answer(space(100, 50));
    await clock.advance(1);
    expect(valuesOf(await probe.measure(instant(30_000)))).toEqual({
      disk_total: 1000,
      disk_free: 950,
      part_max_used: 50,
    });
    expect(clock.pendingTimers).toBe(0);
  });

  it("reads this machine", async () => {
    const probe = createDiskProbe({ procfs: "/proc", sysfs: "/sys" }, new VirtualClock());
    for (const { value } of await probe.measure(instant(0))) expect(value).toBeGreaterThanOrEqual(0);
  });
});

describe("sumSpace", () => {
  it("skips a file system without blocks", () => {
    expect(sumSpace([{ bsize: 4096, blocks: 0, bfree: 0, bavail: 0 }])).toEqual({
      totalGb: 0,
      freeGb: 0,
      usedMaxPercent: 0,
    });
  });

  it("counts space reserved for root as used", () => {
    expect(sumSpace([{ bsize: 4096, blocks: 1_000, bfree: 50, bavail: 0 }]).usedMaxPercent).toBe(100);
  });
});
