import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/rig/eventually.js";
import { startProcess } from "../../support/rig/process.js";
import { compile, describeCompiled } from "./compile.js";

/** As printed by driver 580 for a node with H100s, and by driver 470 for a V100 without ECC. */
const H100 = [
  "0, 00000000:19:00.0, 98, 71230, 81559, 64, 0, [N/A], 0x0000000000000004",
  "1, 00000000:3B:00.0, 0, 4, 81559, 31, 2, [N/A], 0x0000000000000001",
  "2, 00000000:4C:00.0, 41, 71230, 81559, 88, 0, [N/A], 0x0000000000000048",
];
const V100 = ["0, 00000000:3B:00.0, [N/A], 10, 16160, 35, [N/A], Yes, 0x0000000000000000"];

/** What nvidia-smi prints in its first, second ... run. The last run does not end. Without runs, it is not installed. */
type Runs = readonly (readonly string[])[];

const record = (number: number, agoS: number, message: string) =>
  `4,${number},${Math.round((uptime() - agoS) * 1e6)},-;${message}`;

async function follow(runs: Runs, log: readonly string[], check: (metrics: Map<string, string>) => void) {
  const folder = mkdtempSync(join(tmpdir(), "grate-gpu-"));
  const bin = join(folder, "bin");
  const metrics = join(folder, "metrics");
  for (const path of [bin, metrics]) mkdirSync(path);
  for (const [i, lines] of runs.entries())
    writeFileSync(join(folder, `run${i}`), lines.map((line) => `${line}\n`).join(""));
  writeFileSync(join(folder, "log"), log.map((line) => `${line}\n`).join(""));
  // Left by somebody else who may write to the folder.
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
    await running.end("SIGKILL");
    rmSync(folder, { recursive: true });
  }
}

describeCompiled("metrics of NVIDIA's GPUs", () => {
  it("come from one nvidia-smi and the kernel's log", async () => {
    const log = [
      record(1, 3 * 86_400, "NVRM: Xid (PCI:0000:19:00): 48, pid=4711, name=python, DBE"),
      record(2, 3_600, "NVRM: Xid (PCI:0000:4c:00): 31, pid=4711, name=python, MMU Fault: ENGINE GRAPHICS"),
      record(3, 3_000, "NVRM: Xid (PCI:0000:4c:00): 119, pid=4711, name=python, Timeout after 6s of waiting for RPC"),
      record(4, 2_000, "NVRM: Xid (PCI:0000:5d:00): 79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus."),
      " SUBSYSTEM=pci",
      "garbled;NVRM: Xid (PCI:",
    ];
    await follow([H100], log, (metrics) => {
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
        gpu_faults: "gpu0: bad memory pages until it is reset",
      },
    ],
    ["nvidia-smi that ended", [H100, V100], { gpu_num: "1 GPUs" }],
    ["nvidia-smi that is silent", [[]], { gpu_num: undefined, gpu_ok: "0", gpu_faults: "nvidia-smi does not respond" }],
    ["no nvidia-smi", [], { gpu_ok: "0", gpu_faults: "cannot start nvidia-smi: Permission denied" }],
    [
      "no driver",
      [["NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver."]],
      { gpu_ok: "0", gpu_faults: expect.stringMatching(/^NVIDIA-SMI has failed/) },
    ],
  ])("%s", async (_, runs, expected) => {
    await follow(runs, [], (metrics) => {
      const found = Object.keys(expected).map((name) => [name, metrics.get(name)]);
      expect(Object.fromEntries(found)).toEqual(expected);
    });
  });
});
