/** Tests access to exporters over TLS. Needs openssl. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { beforeAll, describe, expect, test } from "vitest";
import type { AccessConfig } from "../../../sensors/openmetrics/access.js";
import { findProgram } from "../../setup/peers.mjs";
import { type Authority, makeAuthority } from "../../support/certificates.js";
import { idleSignal, scrapeWith, useTestFolder } from "./scrape-support.js";

const { getFolder, writeTestFile } = useTestFolder();

describe.skipIf(findProgram("openssl") === undefined)("an exporter that does not require a client certificate", () => {
  let authority: Authority;
  let url: string;

  beforeAll(async () => {
    authority = makeAuthority(getFolder());
    const { cert, key } = authority.sign("exporter");
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (_request, response) =>
      response.end("a 1\n"),
    );
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
    return () => {
      server.close();
      server.closeAllConnections();
    };
  });

  test("is verified against the configured CA and name", async () => {
    const { bytes } = await scrapeWith({ ca: authority.ca, "server-name": "exporter" })(url, idleSignal);
    expect(Buffer.from(bytes).toString()).toBe("a 1\n");
  });

  test.each<[string, () => AccessConfig, RegExp]>([
    ["another name", () => ({ ca: authority.ca, "server-name": "another" }), /does not match certificate's altnames/],
    ["its address instead of a name", () => ({ ca: authority.ca }), /does not match certificate's altnames/],
    ["another CA", () => ({ ca: makeAuthority(getFolder(), "other").ca, "server-name": "exporter" }), /certificate/],
    ["the system's CAs", () => ({}), /certificate/],
  ])("is rejected when verified with %s", async (_what, config, reason) => {
    await expect(scrapeWith(config())(url, idleSignal)).rejects.toThrow(reason);
  });

  test("is verified against a new CA as soon as the file changes", async () => {
    const ca = writeTestFile("ca-of-exporters.pem", readFileSync(makeAuthority(getFolder(), "old").ca, "latin1"));
    const scrape = scrapeWith({ ca, "server-name": "exporter" });
    await expect(scrape(url, idleSignal)).rejects.toThrow("certificate");
    writeFileSync(ca, readFileSync(authority.ca));
    expect(await scrape(url, idleSignal)).toMatchObject({ receivedBytes: 4 });
  });
});
