/** Generates the files of a machine that is larger than any of the fixture machines. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const CPUS = 1_024;
/** Number of interfaces and disks. The node sensor supports up to 512 of each. */
const INTERFACES = 500;
const DISKS = 500;
/** Cores per socket. */
const CORES = 134;

/**
 * Writes the /proc and /sys files of a large machine into `folder`.
 * @param round later rounds have higher counters
 */
export function writeLargeMachine(folder: string, round: number): void {
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  const generateLines = (count: number, line: (i: number) => string) =>
    Array.from({ length: count }, (_, i) => line(i));
  const formatCpuLine = (name: string, factor: number) =>
    `${name} ${[50, 1, 9, 700, 3, 2, 4, 1, 0, 0].map((ticks) => ticks * factor * (round + 1)).join(" ")}`;
  write(
    "proc/stat",
    [
      formatCpuLine("cpu ", CPUS),
      ...generateLines(CPUS, (i) => formatCpuLine(`cpu${i}`, 1)),
      `intr ${generateLines(20_000, String).join(" ")}`,
      "btime 1795294485\n",
    ].join("\n"),
  );
  const computeCounter = (i: number) => 2 ** 60 + (i + 1) * (round + 1) * 1_000_000;
  const formatTraffic = (i: number) =>
    `${computeCounter(i)} ${computeCounter(i)} 0 0 0 0 0 0 ${computeCounter(i)} ${computeCounter(i)} 0 0 0 0 0 0`;
  write(
    "proc/net/dev",
    `Inter-|\n face |\n${generateLines(INTERFACES, (i) => `veth${i}: ${formatTraffic(i)}\n`).join("")}`,
  );
  const formatDiskLine = (i: number) => `259 ${i} nvme${i}n1 1 0 ${i * round} 1 1 0 ${i * round * 2} 1 0 1 1 0 0 0 0`;
  write("proc/diskstats", `${generateLines(DISKS, formatDiskLine).join("\n")}\n`);
  for (const socket of [0, 1]) {
    const chip = `sys/class/hwmon/hwmon${socket + 2}`;
    write(`${chip}/name`, "coretemp\n");
    symlinkSync(`../../../devices/platform/coretemp.${socket}`, join(folder, chip, "device"));
    for (let core = 0; core < CORES; core++) {
      write(`${chip}/temp${core + 2}_label`, `Core ${core}\n`);
      write(`${chip}/temp${core + 2}_input`, `${30_000 + core * 100}\n`);
    }
  }
}
