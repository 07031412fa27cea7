/** Scrapes a real node_exporter whose web.config.yml sets a password and a certificate from a private CA. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createAccess } from "../../../sensors/openmetrics/access.js";
import { createScrape, describeStatus, type Scrape } from "../../../sensors/openmetrics/scrape.js";
import { findProgram } from "../../setup/peers.mjs";
import { makeAuthority } from "../../support/certificates.js";
import { findFreePort } from "../../support/loopback.js";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";

const PROGRAM = "prometheus-node-exporter";
/** "s3cret", hashed with bcrypt. */
const HASH = "$2b$04$abcdefghijklmnopqrstuuLZYjhNQAOdpbzt4WxWlUHjv1wsyH5DG";
const COLLECTORS = ["--collector.disable-defaults", "--collector.loadavg", "--web.disable-exporter-metrics"];
const neverAborted = new AbortController().signal;

const isMissing = [PROGRAM, "openssl"].some((program) => findProgram(program) === undefined);

describe.skipIf(isMissing)("node_exporter with a web.config.yml", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-node-exporter-"));
  let exporter: RunningProcess;
  let url: string;
  let scrapeWith: (password: string) => Scrape;

  beforeAll(async () => {
    const authority = makeAuthority(folder);
    const { cert, key } = authority.sign("node_exporter");
    const webConfig = join(folder, "web.config.yml");
    const tls = `tls_server_config: { cert_file: ${cert}, key_file: ${key} }`;
    writeFileSync(webConfig, `${tls}\nbasic_auth_users: { grate: "${HASH}" }\n`);
    const address = `127.0.0.1:${await findFreePort()}`;
    const web = [`--web.listen-address=${address}`, `--web.config.file=${webConfig}`];
    exporter = startProcess(PROGRAM, [...web, ...COLLECTORS]);
    url = `https://${address}/metrics`;
    scrapeWith = (password) => {
      const file = join(folder, "password");
      writeFileSync(file, `${password}\n`);
      const basic = { user: "grate", password: { file } };
      const access = createAccess({ "basic-auth": basic, ca: authority.ca, "server-name": "node_exporter" });
      return createScrape({ clock: systemClock, timeoutMs: 5_000, sizeLimitBytes: 2 ** 20, tls: undefined, access });
    };
    await vi.waitFor(() => expect(exporter.stderr()).toContain("Listening on"), 10_000);
  });
  afterAll(async () => {
    await exporter.stop();
    rmSync(folder, { recursive: true });
  });

  test("scrapes the exporter with the correct password", async () => {
    const { bytes } = await scrapeWith("s3cret")(url, neverAborted);
    expect(Buffer.from(bytes).toString()).toMatch(/^node_load1 [\d.]+$/m);
  });

  test("reports a wrong password", async () => {
    await expect(scrapeWith("another")(url, neverAborted)).rejects.toMatchObject({ problem: describeStatus(401) });
  });
});
