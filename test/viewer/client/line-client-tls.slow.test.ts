/** Tests requests to a collector that requires client certificates. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import type { TlsPeer } from "../../../core/net/tls-client.js";
import { ControlClient } from "../../../viewer/client/control-client.js";
import { sendLine } from "../../../viewer/client/line-client.js";
import { findProgram } from "../../setup/peers.mjs";
import { makeAuthority } from "../../support/certificates.js";

const NAME = "collector.test";
const hasOpenssl = findProgram("openssl") !== undefined;

describe.skipIf(!hasOpenssl)(hasOpenssl ? "a query over TLS" : "a query over TLS (openssl is not installed)", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-viewer-tls-"));
  const ours = makeAuthority(folder, "ours");
  const own = ours.sign(NAME);
  const viewer = ours.sign("viewer");
  const stranger = makeAuthority(folder, "theirs").sign("stranger");
  let server: Server;
  let port = 0;

  beforeAll(async () => {
    const [cert, key, ca] = [own.cert, own.key, ours.ca].map((file) => readFileSync(file, "latin1")) as [
      string,
      string,
      string,
    ];
    server = createServer({ cert, key, ca, requestCert: true, rejectUnauthorized: true }, (socket) => {
      socket.on("error", () => {});
      socket.once("data", (request) => {
        const [line = ""] = request.toString().split("\r\n");
        const isHttp = line.endsWith("HTTP/1.1");
        socket.end(isHttp ? 'HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n{"n":1}' : `answer to ${line.trim()}`);
      });
    });
    server.on("tlsClientError", () => {});
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    port = (server.address() as AddressInfo).port;
  });
  afterAll(() => {
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /**
   * Sends a request to 0.0.0.0, which reaches this machine but is not a loopback address. Loopback always uses plain
   * TCP.
   */
  const send = (overrides: Partial<TlsPeer> = {}, host = "0.0.0.0") =>
    sendLine("grate:2/status", {
      address: { host, port },
      clock: systemClock,
      totalLimitMs: 10_000,
      signal: new AbortController().signal,
      tls: { cert: viewer.cert, key: viewer.key, ca: ours.ca, serverName: NAME, ...overrides },
    });

  it("presents the client certificate and reads the response", async () => {
    await expect(send()).resolves.toBe("answer to grate:2/status");
  });

  describe("requests to the control port", () => {
    const read = (overrides: Partial<TlsPeer> = {}) => {
      const tls = { cert: viewer.cert, key: viewer.key, ca: ours.ca, serverName: NAME, ...overrides };
      const client = new ControlClient({ host: "0.0.0.0", port }, async () => "t0ken", systemClock, tls);
      return client.read("/jobs", {}, z.object({ n: z.number() }));
    };

    it("gets a response", async () => {
      expect(await read()).toEqual({ n: 1 });
    });

    it.each<[what: string, overrides: () => Partial<TlsPeer>, message: string]>([
      [
        "another collector's name",
        () => ({ serverName: "other.test" }),
        'its certificate is not valid for "other.test"',
      ],
      ["a rejected certificate", () => ({ cert: stranger.cert, key: stranger.key }), stranger.cert],
      ["a missing file", () => ({ ca: "/nowhere/ca.pem" }), "tls.ca: /nowhere/ca.pem"],
    ])("reports the cause of the failure for %s", async (_label, more, message) => {
      await expect(read(more())).rejects.toThrow(message);
    });
  });

  it("suggests what may be missing when there is no certificate", async () => {
    const pending = sendLine("grate:2/status", {
      address: { host: "0.0.0.0", port },
      clock: systemClock,
      totalLimitMs: 10_000,
      signal: new AbortController().signal,
    });
    await expect(pending).rejects.toThrow(
      /closed without a response; is this machine in the collector's serve\.allow, .*viewer\.tls/,
    );
  });

  it("rejects a collector with a different name", async () => {
    await expect(send({ serverName: "other.test" })).rejects.toThrow('its certificate is not valid for "other.test"');
  });

  it("reports which certificate the collector does not accept", async () => {
    await expect(send({ cert: stranger.cert, key: stranger.key })).rejects.toThrow(stranger.cert);
  });

  it("reports the name of a missing file", async () => {
    await expect(send({ key: "/nowhere/viewer.key" })).rejects.toThrow("tls.key: /nowhere/viewer.key");
  });

  it("uses plain TCP on the same machine, where no certificate is required", async () => {
    await expect(send({}, "127.0.0.1")).rejects.toThrow(/closed|reset/);
  });
});
