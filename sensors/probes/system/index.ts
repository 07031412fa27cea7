/** Kernel, processors and boot time of this machine. */
import { machine } from "node:os";
import { join } from "node:path";
import {
  createParseError,
  gmondSpec,
  listDirectory,
  type MetricSpec,
  type ProbeFactory,
  parseCount,
  type Reading,
  type Roots,
  readHead,
  readOptional,
  readProc,
} from "../probe.js";

interface StatInfo {
  /** Boot time, as Unix time in seconds. */
  readonly bootTimeS: number;
  readonly cpuCount: number;
}

/**
 * Parses the boot time and the number of CPUs.
 * @throws SyntaxError if /proc/stat has no "btime" line or does not list any CPUs
 */
function parseStatInfo(text: string): StatInfo {
  const bootTimeS = parseCount(/^btime (\d+)$/m.exec(text)?.[1]);
  const cpuCount = text.match(/^cpu\d+ /gm)?.length ?? 0;
  if (Number.isNaN(bootTimeS) || cpuCount === 0) {
    throw createParseError("/proc/stat", text, 'lines such as "cpu0 ..." and "btime 1795294485"');
  }
  return { bootTimeS, cpuCount };
}

/**
 * Returns the CPU speed in MHz, rounded down as in gmond, or NaN if it is unknown.
 * @param maxFrequency the contents of cpufreq/scaling_max_freq, in kHz; undefined if the driver has none
 * @param cpuinfo the beginning of /proc/cpuinfo: "cpu MHz : 2596.990", or "clock : 2500.0MHz" on POWER
 */
export function parseCpuSpeed(maxFrequency: string | undefined, cpuinfo: string | undefined): number {
  const kilohertz = parseCount(maxFrequency);
  if (kilohertz > 0) return Math.floor(kilohertz / 1_000);
  return parseCount(/^(?:cpu MHz|clock)[ \t]*:[ \t]*(\d+)/m.exec(cpuinfo ?? "")?.[1]);
}

/** The contents of an interface's files in /sys/class/net. */
interface InterfaceInfo {
  /** The interface flags, such as "0x1003". */
  readonly flags: string | undefined;
  readonly mtu: string | undefined;
}

/** IFF_UP in the kernel's if.h. */
const FLAG_UP = 1;

/** Returns the smallest MTU of all interfaces that are up, in bytes, or NaN if none is up. */
export function findSmallestMtu(interfaces: readonly InterfaceInfo[]): number {
  let smallest = Number.NaN;
  for (const { flags, mtu } of interfaces) {
    const isUp = (Number.parseInt(flags ?? "", 16) & FLAG_UP) !== 0;
    const bytes = parseCount(mtu);
    // Comparisons with NaN are false, so the first value is always taken.
    if (isUp && !(bytes >= smallest) && bytes > 0) smallest = bytes;
  }
  return smallest;
}

function readKernelName(roots: Roots, name: "ostype" | "osrelease"): Promise<string | undefined> {
  return readOptional(join(roots.procfs, "sys/kernel", name));
}

/**
 * Number of bytes of /proc/cpuinfo to read. Only the first processor is needed, and on a large machine the kernel takes
 * milliseconds to generate the whole file.
 */
const FIRST_PROCESSOR_BYTES = 4096;

async function readInterfaces(roots: Roots): Promise<InterfaceInfo[]> {
  const folder = join(roots.sysfs, "class/net");
  const interfaces: InterfaceInfo[] = [];
  for (const name of await listDirectory(folder)) {
    const flags = await readOptional(join(folder, name, "flags"));
    interfaces.push({ flags, mtu: await readOptional(join(folder, name, "mtu")) });
  }
  return interfaces;
}

// biome-ignore format: a table is read by columns
export const SYSTEM_SPECS = {
  bootTime:    gmondSpec("boottime",     0, "Last Boot Time",           "Time of the last boot (Unix time)"),
  clock:       gmondSpec("sys_clock",    0, "System Clock",             "Current system time (Unix time)"),
  machineType: gmondSpec("machine_type", 0, "Machine Type",             "Processor architecture"),
  osName:      gmondSpec("os_name",      0, "Operating System",         "Name of the operating system"),
  osRelease:   gmondSpec("os_release",   0, "Operating System Release", "Kernel version"),
  cpuCount:    gmondSpec("cpu_num",      0, "CPU Count",                "Online processors, including hardware threads"),
  cpuSpeed:    gmondSpec("cpu_speed",    0, "CPU Speed",                "Maximum clock rate of the first processor"),
  // gmond does not collect this metric by default, and reports it without units when enabled.
  mtu: { ...gmondSpec("mtu", 0, "Maximum Transmission Unit", "Smallest MTU of any active interface, in bytes"), units: "" },
};

/** Creates a probe for the boot time, clock, CPU count and speed, architecture, kernel and MTU. */
export const createSystemProbe: ProbeFactory = (roots) => {
  /** Cached, because the maximum clock rate does not change while the machine is running. */
  let cpuSpeed: number | undefined;
  return {
    name: "system",
    async measure(at) {
      const stat = parseStatInfo(await readProc(roots, "stat"));
      cpuSpeed ??= await readCpuSpeed(roots);
      return [
        { spec: SYSTEM_SPECS.bootTime, value: stat.bootTimeS },
        { spec: SYSTEM_SPECS.clock, value: Math.floor(at.wallMs / 1_000) },
        { spec: SYSTEM_SPECS.cpuCount, value: stat.cpuCount },
        { spec: SYSTEM_SPECS.machineType, value: machine() },
        ...toReadings(SYSTEM_SPECS.cpuSpeed, cpuSpeed),
        ...toReadings(SYSTEM_SPECS.osName, await readKernelName(roots, "ostype")),
        ...toReadings(SYSTEM_SPECS.osRelease, await readKernelName(roots, "osrelease")),
        ...toReadings(SYSTEM_SPECS.mtu, findSmallestMtu(await readInterfaces(roots))),
      ];
    },
  };
};

async function readCpuSpeed(roots: Roots): Promise<number> {
  const maxFrequency = await readOptional(join(roots.sysfs, "devices/system/cpu/cpu0/cpufreq/scaling_max_freq"));
  const cpuinfo =
    maxFrequency === undefined ? await readHead(join(roots.procfs, "cpuinfo"), FIRST_PROCESSOR_BYTES) : undefined;
  return parseCpuSpeed(maxFrequency, cpuinfo);
}

/** Returns a list containing a single reading, or an empty list if the value could not be read. */
function toReadings(spec: MetricSpec, value: number | string | undefined): Reading[] {
  return value === undefined || value === "" || Number.isNaN(value) ? [] : [{ spec, value }];
}
