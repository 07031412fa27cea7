/** Scrapes an exporter over mutual TLS. Needs openssl. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NO_RESPONSE } from "../../../sensors/openmetrics/scrape.js";
import { makeAuthority } from "../../support/certificates.js";
import { idleSignal, scrapeWith } from "./scrape-support.js";

const scrape = scrapeWith({}, { timeoutMs: 500 });

test("authenticates both sides over TLS and rejects untrusted certificates", async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-scrape-"));
  const authority = makeAuthority(folder);
  const [exporter, ours] = [authority.sign("exporter"), authority.sign("grate")];
  const read = (file: string) => readFileSync(file);
  const server = createServer(
    { cert: read(exporter.cert), key: read(exporter.key), ca: read(authority.ca), requestCert: true },
    (_request, response) => response.end("a 1\n"),
  );
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  try {
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
    const peer = { ...ours, ca: authority.ca, serverName: "exporter" };
    const scrapeOverTls = (tls: typeof peer) => scrapeWith({}, { tls })(url, idleSignal);
    expect(Buffer.from((await scrapeOverTls(peer)).bytes).toString()).toBe("a 1\n");
    await expect(scrapeOverTls({ ...peer, serverName: "another" })).rejects.toThrow("its certificate is not valid for");
    await expect(scrapeOverTls({ ...peer, ca: makeAuthority(folder, "other").ca })).rejects.toThrow(
      "is not signed by tls.ca",
    );
    // When no certificates are configured, the system CAs are used.
    await expect(scrape(url, idleSignal)).rejects.toMatchObject({ problem: NO_RESPONSE });
  } finally {
    server.close();
    server.closeAllConnections();
    rmSync(folder, { recursive: true, force: true });
  }
});
