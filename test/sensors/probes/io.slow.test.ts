import { expect, it } from "vitest";
import { BUSIEST_DISK_SPECS, createIoProbe, DISK_TRAFFIC_SPECS, parseDisks } from "../../../sensors/probes/io/index.js";
import { describeProbe } from "./support.js";

const IDLE = Object.fromEntries(
  [...DISK_TRAFFIC_SPECS.map(({ spec }) => spec), ...Object.values(BUSIEST_DISK_SPECS)].map(({ name }) => [name, 0]),
);

describeProbe(createIoProbe, (read) => {
  it("sums whole disks present in both readings, and reports nothing on the first reading", async () => {
    expect(await read(["io/first", ["io/second", 2_000]])).toEqual([
      {},
      {
        io_nread: (100 * 512) / 2,
        io_nwrite: ((400 + 40) * 512) / 2,
        io_reads: 100 / 2,
        io_writes: (100 + 10) / 2,
        // sda was busy for 20 ms out of 2 s, and spent 30 ms on 200 reads and writes.
        io_busymax: 1,
        io_max_wait_time: 0.000_15,
        io_max_svc_time: 0.000_1,
      },
    ]);
  });

  it("omits a disk for one round after its counters are reset", async () => {
    const [, ...values] = await read(["io/second", ["io/went-back", 10_000], ["io/went-back", 20_000]]);
    expect(values).toEqual([
      {
        ...IDLE,
        io_nread: (1_000 * 512) / 10,
        io_reads: 100 / 10,
        io_max_wait_time: 0.000_1,
      },
      IDLE,
    ]);
  });

  it("fails on invalid counters", async () => {
    expect(await read(["io/words"])).toEqual([null]);
  });
});

it("reports a descriptive error for malformed input", () => {
  expect(() => parseDisks("8 0 sda 1 1 many 1 1 1 1")).toThrow("Cannot parse a line of /proc/diskstats");
});

it("ignores partitions and devices layered on other disks", () => {
  const names = [
    "sda",
    "sdaa",
    "sda1",
    "vdb",
    "xvda",
    "nvme0n1",
    "nvme0n1p2",
    "mmcblk0",
    "mmcblk0p1",
    "md0",
    "dm-3",
    "sr0",
  ];
  const text = names.map((name) => `8 0 ${name} 1 1 1 1 1 1 1 1 1 1 1`).join("\n");
  expect([...parseDisks(text).keys()]).toEqual(["sda", "sdaa", "vdb", "xvda", "nvme0n1", "mmcblk0"]);
});
