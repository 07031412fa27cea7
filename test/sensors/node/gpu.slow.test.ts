import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/rig/eventually.js";
import { startProcess } from "../../support/rig/process.js";
import { compile, describeCompiled } from "./compile.js";

/** nvidia-smi output from driver 580 for a node with H100s, and from driver 470 for a V100 without ECC. */
const H100 = [
  "0, 00000000:19:00.0, 98, 71230, 81559, 64, 0, [N/A], 0x0000000000000004",
  "1, 00000000:3B:00.0, 0, 4, 81559, 31, 2, [N/A], 0x0000000000000001",
  "2, 00000000:4C:00.0, 41, 71230, 81559, 88, 0, [N/A], 0x0000000000000048",
];
const V100 = ["0, 00000000:3B:00.0, [N/A], 10, 16160, 35, [N/A], Yes, 0x0000000000000000"];

/**
 * The output of each successive nvidia-smi run. The last run does not exit. An empty list means that nvidia-smi is not
 * installed.
 */
type Runs = readonly (readonly string[])[];

const formatKernelRecord = (number: number, agoS: number, message: string) =>
  `4,${number},${Math.round((uptime() - agoS) * 1e6)},-;${message}`;

async function runGpuService(runs: Runs, log: readonly string[], check: (metrics: Map<string, string>) => void) {
  const folder = mkdtempSync(join(tmpdir(), "grate-gpu-"));
  const bin = join(folder, "bin");
  const metrics = join(folder, "metrics");
  for (const path of [bin, metrics]) mkdirSync(path);
  for (const [i, lines] of runs.entries())
    writeFileSync(join(folder, `run${i}`), lines.map((line) => `${line}\n`).join(""));
  writeFileSync(join(folder, "log"), log.map((line) => `${line}\n`).join(""));
  // Simulate a symlink planted by another user with write access to the directory.
  symlinkSync(join(folder, "log"), join(metrics, ".gpu"));
  writeFileSync(
    join(bin, "nvidia-smi"),
    `#!/bin/sh
cd ${folder}
for run in run*; do break; done
cat $run
[ $run = run${runs.length - 1} ] && exec sleep 60
rm $run
`,
  );
  chmodSync(join(bin, "nvidia-smi"), runs.length === 0 ? 0o644 : 0o755);
  const program = compile({ program: "run-gpu", compiler: "musl-gcc", flags: ["-static"] });
  const env = { PATH: `${bin}:${process.env["PATH"]}` };
  const running = startProcess(program, [metrics, join(folder, "log")], { env });
  try {
    await eventually("metrics", () => {
      const lines = readFileSync(join(metrics, "gpu"), "utf8").trim().split("\n");
      check(new Map(lines.map((line) => [line.replace(/ .*/, ""), line.replace(/^\S+ /, "")])));
    });
    expect(readFileSync(join(folder, "log"), "utf8")).not.toContain("gpu_ok");
  } finally {
    await running.stop("SIGKILL");
    rmSync(folder, { recursive: true });
  }
}

describeCompiled("NVIDIA GPU metrics", () => {
  it("reads metrics from a single nvidia-smi process and the kernel log", async () => {
    const log = [
      formatKernelRecord(1, 3 * 86_400, "NVRM: Xid (PCI:0000:19:00): 48, pid=4711, name=python, DBE"),
      formatKernelRecord(2, 3_600, "NVRM: Xid (PCI:0000:4c:00): 31, pid=4711, name=python, MMU Fault: ENGINE GRAPHICS"),
      formatKernelRecord(
        3,
        3_000,
        "NVRM: Xid (PCI:0000:4c:00): 119, pid=4711, name=python, Timeout after 6s of waiting for RPC",
      ),
      formatKernelRecord(
        4,
        2_000,
        "NVRM: Xid (PCI:0000:5d:00): 79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
      ),
      " SUBSYSTEM=pci",
      "garbled;NVRM: Xid (PCI:",
    ];
    await runGpuService([H100], log, (metrics) => {
      expect(Object.fromEntries(metrics)).toEqual({
        gpu_num: "3 GPUs",
        gpu_free: "1 GPUs",
        gpu_throttled: "1 GPUs",
        gpu_temp: "88 Celsius",
        gpu0_util: "98 %",
        gpu0_mem_used: "72939520 KB",
        gpu0_mem_total: "83516416 KB",
        gpu0_temp: "64 Celsius",
        gpu1_util: "0 %",
        gpu1_mem_used: "4096 KB",
        gpu1_mem_total: "83516416 KB",
        gpu1_temp: "31 Celsius",
        gpu2_util: "41 %",
        gpu2_mem_used: "72939520 KB",
        gpu2_mem_total: "83516416 KB",
        gpu2_temp: "88 Celsius",
        gpu_ok: "0",
        gpu_faults: "gpu2: Xid 119, 0000:5d:00: Xid 79, gpu1: 2 uncorrected memory errors",
      });
    });
  });

  it.each<[string, Runs, object]>([
    [
      "an old GPU",
      [V100],
      {
        gpu_num: "1 GPUs",
        gpu_free: "0 GPUs",
        gpu0_util: undefined,
        gpu_faults: "gpu0: bad memory pages (reset required)",
      },
    ],
    ["an nvidia-smi that has exited", [H100, V100], { gpu_num: "1 GPUs" }],
    [
      "an nvidia-smi that prints nothing",
      [[]],
      { gpu_num: undefined, gpu_ok: "0", gpu_faults: "nvidia-smi is not responding" },
    ],
    ["no nvidia-smi", [], { gpu_ok: "0", gpu_faults: "cannot start nvidia-smi: Permission denied" }],
    [
      "no driver",
      [["NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver."]],
      { gpu_ok: "0", gpu_faults: expect.stringMatching(/^NVIDIA-SMI has failed/) },
    ],
  ])("reports GPU health correctly with %s", async (_, runs, expected) => {
    await runGpuService(runs, [], (metrics) => {
      const found = Object.keys(expected).map((name) => [name, metrics.get(name)]);
      expect(Object.fromEntries(found)).toEqual(expected);
    });
  });
});
