/** Starts VictoriaMetrics, Prometheus and Alertmanager on free loopback ports. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../../setup/peers.mjs";
import { findFreePort } from "../../../support/loopback.js";
import { eventually } from "../../../support/rig/eventually.js";
import { type RunningProcess, startProcess } from "../../../support/rig/process.js";

export interface Server {
  /** The base URL, in the form http://127.0.0.1:PORT. */
  readonly url: string;
  readonly pid: number;
  /** Stops the server gracefully. Data loss from killing the server is not tested. */
  stop(): Promise<void>;
}

/** Returns the reason for skipping tests that need the program, or undefined if it is installed. */
export function getSkipReason(program: string): string | undefined {
  return findProgram(program) === undefined ? `${program} is not installed` : undefined;
}

/**
 * Starts VictoriaMetrics with its storage in the directory `data`, and waits until it is ready.
 * @param port the port of an earlier server with the same data; by default, any free port
 */
export function startVictoriaMetrics(data: string, port?: number): Promise<Server> {
  return startServer("victoria-metrics", "/health", port, (address) => [
    "-storageDataPath",
    join(data, "victoria"),
    "-httpListenAddr",
    address,
    // The test samples are from 2023.
    "-retentionPeriod",
    "100y",
    "-memory.allowedBytes",
    "64MB",
  ]);
}

/** Starts Prometheus with its remote write receiver enabled, and waits until it is ready. */
export function startPrometheus(data: string): Promise<Server> {
  const config = join(data, "prometheus.yml");
  writeFileSync(config, "global: {}\n");
  return startServer("prometheus", "/-/ready", undefined, (address) => [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(data, "prometheus")}`,
    `--web.listen-address=${address}`,
    "--web.enable-remote-write-receiver",
  ]);
}

const NO_RECEIVERS_CONFIG = "route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n";

/**
 * Starts Alertmanager with the given configuration, and waits until it is ready.
 * @param cluster options for joining other members; by default, there are none
 */
export function startAlertmanager(
  data: string,
  configuration = NO_RECEIVERS_CONFIG,
  cluster: readonly string[] = ["--cluster.listen-address="],
): Promise<Server> {
  const config = join(data, "alertmanager.yml");
  writeFileSync(config, configuration);
  return startServer("prometheus-alertmanager", "/-/ready", undefined, (address) => [
    `--config.file=${config}`,
    `--storage.path=${join(data, "alertmanager")}`,
    `--web.listen-address=${address}`,
    ...cluster,
  ]);
}

async function startServer(
  program: string,
  readyPath: string,
  wantedPort: number | undefined,
  args: (address: string) => string[],
): Promise<Server> {
  const port = wantedPort ?? (await findFreePort());
  const running: RunningProcess = startProcess(findProgram(program) ?? program, args(`127.0.0.1:${port}`));
  const url = `http://127.0.0.1:${port}`;
  await eventually(
    `${program} answers`,
    async () => {
      if (running.child.exitCode !== null) throw new Error(running.stderr().slice(-500));
      const { status } = await fetch(`${url}${readyPath}`);
      if (status !== 200) throw new Error(`HTTP ${status}`);
    },
    50,
  );
  return {
    url,
    pid: running.child.pid as number,
    async stop() {
      await running.stop();
    },
  };
}
