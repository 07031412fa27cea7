/**
 * Tests the setup in docs/admin/two-head-nodes.md with two real collectors, two real Alertmanagers and a fake gmetad.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { alertsResponse } from "../../../core/wire/query-port/json-responses.js";
import { type RunningGrate, startGrate } from "../../cli/entry-point.js";
import { getSkipReason, type Server, startAlertmanager } from "../../storage/remote/support/servers.js";
import { cluster, document, grid, host, metric } from "../../support/ganglia-documents.js";
import { startHttpServer } from "../../support/http-server.js";
import { findFreePort, sendRequest } from "../../support/loopback.js";
import { eventually } from "../../support/rig/eventually.js";

const PAGE = readFileSync("docs/admin/two-head-nodes.md", "utf8");

/** Extracts a file from the documentation page, identified by the name on its first line. */
function extractFile(file: string): string {
  const [, text] = PAGE.split(`\`\`\`yaml\n# ${file}\n`);
  return text?.split("```")[0] as string;
}

const skipReason = getSkipReason("prometheus-alertmanager");

test.skipIf(skipReason !== undefined)(
  `two collectors send one notification and run one command${skipReason === undefined ? "" : ` (${skipReason})`}`,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-two-heads-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const hot = new Set(["node1"]);
    const gmetad = await startGmetad(hot);
    const people = await startHttpServer();
    const alertmanagers = await startPair(folder, people.url);
    const [head1, head2] = (await Promise.all(
      ["head1", "head2"].map((name) => startHead(join(folder, name), gmetad, alertmanagers, name === "head2")),
    )) as [Head, Head];

    await eventually("both have notified both Alertmanagers", async () => {
      for (const { url } of alertmanagers)
        expect(await fetchCounter(url, "alerts_received_total")).toBeGreaterThanOrEqual(2);
    });
    await eventually("both Alertmanagers have decided whether to notify", async () => {
      for (const { url } of alertmanagers) expect(await fetchCounter(url, "nflog_queries_total")).toBeGreaterThan(0);
    });
    await eventually("one notification", () =>
      expect(people.received.map(({ body }) => listHosts(JSON.parse(body).alerts))).toEqual([["node1"]]),
    );
    await eventually("head1 drains", () => expect(head1.readDrainArguments()).toBe("NodeName=node1\n"));
    await eventually("head2 reports what it would run", async () =>
      expect(await head2.events()).toContainEqual(expect.stringContaining("dry run")),
    );

    await head1.collector.kill("SIGKILL");
    head2.writeCommands(false);
    head2.collector.signal("SIGHUP");
    await head2.collector.until(({ stderr }) => stderr().includes("configuration reloaded"));
    hot.add("node2");
    await eventually("head2 drains", () => expect(head2.readDrainArguments()).toBe("NodeName=node2\n"));
    await eventually("both Alertmanagers know the new alert", async () => {
      for (const { url } of alertmanagers) {
        expect(listHosts(await (await fetch(`${url}/api/v2/alerts`)).json())).toEqual(["node1", "node2"]);
      }
    });
  },
);

/**
 * Starts a fake gmetad.
 * @param hot hosts whose CPU is too hot; read at each poll
 */
async function startGmetad(hot: ReadonlySet<string>): Promise<string> {
  const server = createServer((socket) => {
    const hosts = ["node1", "node2"].map((name) => host(name, metric("cpu_temp", hot.has(name) ? 95 : 50)));
    socket.on("error", () => {}).end(document(grid("all", cluster("khab", hosts.join(""))), "gmetad"));
  });
  const port = await findFreePort();
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${port}`;
}

async function startPair(folder: string, people: string): Promise<Server[]> {
  const members = [await findFreePort(), await findFreePort()].map((port) => `127.0.0.1:${port}`);
  const configuration = `
route: { receiver: people, group_by: [alertname, cluster], group_wait: 3s }
receivers: [{ name: people, webhook_configs: [{ url: "${people}" }] }]
`;
  const pair = members.map((member, i) => {
    const data = join(folder, `alertmanager${i}`);
    mkdirSync(data);
    const peers = members.map((address) => `--cluster.peer=${address}`);
    const fastFlags = ["--cluster.gossip-interval=50ms", "--cluster.peer-timeout=3s"];
    return startAlertmanager(data, configuration, [`--cluster.listen-address=${member}`, ...peers, ...fastFlags]);
  });
  const servers = await Promise.all(pair);
  for (const server of servers) onTestFinished(() => server.stop());
  await eventually("they know each other", async () => {
    for (const { url } of servers) expect(await fetchCounter(url, "cluster_members")).toBe(2);
  });
  return servers;
}

interface Head {
  readonly collector: RunningGrate;
  /** Returns the arguments with which the head node's command was called. */
  readDrainArguments(): string;
  events(): Promise<string[]>;
  writeCommands(isDry: boolean): void;
}

async function startHead(
  folder: string,
  gmetad: string,
  alertmanagers: readonly Server[],
  isDry: boolean,
): Promise<Head> {
  mkdirSync(join(folder, "conf.d"), { recursive: true });
  const file = join(folder, "grate.yaml");
  const [first, second] = alertmanagers;
  const text = extractFile("/etc/grate/grate.yaml")
    .replace('["node01:8649", "node02:8649"]', `"${gmetad}", every: 1s`)
    .replace("node[01-40]", "node[1-2]")
    .replace("http://head1:9093", first?.url ?? "")
    .replace("http://head2:9093", second?.url ?? "")
    .replace("for: 1m, ", "");
  writeFileSync(file, `${text}serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" }\n`);
  const log = join(folder, "drained");
  const scontrol = join(folder, "scontrol");
  writeFileSync(scontrol, `#!/bin/sh\necho "$2" >> '${log}'\n`, { mode: 0o755 });
  const writeCommands = (isDryNow: boolean) => {
    const commands = extractFile("/etc/grate/conf.d/commands.yaml")
      .replace("/usr/bin/scontrol", scontrol)
      .replace("dry-run: true", `dry-run: ${isDryNow}`);
    writeFileSync(join(folder, "conf.d", "commands.yaml"), commands);
  };
  writeCommands(isDry);
  const collector = startGrate(["collector", "-c", file, "--state", join(folder, "state")]);
  onTestFinished(() => void collector.kill("SIGKILL"));
  await collector.until(({ stderr }) => stderr().includes('"msg":"serving"'));
  const query = Number(/"query":"?(?:127\.0\.0\.1:)?(\d+)/.exec(collector.stderr())?.[1]);
  return {
    collector,
    readDrainArguments: () => (existsSync(log) ? readFileSync(log, "utf8") : ""),
    events: async () =>
      alertsResponse.read(await sendRequest(query, "grate:2/alerts\n")).events.map(({ message }) => message),
    writeCommands,
  };
}

/** Fetches one of Alertmanager's own metrics, summed over all labels. */
async function fetchCounter(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const values = [...text.matchAll(new RegExp(`^alertmanager_${name}(?:\\{.*\\})? (\\S+)$`, "gm"))];
  return values.reduce((sum, [, value]) => sum + Number(value), 0);
}

const listHosts = (alerts: { labels: Record<string, string> }[]) => alerts.map(({ labels }) => labels["host"]).sort();
