/** Disk reads and writes since the last reading, and the utilization of the busiest disk. */
import { type CounterIncrease, type RateSpec, Rates } from "../counters.js";
import {
  createParseError,
  type MetricSpec,
  type ProbeFactory,
  parseCount,
  type Reading,
  readProc,
  splitWords,
} from "../probe.js";

/** A disk's cumulative counters since it was attached. */
interface DiskTraffic {
  readonly reads: number;
  readonly writes: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  /** Total time of all reads and writes, including time in the queue. */
  readonly waitedMs: number;
  /** Time during which the disk was busy. */
  readonly busyMs: number;
}

/** The sector size that the kernel's counters use, regardless of the disk's actual sector size. */
const SECTOR_BYTES = 512;

/**
 * Matches whole disks. Including partitions and stacked devices (dm-0, md0, loop0) would count the same bytes twice.
 */
const WHOLE_DISK_NAME = /^(?:(?:sd|hd|vd|xvd)[a-z]+|nvme\d+n\d+|mmcblk\d+)$/;

/**
 * Parses the counters of each whole disk, keyed by its name.
 * @param text /proc/diskstats: " 8 0 sda 1034 12 82750 310 920 455 60432 840 0 ..."
 * @throws SyntaxError if a disk's line has no counters
 */
export function parseDisks(text: string): ReadonlyMap<string, DiskTraffic> {
  const disks = new Map<string, DiskTraffic>();
  for (const line of text.split("\n")) {
    const [, , name = "", ...counts] = splitWords(line);
    if (!WHOLE_DISK_NAME.test(name)) continue;
    const [reads, , sectorsRead, readMs, writes, , sectorsWritten, writeMs, , busyMs] = counts.map(parseCount);
    const disk: DiskTraffic = {
      reads: reads ?? Number.NaN,
      writes: writes ?? Number.NaN,
      bytesRead: (sectorsRead ?? Number.NaN) * SECTOR_BYTES,
      bytesWritten: (sectorsWritten ?? Number.NaN) * SECTOR_BYTES,
      waitedMs: (readMs ?? Number.NaN) + (writeMs ?? Number.NaN),
      busyMs: busyMs ?? Number.NaN,
    };
    if (Object.values(disk).some(Number.isNaN)) {
      throw createParseError("a line of /proc/diskstats", line, "two numbers, a name and eleven counters");
    }
    disks.set(name, disk);
  }
  return disks;
}

/** Properties shared by all I/O metrics, which are named as in gmond's mod_io. */
const commonProperties = { type: "float", slope: "both", tmaxS: 120, group: "disk" } as const;

// biome-ignore format: a table is read by columns
export const DISK_TRAFFIC_SPECS: readonly RateSpec<keyof DiskTraffic>[] = [
  { counter: "bytesRead",    spec: { ...commonProperties, name: "io_nread",  units: "bytes/sec",  decimals: 1, title: "Total read",    description: "Total bytes read from all disks" } },
  { counter: "bytesWritten", spec: { ...commonProperties, name: "io_nwrite", units: "bytes/sec",  decimals: 1, title: "Total written", description: "Total bytes written to all disks" } },
  { counter: "reads",        spec: { ...commonProperties, name: "io_reads",  units: "reads/sec",  decimals: 2, title: "Total reads",   description: "Total read requests to all disks" } },
  { counter: "writes",       spec: { ...commonProperties, name: "io_writes", units: "writes/sec", decimals: 2, title: "Total writes",  description: "Total write requests to all disks" } },
];

// biome-ignore format: a table is read by columns
export const BUSIEST_DISK_SPECS = {
  busy:    { ...commonProperties, name: "io_busymax",       units: "%", decimals: 3, title: "max io busy time seen across disks", description: "Utilization of the busiest disk" },
  wait:    { ...commonProperties, name: "io_max_wait_time", units: "s", decimals: 6, title: "max queue time seen across disks",   description: "Mean I/O latency of the slowest disk, including queueing time" },
  service: { ...commonProperties, name: "io_max_svc_time",  units: "s", decimals: 6, title: "max service time seen across disks", description: "Mean I/O latency of the slowest disk, excluding queueing time" },
} satisfies Record<string, MetricSpec>;

function computeBusiest({ devices, elapsedMs }: CounterIncrease<keyof DiskTraffic>): Reading[] {
  const findMax = (getValue: (disk: DiskTraffic) => number) => Math.max(0, ...devices.map(getValue));
  const toSecondsPerOperation = (disk: DiskTraffic, ms: number) => ms / Math.max(disk.reads + disk.writes, 1) / 1_000;
  return [
    // The kernel counts whole milliseconds, which may add up to slightly more than 100 %.
    {
      spec: BUSIEST_DISK_SPECS.busy,
      value: Math.min(
        100,
        findMax(({ busyMs }) => (busyMs * 100) / elapsedMs),
      ),
    },
    { spec: BUSIEST_DISK_SPECS.wait, value: findMax((disk) => toSecondsPerOperation(disk, disk.waitedMs)) },
    { spec: BUSIEST_DISK_SPECS.service, value: findMax((disk) => toSecondsPerOperation(disk, disk.busyMs)) },
  ];
}

/** Creates a probe for total disk throughput, and for the highest utilization and latency of any disk. */
export const createIoProbe: ProbeFactory = (roots) => {
  const rates = new Rates(DISK_TRAFFIC_SPECS);
  return {
    name: "io",
    async measure(at) {
      const disks = parseDisks(await readProc(roots, "diskstats"));
      const increase = rates.measureIncrease(disks, at);
      return increase === undefined || disks.size === 0
        ? []
        : [...rates.toReadings(increase), ...computeBusiest(increase)];
    },
  };
};
