/** Tests webhooks over TLS. Needs openssl. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findProgram } from "../../setup/peers.mjs";
import { makeAuthority } from "../../support/certificates.js";
import { startHttpServer } from "../../support/http-server.js";
import { createTestReceiver, deliver } from "./notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-webhook-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.skipIf(findProgram("openssl") === undefined)(
  "reports each connection step, and rejects an untrusted certificate",
  async () => {
    const steps: string[] = [];
    const plain = await startHttpServer();
    await deliver(createTestReceiver({ type: "webhook", url: plain.url }), undefined, steps);
    const port = plain.host.split(":")[1];
    expect(steps).toEqual([`connected to 127.0.0.1 port ${port}`, "received 200 OK"]);

    const { cert, key } = makeAuthority(folder).sign("localhost");
    const { readFileSync } = await import("node:fs");
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }).listen(0, "127.0.0.1");
    await new Promise((resolve) => server.once("listening", resolve));
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { deferred } = await deliver(createTestReceiver({ type: "webhook", url }));
    expect(deferred[0]?.reason).toContain("certificate");
    server.close();
  },
);
