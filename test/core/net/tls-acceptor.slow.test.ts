/**
 * Tests ports with mutual TLS from a remote machine's point of view. The tests use the loopback interface, but it is
 * not treated as local.
 */
import { once } from "node:events";
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { CollectorServers } from "../../../collector/serve/servers.js";
import { createLogger } from "../../../core/base/log.js";
import type { PortCounters } from "../../../core/net/counters.js";
import { findProgram } from "../../setup/peers.mjs";
import { type Authority, type CertificateFiles, makeAuthority } from "../../support/certificates.js";
import { createMeta, FakeCluster } from "../../support/fake-cluster.js";
import { FakeCurrentState } from "../../support/fake-current-state.js";
import { makeServers } from "../../support/fake-servers.js";
import { openConnection, sendRequest, waitForClose, waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const ZERO_COUNTS = { answered: 0, refused: 0, busy: 0, rejected: 0, slow: 0, left: 0 };
const START_MS = 1_795_291_000_000;

describe.skipIf(findProgram("openssl") === undefined)("ports with serve.tls", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-tls-"));
  let ours: Authority;
  let server: CertificateFiles;
  let client: CertificateFiles;
  let untrusted: CertificateFiles;
  let servers: CollectorServers | undefined;

  beforeAll(() => {
    ours = makeAuthority(folder, "ours");
    [server, client] = [ours.sign("server"), ours.sign("client")];
    untrusted = makeAuthority(folder, "theirs").sign("client");
  });
  afterEach(() => servers?.stop());
  afterAll(() => rmSync(folder, { recursive: true }));

  /**
   * Creates the servers without starting them.
   * @param plain "loopback" uses the normal rule for local clients; "nobody" treats the loopback interface as another
   *   machine
   */
  function createServers(serve: Record<string, unknown> = {}, plain: "loopback" | "nobody" = "nobody") {
    const clock = new VirtualClock(START_MS);
    const lines: string[] = [];
    const khab = new FakeCluster("khab").frame(1, START_MS);
    khab.host("n1");
    for (let i = 0; i < 500; i++) khab.set("n1", createMeta(`m${i}`), i);
    const current = new FakeCurrentState();
    current.clusters.push(khab);
    const tls = { cert: server.cert, key: server.key, ca: ours.ca };
    servers = makeServers({
      serve: { tls, ...serve },
      ...(plain === "loopback" ? {} : { isPlain: () => false }),
      stateDir: folder,
      current,
      clock,
      logger: createLogger("test", "warn", { write: (line) => void lines.push(line) }),
    });
    return { servers, clock, lines };
  }

  async function startServers(...args: Parameters<typeof createServers>) {
    const fixture = createServers(...args);
    await fixture.servers.start();
    return { ...fixture, ...fixture.servers.ports };
  }

  /** Sends a line, and returns the response or the reason for the failure. */
  async function sendOverTls(
    port: number,
    line: string,
    certificate: CertificateFiles | undefined,
    overrides: ConnectionOptions = {},
  ) {
    const identity =
      certificate === undefined ? {} : { cert: readFileSync(certificate.cert), key: readFileSync(certificate.key) };
    const socket = connectTls({
      port,
      host: "127.0.0.1",
      servername: "server",
      ca: readFileSync(ours.ca),
      ...identity,
      ...overrides,
    });
    let failure = "";
    let text = "";
    socket.on("error", (error: NodeJS.ErrnoException) => {
      failure = error.code ?? error.message;
    });
    socket.setEncoding("latin1").on("data", (part: string) => {
      text += part;
    });
    if (line !== "") socket.write(line);
    await new Promise((resolve) => socket.once("close", resolve));
    return { text, failure };
  }

  /** Returns the port's statistics after all its clients have disconnected. */
  async function getConnectionStats(port: "dump" | "query"): Promise<PortCounters["connections"]> {
    const getCounters = (): PortCounters => {
      const { [port]: found } = (servers as CollectorServers).counters;
      return found;
    };
    await waitUntil(() => getCounters().clients === 0);
    return getCounters().connections;
  }

  test("a peer with a valid certificate receives complete responses from both ports", async () => {
    const { dump, query } = await startServers();
    const dumpResponse = await sendOverTls(dump, "", client);
    expect(dumpResponse.text).toMatch(/^<\?xml[\s\S]*<\/GANGLIA_XML>\n$/);
    expect(dumpResponse.failure).toBe("");
    const queryResponse = await sendOverTls(query, "/khab/n1/m7\n", client);
    expect(queryResponse.text).toContain('<METRIC NAME="m7" VAL="7"');
    expect((await sendOverTls(query, "GET /khab HTTP/1.0\r\n\r\n", client)).text).toContain("</GANGLIA_XML>");
    expect((await sendOverTls(query, "grate:2/status\n", client)).text).toMatch(/^{"grate":2,[\s\S]*}\n$/);
    expect(await getConnectionStats("dump")).toEqual({ ...ZERO_COUNTS, answered: 1 });
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, answered: 3 });
  });

  test("the control port also requires a certificate before it checks tokens", async () => {
    const { control, lines } = await startServers();
    const request = "GET /livez HTTP/1.0\r\n\r\n";
    expect((await sendOverTls(control, request, client)).text).toMatch(/^HTTP\/1\.1 200 OK.*\r\n\r\nok\n$/s);
    for (const other of [untrusted, undefined]) expect((await sendOverTls(control, request, other)).text).toBe("");
    expect(await sendRequest(control, request)).toBe("");
    expect(lines.join("")).toContain("rejected a peer without a certificate signed by serve.tls.ca");
  });

  test("supports TLS 1.2 but not 1.1", async () => {
    const { query } = await startServers();
    expect((await sendOverTls(query, "/khab\n", client, { maxVersion: "TLSv1.2" })).text).toContain("</GANGLIA_XML>");
    const tls11 = { minVersion: "TLSv1.1", maxVersion: "TLSv1.1", ciphers: "DEFAULT@SECLEVEL=0" } as const;
    expect((await sendOverTls(query, "/khab\n", client, tls11)).text).toBe("");
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, answered: 1, refused: 1 });
  });

  test.each<[string, () => CertificateFiles | undefined]>([
    ["no certificate", () => undefined],
    ["a certificate from another CA", () => untrusted],
  ])("a peer with %s is rejected, counted, and logged once a minute", async (_name, identity) => {
    const { dump, query, lines } = await startServers();
    for (let i = 0; i < 3; i++) {
      expect((await sendOverTls(query, "/khab\n", identity())).text).toBe("");
    }
    expect((await sendOverTls(dump, "", identity())).text).toBe("");
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, refused: 3 });
    expect(await getConnectionStats("dump")).toEqual({ ...ZERO_COUNTS, refused: 1 });
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      expect.objectContaining({ port: "query", peer: "127.0.0.1", reason: expect.stringMatching(/./) }),
      expect.objectContaining({ port: "dump" }),
    ]);
  });

  test.each<[string, string]>([
    ["a plain query", "/khab\n"],
    ["plain HTTP", "GET / HTTP/1.0\r\n\r\n"],
    ["junk", "\u0016\u0003junk\n".repeat(1_000)],
  ])("%s is rejected", async (_name, request) => {
    const { query } = await startServers();
    expect(await sendRequest(query, request)).not.toContain("GANGLIA");
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, refused: 1 });
  });

  test.each(["dump", "query"] as const)(
    "a silent peer is disconnected from %s at the handshake deadline",
    async (name) => {
      const fixture = await startServers();
      const silent = await openConnection(fixture[name]);
      await waitUntil(() => fixture.servers.counters[name].clients === 1);
      await fixture.clock.advance(9_999);
      expect(fixture.servers.counters[name].clients).toBe(1);
      const disconnected = waitForClose(silent);
      await fixture.clock.advance(1);
      await disconnected;
      expect(await getConnectionStats(name)).toEqual({ ...ZERO_COUNTS, refused: 1 });
      expect(fixture.lines.join()).toContain("no TLS handshake within 10 s");
    },
  );

  test("releases resources when a peer disconnects during the handshake", async () => {
    const { query, clock, servers: stopping } = await startServers();
    // The servers always have a timer that expires credentials.
    const idleTimers = clock.pendingTimers;
    const leavingPeer = await openConnection(query);
    leavingPeer.write(Buffer.from("16030100c8010000c40303", "hex"));
    await waitUntil(() => stopping.counters.query.clients === 1);
    leavingPeer.destroy();
    await clock.advance(10_000);
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, refused: 1 });
    expect(clock.pendingTimers).toBe(idleTimers);
  });

  test("disconnects a TLS client that stops reading, like any other client", async () => {
    const { query, clock, servers: fixture } = await startServers();
    const stalledClient: TLSSocket = connectTls({
      port: query,
      host: "127.0.0.1",
      servername: "server",
      ca: readFileSync(ours.ca),
      cert: readFileSync(client.cert),
      key: readFileSync(client.key),
      // With TLS 1.2, the client completes the handshake after the server; with TLS 1.3, it completes first.
      maxVersion: "TLSv1.2",
    });
    stalledClient.on("error", () => {});
    await once(stalledClient, "secureConnect");
    await waitUntil(() => fixture.counters.query.clients === 1);
    await clock.advance(10_000);
    await waitUntil(() => fixture.counters.query.clients === 0);
    expect(fixture.counters.query.connections).toEqual({ ...ZERO_COUNTS, slow: 1 });
    stalledClient.destroy();
  });

  test("local clients such as gstat and ganglia-web can use plain TCP", async () => {
    const { dump, query } = await startServers({}, "loopback");
    expect(await sendRequest(dump, "\n")).toMatch(/<\/GANGLIA_XML>\n$/);
    expect(await sendRequest(query, "/khab\n")).toMatch(/<\/GANGLIA_XML>\n$/);
    expect(await getConnectionStats("query")).toEqual({ ...ZERO_COUNTS, answered: 1 });
  });

  test("stop() disconnects all clients, even mid-handshake, and cancels all timers", async () => {
    const { query, clock, servers: stopping } = await startServers();
    const silent = await openConnection(query);
    await waitUntil(() => stopping.counters.query.clients === 1);
    const disconnected = waitForClose(silent);
    await stopping.stop();
    await disconnected;
    await waitUntil(() => stopping.counters.query.clients === 0);
    expect(clock.pendingTimers).toBe(0);
  });

  test("rejects other machines until a missing TLS file appears", async () => {
    const key = join(folder, "late.key");
    const { query, clock, lines } = await startServers({ tls: { cert: server.cert, key, ca: ours.ca } });
    expect(lines.join("")).toContain(`cannot read serve.tls.key: ${key}: no such file`);
    await waitForClose(await openConnection(query));
    expect(lines.join("")).toContain("our own certificate has not been loaded");

    copyFileSync(server.key, key);
    await clock.advance(1_000);
    expect((await sendOverTls(query, "/\n", client)).text).toContain("<GANGLIA_XML");
  });

  test("warns at startup about a key that others can read", async () => {
    chmodSync(server.key, 0o644);
    const { lines } = await startServers();
    chmodSync(server.key, 0o600);
    expect(lines.map((line) => JSON.parse(line).msg)).toEqual([
      `serve.tls.key: ${server.key} has mode 0644: other users can access it, expected 0600`,
    ]);
  });
});
