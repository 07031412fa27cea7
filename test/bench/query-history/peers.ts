/** Starts Prometheus and VictoriaMetrics with the same day of samples as Grate. */
import { once } from "node:events";
import { createWriteStream, rmSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { type Server, startPrometheus, startVictoriaMetrics } from "../../storage/remote/support/servers.js";
import { runProcess } from "../../support/rig/process.js";
import { CLUSTER, generateSamples, type HostSamples, METRIC } from "./samples.js";

/** Number of hosts per request. */
const HOSTS_PER_REQUEST = 50;

/** Backfills a day of samples with promtool and starts a Prometheus server that serves them. */
export async function startFilledPrometheus(folder: string, hosts: number, seed: number): Promise<Server> {
  const path = join(folder, "samples.txt");
  const file = createWriteStream(path);
  for (let host = 0; host < hosts; host++) {
    if (!file.write(formatOpenMetrics(generateSamples(host, seed)))) await once(file, "drain");
  }
  file.end("# EOF\n");
  await once(file, "close");
  // Use blocks of the size that Prometheus would have created after running for a day.
  const args = ["tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=24h"];
  const result = await runProcess(findProgram("promtool") ?? "promtool", [...args, path, join(folder, "prometheus")]);
  if (result.code !== 0) throw new Error(result.stderr);
  rmSync(path);
  return startPrometheus(folder);
}

function formatOpenMetrics({ host, timesMs, values }: HostSamples): string {
  const name = `${METRIC}{cluster="${CLUSTER}",host="${host}"}`;
  return Array.from(values, (value, i) => `${name} ${value} ${(timesMs[i] as number) / 1_000}\n`).join("");
}

/** Starts a VictoriaMetrics server and imports a day of samples. */
export async function startFilledVictoriaMetrics(folder: string, hosts: number, seed: number): Promise<Server> {
  const server = await startVictoriaMetrics(folder);
  for (let first = 0; first < hosts; first += HOSTS_PER_REQUEST) {
    const lines = Array.from({ length: Math.min(HOSTS_PER_REQUEST, hosts - first) }, (_, i) => {
      const { host, timesMs, values } = generateSamples(first + i, seed);
      const metric = { __name__: METRIC, cluster: CLUSTER, host };
      return JSON.stringify({ metric, values: [...values], timestamps: [...timesMs] });
    });
    const { status } = await fetch(`${server.url}/api/v1/import`, { method: "POST", body: lines.join("\n") });
    if (status !== 204) throw new Error(`VictoriaMetrics import failed with HTTP ${status}`);
  }
  // Makes new samples visible to queries.
  await fetch(`${server.url}/internal/force_flush`);
  return server;
}
