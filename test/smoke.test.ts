/**
 * Tests the built product end to end, from a gmond XML document to the alert email and the chart. Requires only
 * Node.js.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { systemClock } from "../core/base/clock.js";
import type { ChartResponse } from "../viewer/api/chart.js";
import { cluster, document, host, metric } from "./support/ganglia-documents.js";
import { findFreePort } from "./support/loopback.js";
import { startGrate, writeConfig } from "./support/rig/grate.js";
import { decodeQuotedPrintable, MailServer, stopMailServers } from "./triggers/notify/mail-server.js";

/** Starts an emulated gmond that reports the given CPU temperature for each host, and returns its port. */
async function startGmond(temperatures: Readonly<Record<string, number>>): Promise<number> {
  const server = createServer((socket) => {
    const nowS = Math.floor(systemClock.nowMs() / 1_000);
    const hosts = Object.entries(temperatures).map(([name, celsius], i) =>
      host(name, metric("cpu_temp", celsius, { UNITS: "Celsius", TN: 0 }), {
        IP: `10.0.0.${i + 1}`,
        REPORTED: nowS,
        TN: 0,
      }),
    );
    socket.on("error", () => socket.destroy());
    socket.end(document(cluster("lab", hosts.join(""), { LOCALTIME: nowS })));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test("grate start sends an email about an overheating host and serves the page and its chart", async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-smoke-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const temperatures = { node1: 45, node2: 50 };
  const gmondPort = await startGmond(temperatures);
  const smtp = await new MailServer().start();
  onTestFinished(stopMailServers);
  const [queryPort, controlPort, webPort] = await Promise.all([findFreePort(), findFreePort(), findFreePort()]);
  const config = writeConfig(
    folder,
    `sources:
  - { name: lab, type: ganglia-xml, address: "127.0.0.1:${gmondPort}", every: 1s }
serve: { dump: "127.0.0.1:0", query: "127.0.0.1:${queryPort}", control: "127.0.0.1:${controlPort}" }
viewer: { listen: "127.0.0.1:${webPort}" }
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${smtp.port}", from: grate@lab.example, to: [root@lab.example] }
notifications: { group-wait: 0s }
triggers:
  - { name: hot, when: cpu_temp > 70, severity: critical, notify: [ops] }
`,
  );

  const grate = startGrate(["start", "-c", config, "--state", join(folder, "state")]);
  onTestFinished(async () => void (await grate.stop()));
  onTestFailed(() => void process.stderr.write(grate.stderr()));
  const url = `http://127.0.0.1:${webPort}/`;
  await Promise.race([once(grate.child.stdout as NodeJS.ReadableStream, "data"), grate.exited]);
  expect(grate.stdout()).toContain(url);

  temperatures.node2 = 95;
  await expect.poll(() => smtp.mails).toHaveLength(1);
  expect(smtp.mails[0]?.to).toEqual(["root@lab.example"]);
  const email = decodeQuotedPrintable(smtp.mails[0]?.text ?? "");
  expect(email).toContain("Subject: [grate] FIRING critical: hot on node2 (lab)");

  const page = await (await fetch(url)).text();
  const scriptPath = /<script [^>]*src="([^"]+)"/.exec(page)?.[1];
  expect(scriptPath).toBeDefined();
  const script = await fetch(new URL(scriptPath as string, url));
  expect([script.status, script.headers.get("content-type")]).toEqual([200, expect.stringContaining("javascript")]);
  expect(await script.text()).not.toBe("");

  const fetchLastValues = async () => {
    const response = await fetch(`${url}api/v1/chart?query=cpu_temp&from=-1m&step=1s`);
    expect(response.status).toBe(200);
    const { results } = (await response.json()) as ChartResponse;
    const series = results[0]?.series ?? [];
    return Object.fromEntries(series.map(({ labels, values }) => [labels["host"], values.findLast((v) => v !== null)]));
  };
  await expect.poll(fetchLastValues).toEqual({ node1: 45, node2: 95 });

  expect(await grate.stop()).toBe(0);
});
