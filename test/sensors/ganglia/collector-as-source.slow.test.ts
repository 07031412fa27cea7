/**
 * Tests a collector that reads from another collector over real connections: in full, as summaries only, and over
 * mutual TLS.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { readToken } from "../../../collector/people/token.js";
import type { CollectorServers } from "../../../collector/serve/servers.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { statusResponse } from "../../../core/wire/query-port/index.js";
import { type SourceConfig, sourcesSchema } from "../../../sensors/config.js";
import { createSource } from "../../../sensors/list.js";
import type { Source } from "../../../sensors/source.js";
import { findProgram } from "../../setup/peers.mjs";
import { makeAuthority } from "../../support/certificates.js";
import { makeServers } from "../../support/fake-servers.js";
import { readFixture } from "../../support/ganglia-documents.js";
import { sendRequest, waitUntil } from "../../support/loopback.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";

const HOSTS = 1_000;
const folder = mkdtempSync(join(tmpdir(), "grate-federation-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Builds a gmond document with many copies of one captured host, in the cluster "probe". */
function buildDocument(hosts: number, localtimeMs: number): Buffer {
  const captured = readFixture("gmond-8649.xml")
    .toString("latin1")
    .replace(/LOCALTIME="\d+"/, `LOCALTIME="${Math.floor(localtimeMs / 1_000)}"`)
    .replace(/ TN="\d+"/g, ' TN="1"');
  const [host = ""] = /<HOST [\s\S]*?<\/HOST>\n/.exec(captured) ?? [];
  const [head = "", tail = ""] = captured.split(/<HOST [\s\S]*<\/HOST>\n/);
  const formatAttributes = (i: number) => ` NAME="node${i}" IP="10.1.${i >> 8}.${i & 255}"`;
  const copies = Array.from({ length: hosts }, (_, i) => host.replace(/ NAME="[^"]*" IP="[^"]*"/, formatAttributes(i)));
  return Buffer.from(head + copies.join("") + tail, "latin1");
}

class Machine {
  readonly collector: Collector;
  readonly servers: CollectorServers;
  readonly sources: Source[] = [];

  constructor(serve: Record<string, unknown> = {}, isPlain?: () => boolean) {
    const parts = { clock: systemClock, logger: silentLogger, files: new MemoryLogFiles() };
    this.collector = new Collector({ ...parts, config: collectorSchema.parse({}), instance: "i" });
    this.servers = makeServers({
      serve,
      stateDir: folder,
      current: this.collector,
      clock: systemClock,
      self: { sources: () => this.sources.map((source) => source.health()) },
      ...(isPlain === undefined ? {} : { isPlain }),
    });
  }

  async start(): Promise<void> {
    await this.collector.start();
    await this.servers.start();
  }

  async stop(): Promise<void> {
    for (const source of this.sources) await source.stop();
    await this.servers.stop();
    await this.collector.stop();
  }

  /** Creates a source and returns it after its first poll, even if that poll failed. */
  async poll(source: Record<string, unknown>): Promise<Source> {
    const [config] = sourcesSchema.parse([{ type: "ganglia-xml", every: "60m", ...source }]);
    const created = createSource(config as SourceConfig, {
      sink: this.collector,
      clock: systemClock,
      logger: silentLogger,
    });
    this.sources.push(created);
    await created.start();
    await waitUntil(() => created.health().state !== "starting");
    return created;
  }
}

async function withMachines(
  serve: Record<string, unknown>,
  isPlain: (() => boolean) | undefined,
  body: (lower: Machine, upper: Machine) => Promise<void>,
) {
  const lower = new Machine(serve, isPlain);
  const upper = new Machine();
  await lower.start();
  await upper.start();
  try {
    await body(lower, upper);
  } finally {
    await upper.stop();
    await lower.stop();
  }
}

function populateHosts(machine: Machine, hosts: number): void {
  const nowMs = systemClock.nowMs();
  const reader = new GangliaXmlReader({ source: "gmond", sink: machine.collector });
  const report = reader.read(buildDocument(hosts, nowMs), nowMs);
  expect(report).toMatchObject({ hosts, malformed: 0, complete: true });
}

describe("a collector as a source for another collector", () => {
  it(`provides ${HOSTS} hosts in detail, or their summaries in less than 1/50 of the bytes`, async () => {
    await withMachines({ grid: "below" }, undefined, async (lower, upper) => {
      populateHosts(lower, HOSTS);
      const { dump, query } = lower.servers.ports;
      const detail = await upper.poll({ name: "detail", address: `127.0.0.1:${dump}` });
      const summary = await upper.poll({ name: "summary", address: `127.0.0.1:${query}`, take: "summary" });
      expect(detail.health()).toMatchObject({ state: "ok", message: "", malformed: 0, frames: 1 });
      expect(summary.health()).toMatchObject({ state: "ok", message: "", malformed: 0, frames: 0 });

      const summaries = upper.collector.reportedSummaries();
      const own = lower.collector.summary("probe");
      expect(summaries).toMatchObject([
        { kind: "grid", name: "below", source: "summary", tmaxS: 3_600, summary: { hostsUp: HOSTS, hostsDown: 0 } },
      ]);
      const plain = (metrics = own?.metrics ?? []) =>
        Object.fromEntries(
          metrics.map(({ meta, sum, num, decimals }) => [meta.name, [sum.toFixed(decimals), num, decimals]]),
        );
      expect(plain([...(summaries[0]?.summary.metrics ?? [])])).toEqual(plain());
      // Reading the same hosts in detail produces the same summaries.
      expect(plain([...(upper.collector.summary("probe")?.metrics ?? [])])).toEqual(plain());

      const [detailBytes = 0, summaryBytes = 0] = [detail.health().receivedBytes, summary.health().receivedBytes];
      process.stdout.write(
        `one poll of ${HOSTS} hosts: ${detailBytes} bytes in detail, ${summaryBytes} as a summary\n`,
      );
      expect(summaryBytes).toBeGreaterThan(1_000);
      expect(summaryBytes).toBeLessThan(detailBytes / 50);
    });
  });

  it("counts each host once in a three-level collector hierarchy", async () => {
    const bottom = new Machine({ grid: "bottom" });
    await bottom.start();
    populateHosts(bottom, 4);
    await withMachines({ grid: "middle" }, undefined, async (middle, top) => {
      populateHosts(middle, 6);
      await middle.poll({ name: "b", address: `127.0.0.1:${bottom.servers.ports.query}`, take: "summary" });
      const { dump, query } = middle.servers.ports;
      await top.poll({ name: "m", address: `127.0.0.1:${query}`, take: "summary" });
      const [reported] = top.collector.reportedSummaries();
      expect([reported?.name, reported?.summary.hostsUp, top.collector.reportedSummaries().length]).toEqual([
        "middle",
        10,
        1,
      ]);
      const cpus = reported?.summary.metrics.find(({ meta }) => meta.name === "cpu_num");
      expect(cpus?.num).toBe(10);
      // In detail mode, the middle level provides its own hosts and the summaries of the bottom level.
      const other = new Machine();
      await other.start();
      await other.poll({ name: "m", address: `127.0.0.1:${dump}` });
      expect(other.collector.summary("probe")?.hostsUp).toBe(6);
      expect(other.collector.reportedSummaries()).toMatchObject([
        { kind: "grid", name: "bottom", summary: { hostsUp: 4 } },
      ]);
      await other.stop();
    });
    await bottom.stop();
  });

  it("reports an error when the address is a query port that expects a request", async () => {
    await withMachines({}, undefined, async (lower, upper) => {
      const source = await upper.poll({
        name: "mistaken",
        address: `127.0.0.1:${lower.servers.ports.query}`,
        timeout: "1s",
      });
      expect(source.health().message).toMatch(
        /connected, but received nothing within 1s: is this a query port such as 8652/,
      );
    });
  });

  it("reports a source clock skew of several hours in the status and on /metrics without affecting timestamps", async () => {
    await withMachines({}, undefined, async (lower, upper) => {
      const gmond = createServer((socket) => socket.end(buildDocument(2, systemClock.nowMs() - 7 * 3_600_000)));
      await new Promise<void>((resolve) => gmond.listen(0, "127.0.0.1", resolve));
      const address = gmond.address() as { port: number };
      const source = await upper.poll({ name: "skewed", address: `127.0.0.1:${address.port}` });
      gmond.close();
      const { skewMs } = source.health();
      expect(Math.abs(skewMs + 7 * 3_600_000)).toBeLessThanOrEqual(2_000);

      const status = statusResponse.read(await sendRequest(upper.servers.ports.query, "grate:2/status\n"));
      expect(status.sources).toMatchObject([{ name: "skewed", skewMs }]);
      const authorization = `Bearer ${await readToken(join(folder, "control.token"))}`;
      const metrics = await fetch(`http://127.0.0.1:${upper.servers.ports.control}/metrics`, {
        headers: { authorization },
      });
      const text = await metrics.text();
      expect(text).toContain(`grate_source_clock_skew_seconds{source="skewed",type="ganglia-xml"} ${skewMs / 1_000}\n`);
      expect(text).toMatch(/grate_source_received_bytes_total\{source="skewed",type="ganglia-xml"\} \d{4,}\n/);
      const view = upper.collector.view("probe");
      const ages = [...(view?.columns() ?? [])].map(({ timesMs }) => (systemClock.nowMs() - (timesMs[0] ?? 0)) / 1_000);
      expect(ages.length).toBe(39);
      expect(Math.max(...ages)).toBeLessThan(60);
      expect(lower.collector.views()).toEqual([]);
    });
  });
});

const openssl = findProgram("openssl");

describe.skipIf(openssl === undefined)("a collector behind mutual TLS as a source (openssl)", () => {
  it("can be read only with a certificate signed by its CA", async () => {
    const ours = makeAuthority(folder, "ours");
    const theirs = makeAuthority(folder, "theirs");
    const tls = { ...ours.sign("below.test"), ca: ours.ca };
    const client = { ...ours.sign("above.test"), ca: ours.ca, "server-name": "below.test" };
    await withMachines(
      { tls, grid: "below" },
      () => false,
      async (lower, upper) => {
        populateHosts(lower, 3);
        const { dump, query } = lower.servers.ports;
        const detail = await upper.poll({ name: "detail", address: `127.0.0.1:${dump}`, tls: client });
        const summary = await upper.poll({
          name: "summaries",
          address: `127.0.0.1:${query}`,
          take: "summary",
          tls: client,
        });
        const untrustedClient = await upper.poll({
          name: "stranger",
          address: `127.0.0.1:${dump}`,
          tls: { ...client, ...theirs.sign("x.test") },
        });
        const plain = await upper.poll({ name: "plain", address: `127.0.0.1:${dump}`, timeout: "1s" });
        expect([detail, summary].map((source) => source.health().message)).toEqual(["", ""]);
        expect(upper.collector.summary("probe")).toMatchObject({ hostsUp: 3 });
        expect(upper.collector.reportedSummaries()).toMatchObject([{ name: "below", summary: { hostsUp: 3 } }]);
        expect([untrustedClient, plain].map((source) => source.health().state)).toEqual(["failing", "failing"]);
      },
    );
  });
});
