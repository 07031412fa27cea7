/**
 * Measures the cost of the collector for three real hosts, compared with a gmetad that polls the same gmond at the same
 * time. It runs for MINUTES=10 by default.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig } from "../support/rig/namespaces.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { readProcessUsage, type Usage } from "../support/rig/usage.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);

const CONFIG = `
sources:
  - { name: poll, type: ganglia-xml, address: ["10.77.0.11:8649"], every: 15s }
triggers:
  - { name: hot, when: "cpu_user > 95", for: 1m }
  - { name: full, when: "part_max_used > 90", for: 1m }
`;

test("compares the collector with gmetad on three hosts", { timeout: (MINUTES + 5) * 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const rig = makeRig(3);
  const running: RunningProcess[] = [];
  try {
    const config = writeGmondConfig(folder, "rig");
    running.push(...(await startGmondGroup(rig, rig.hosts, config)));
    await eventually("three hosts", async () =>
      expect(parseGangliaHosts(await sendRequestIn(rig.bridge, "10.77.0.11", 8649)).size).toBe(3),
    );
    const grate = startGrate(["collector", "-c", writeConfig(folder, CONFIG), "--state", join(folder, "state")], {
      namespace: rig.bridge,
    });
    const gmetad = startProcess(findProgram("gmetad") ?? "gmetad", ["-c", writeGmetadConfig(folder), "-d", "1"], {
      namespace: rig.bridge,
    });
    running.push(grate, gmetad);
    await eventually("three hosts in Grate", async () =>
      expect(parseGangliaHosts(await sendRequestIn(rig.bridge, "127.0.0.1", 8661)).size).toBe(3),
    );
    const before = [grate, gmetad].map((process) => readProcessUsage(process.child.pid as number));
    await new Promise((resolve) => setTimeout(resolve, MINUTES * 60_000));
    const after = [grate, gmetad].map((process) => readProcessUsage(process.child.pid as number));
    printUsage("grate collector", before[0] as Usage, after[0] as Usage);
    printUsage("gmetad (writes RRD files)", before[1] as Usage, after[1] as Usage);
  } finally {
    for (const process of running.reverse()) await process.stop();
    rig.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Writes a configuration for a gmetad on different ports from ours, with RRD files in the test's directory. */
function writeGmetadConfig(folder: string): string {
  const rrds = join(folder, "rrds");
  mkdirSync(rrds);
  const file = join(folder, "gmetad.conf");
  const lines = [
    'data_source "rig" 15 10.77.0.11:8649',
    "setuid off",
    `rrd_rootdir "${rrds}"`,
    "xml_port 18651",
    "interactive_port 18652",
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
}

function printUsage(name: string, before: Usage, after: Usage): void {
  const cpuPercent = ((after.cpuMs - before.cpuMs) / (MINUTES * 60_000)) * 100;
  const writtenPerS = (after.writtenBytes - before.writtenBytes) / (MINUTES * 60);
  const formatMebibytes = (bytes: number) => (bytes / 2 ** 20).toFixed(1);
  process.stdout.write(
    `${name}: ${cpuPercent.toFixed(3)} % CPU, ${formatMebibytes(after.rssBytes)} MiB RSS, ` +
      `${formatMebibytes(after.pssBytes)} MiB PSS, ${(writtenPerS / 1000).toFixed(2)} kB/s written, over ${MINUTES} min\n`,
  );
}
