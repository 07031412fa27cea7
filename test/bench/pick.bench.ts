/**
 * Measures `grate pick` with a real collector of HOSTS hosts (default 10,000): the collector's CPU time per request,
 * and the command's wall time compared with that of an empty Node.js script. Needs `npm run build`.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { cluster, document, host, metric } from "../support/ganglia-documents.js";
import { sendRequest } from "../support/loopback.js";
import { eventually } from "../support/rig/eventually.js";
import { ENTRY_POINT, startGrate, writeConfig } from "../support/rig/grate.js";

const HOSTS = Number(process.env["HOSTS"] ?? 10_000);
const ROUNDS = 41;

function createGmondDocument(): string {
  const hosts = Array.from({ length: HOSTS }, (_, i) => {
    const values = {
      cpu_num: 64,
      load_one: (i * 7.3) % 70,
      mem_free: 2e8,
      mem_buffers: 1e6,
      mem_cached: 1e7,
      gpu_free: i % 4,
    };
    const metrics = Object.entries(values).map(([name, value]) => metric(name, value, { TMAX: 1_200 }));
    return host(`${i % 2 === 0 ? "cn" : "ws"}${i}.lab.example`, metrics.join(""), { IP: `10.0.${i >> 8}.${i & 255}` });
  });
  return document(cluster("lab", hosts.join("")));
}

async function median(measure: () => Promise<number>, rounds = ROUNDS): Promise<string> {
  const all: number[] = [];
  for (let i = 0; i < rounds; i++) all.push(await measure());
  return `${(all.sort((a, b) => a - b)[rounds >> 1] ?? 0).toFixed(1).padStart(7)} ms`;
}

async function measureWallMs(...args: string[]): Promise<number> {
  const startMs = performance.now();
  await promisify(execFile)(process.execPath, args);
  return performance.now() - startMs;
}

test.each([
  ["no scheduler", "[]"],
  ["half of them managed by a scheduler", JSON.stringify(Array.from({ length: HOSTS / 2 }, (_, i) => `cn${2 * i}`))],
])(`measures grate pick with ${HOSTS} hosts, %s`, { timeout: 600_000 }, async (title, nodes) => {
  const folder = mkdtempSync(join(tmpdir(), "grate-pick-"));
  const xml = createGmondDocument();
  const gmond = createServer((socket) => socket.on("error", () => {}).end(xml));
  await new Promise<void>((resolve) => gmond.listen(0, "127.0.0.1", resolve));
  writeFileSync(join(folder, "nodes.json"), `{"nodes":${nodes},"jobs":[]}`);
  const config = `
sources:
  - { name: gmond, type: ganglia-xml, address: "127.0.0.1:${(gmond.address() as AddressInfo).port}", every: 10m }
  ${nodes === "[]" ? "" : `- { name: batch, type: scheduler, scheduler: file, file: "${folder}/nodes.json", every: 10s }`}
infra: "head*,login*,nfs*"
serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" }
`;
  const collector = startGrate(["collector", "-c", writeConfig(folder, config), "--state", folder]);
  try {
    const getQueryPort = () => Number(/"query":(\d+)/.exec(collector.stderr())?.[1]);
    await eventually("hosts", async () =>
      expect(await sendRequest(getQueryPort(), "grate:2/pick\n")).toContain('"name"'),
    );
    if (nodes !== "[]") await new Promise((resolve) => setTimeout(resolve, 12_000));
    const readCpuMs = () =>
      Number(readFileSync(`/proc/${collector.child.pid}/schedstat`, "latin1").split(" ")[0]) / 1e6;
    const request = (line: string) => async () => {
      const beforeMs = readCpuMs();
      await sendRequest(getQueryPort(), `grate:2/${line}\n`);
      return readCpuMs() - beforeMs;
    };
    const lines = [`${HOSTS} hosts, ${title}. CPU time of the collector's main thread (budget 5 ms):`];
    for (const line of [
      "dtd",
      "pick",
      "pick?count=4&cores=8&memory=65536&gpus=1",
      "pick?hosts=ws*",
      "pick?count=1000",
    ]) {
      lines.push(`${await median(request(line))}  ${line}`);
    }
    lines.push("From the shell (budget 300 ms):", `${await median(() => measureWallMs("-e", ""), 11)}  node -e ""`);
    const pick = () => measureWallMs(ENTRY_POINT, "pick", "--gpus", "1", "--query", `127.0.0.1:${getQueryPort()}`);
    process.stdout.write([...lines, `${await median(pick, 11)}  grate pick --gpus 1\n`].join("\n"));
  } finally {
    await collector.stop();
    gmond.close();
    rmSync(folder, { recursive: true });
  }
});
