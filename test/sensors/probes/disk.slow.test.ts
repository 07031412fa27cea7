import { describe, expect, it, vi } from "vitest";
import { createDiskProbe, type Space, sumSpace } from "../../../sensors/probes/disk/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createInstant, describeProbe, FORBIDDEN, getRoots, toValues } from "./support.js";

const GB = 10 ** 9;

/** Describes a file system of the given size in GB, with 1000-byte blocks. */
const space = (totalGb: number, freeGb: number): Space => ({
  bsize: 1_000,
  blocks: (totalGb * GB) / 1_000,
  bfree: (freeGb * GB) / 1_000,
  bavail: (freeGb * GB) / 1_000,
});

function createProbe(tree: string, responses: Record<string, () => Promise<Space>>) {
  const queried: string[] = [];
  const clock = new VirtualClock();
  const probe = createDiskProbe(getRoots(tree), clock, (path) => {
    queried.push(path);
    return responses[path]?.() ?? Promise.reject(new Error(`${path} should not have been asked`));
  });
  return { probe, queried, clock };
}

describeProbe(createDiskProbe, (read) => {
  it("queries each local disk once and skips other file systems", async () => {
    const spaces = { "/": space(100, 25), "/srv/big data": space(900, 875), "/tank": space(0, 0) };
    expect(await read(["disk/normal"], spaces)).toEqual([{ disk_total: 1000, disk_free: 900, part_max_used: 75 }]);
  });

  it("counts the file systems of a ZFS pool as one disk", async () => {
    // Each file system reports its own data and the free space of the whole pool: 10 and 70 GB of data, and 20 GB free.
    const home = { bsize: 4_000, blocks: 22_500_000, bfree: 5_000_000, bavail: 5_000_000 };
    const spaces = { "/": space(30, 20), "/home": home, "/tank": space(100, 50) };
    expect(await read(["disk/zfs"], spaces)).toEqual([{ disk_total: 200, disk_free: 70, part_max_used: 80 }]);
  });

  it.each([
    ["counts a separate", 90, 60, { disk_total: 190, disk_free: 110, part_max_used: 50 }],
    ["does not double-count a container's", 100, 50, { disk_total: 100, disk_free: 50, part_max_used: 50 }],
  ])("%s overlay root alongside a disk that is mounted elsewhere", async (_, totalGb, freeGb, values) => {
    const spaces = { "/": space(totalGb, freeGb), "/etc/hosts": space(100, 50) };
    expect(await read(["disk/container"], spaces)).toEqual([values]);
  });

  it("omits file systems that only root can access", async () => {
    const spaces = { "/": space(100, 25), "/srv/big data": FORBIDDEN, "/tank": space(0, 0) };
    expect(await read(["disk/normal"], spaces)).toEqual([{ disk_total: 100, disk_free: 25, part_max_used: 75 }]);
  });

  it("reports nothing if there is no local disk", async () => {
    expect(await read(["disk/diskless"])).toEqual([{}]);
  });

  it("fails on malformed mount lines", async () => {
    expect(await read(["disk/garbled"])).toEqual([null]);
  });

  it("fails if one disk returns an error", async () => {
    expect(await read(["disk/normal"], { "/": space(100, 25), "/tank": space(0, 0) })).toEqual([null]);
  });
});

describe("disk probe", () => {
  it("reports a descriptive error for malformed input", async () => {
    await expect(createProbe("disk/garbled", {}).probe.measure(createInstant(0))).rejects.toThrow(
      "Cannot parse /proc/mounts",
    );
  });

  it("includes the failing mount point in the error", async () => {
    const { probe } = createProbe("disk/normal", { "/": () => Promise.reject(new Error("EIO: i/o error")) });
    await expect(probe.measure(createInstant(0))).rejects.toThrow(
      "Cannot determine the free space of /: EIO: i/o error",
    );
  });

  it("times out on a hanging disk and does not query it again until it responds", async () => {
    let respond: (space: Space) => void = () => {};
    const slow = new Promise<Space>((resolve) => {
      respond = resolve;
    });
    const { probe, queried, clock } = createProbe("disk/normal", {
      "/": () => slow,
      "/srv/big data": async () => space(900, 900),
      "/tank": async () => space(0, 0),
    });
    const first = expect(probe.measure(createInstant(0))).rejects.toThrow(
      "free space of /: its file system is not responding",
    );
    await vi.waitFor(() => expect(queried).toEqual(["/"]));
    await clock.advance(2_000);
    await first;
    await expect(probe.measure(createInstant(15_000))).rejects.toThrow("is not responding");
    expect(queried).toEqual(["/"]);
    respond(space(100, 50));
    await clock.advance(1);
    expect(toValues(await probe.measure(createInstant(30_000)))).toEqual({
      disk_total: 1000,
      disk_free: 950,
      part_max_used: 50,
    });
    expect(clock.pendingTimers).toBe(0);
  });

  it("reads this machine's disks", async () => {
    const probe = createDiskProbe({ procfs: "/proc", sysfs: "/sys" }, new VirtualClock());
    for (const { value } of await probe.measure(createInstant(0))) expect(value).toBeGreaterThanOrEqual(0);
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
