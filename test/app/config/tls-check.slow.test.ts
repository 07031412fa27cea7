/** Tests how `grate check` reports problems with the TLS files in a configuration. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { checkTlsFiles } from "../../../app/config/tls-check.js";
import { check } from "../../../cli/commands/set-up/check.js";
import { systemClock } from "../../../core/base/clock.js";
import { findProgram } from "../../setup/peers.mjs";
import { makeAuthority } from "../../support/certificates.js";

const DAY = 86_400_000;

describe.skipIf(findProgram("openssl") === undefined)("grate check validates TLS files", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-tls-check-"));
  const file = join(folder, "grate.yaml");

  beforeAll(() => {
    const authority = makeAuthority(folder);
    for (const name of ["a", "b"]) authority.sign(name);
    writeFileSync(join(folder, "text.pem"), "no certificate\n");
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Formats TLS settings from relative paths, as a user would write them. */
  const formatTls = (cert: string, key: string, ca = "ca.pem") => `{ cert: ${cert}, key: ${key}, ca: ${ca} }`;
  const VALID_TLS = formatTls("ca-a.pem", "ca-a.key");

  function checkConfig(text: string, nowMs = systemClock.nowMs()) {
    writeFileSync(file, text);
    return checkTlsFiles(loadConfiguration(file), nowMs);
  }
  const listProblems = (text: string, nowMs?: number) =>
    checkConfig(text, nowMs).problems.map(({ line, column, message }) => `${line}:${column} ${message}`);
  const getPath = (name: string) => join(folder, name);

  test("accepts valid files in every section", () => {
    const source = `[{ name: s, type: ganglia-xml, address: "h:1", tls: ${VALID_TLS} }]`;
    expect(checkConfig(`sources: ${source}\nserve: { tls: ${VALID_TLS} }\nviewer: { tls: ${VALID_TLS} }\n`)).toEqual({
      problems: [],
      warnings: [],
    });
  });

  test.each<[string, string, string]>([
    [
      "a missing certificate",
      formatTls("no.pem", "ca-a.key"),
      `1:23 cannot read serve.tls.cert: AT/no.pem: no such file`,
    ],
    ["a key that is a directory", formatTls("ca-a.pem", "."), "1:38 cannot read serve.tls.key: AT: it is a directory"],
    [
      "a key that belongs to another certificate",
      formatTls("ca-a.pem", "ca-b.key"),
      "1:38 serve.tls.key: AT/ca-b.key does not match AT/ca-a.pem",
    ],
    [
      "a CA file that is not a certificate",
      formatTls("ca-a.pem", "ca-a.key", "text.pem"),
      "1:52 serve.tls.ca: AT/text.pem cannot be used",
    ],
  ])("reports %s at the position of its configuration key", (_what, keys, expected) => {
    const [line, ...others] = listProblems(`serve: { tls: ${keys} }\n`);
    expect(line).toContain(expected.replaceAll("AT", folder));
    expect(others).toEqual([]);
  });

  test("reports problems in sources, ports and the viewer together", () => {
    const bad = formatTls("no.pem", "no.key", "no-ca.pem");
    const source = `  - { name: s, type: ganglia-xml, address: "h:1", tls: ${bad} }`;
    const problems = listProblems(`sources:\n${source}\nserve: { tls: ${bad} }\nviewer: { tls: ${bad} }\n`);
    expect(problems.map((line) => line.replace(/ cannot read ([a-z.]+): .*/, " $1"))).toEqual([
      "2:64 sources.tls.cert",
      "2:77 sources.tls.key",
      "2:89 sources.tls.ca",
      "3:23 serve.tls.cert",
      "3:36 serve.tls.key",
      "3:48 serve.tls.ca",
      "4:24 viewer.tls.cert",
      "4:37 viewer.tls.key",
      "4:49 viewer.tls.ca",
    ]);
  });

  test.each<[string, number, RegExp]>([
    [
      "has expired",
      3 * DAY,
      /^1:23 serve\.tls\.cert: .*ca-a\.pem expired on \d{4}-\d\d-\d\d \d\d:\d\d UTC; renew the certificate/,
    ],
    [
      "is not valid yet",
      -2 * DAY,
      /^1:23 serve\.tls\.cert: .*ca-a\.pem is not valid before \d{4}-.* UTC; is this machine's clock/,
    ],
  ])("reports both the certificate and its CA when the certificate %s", (_what, offsetMs, expected) => {
    const [cert, ca, ...others] = listProblems(`serve: { tls: ${VALID_TLS} }\n`, systemClock.nowMs() + offsetMs);
    expect(cert).toMatch(expected);
    expect(ca).toMatch(/^1:52 serve\.tls\.ca: /);
    expect(others).toEqual([]);
  });

  test("warns, but does not fail, when other users can read a key", () => {
    chmodSync(getPath("ca-b.key"), 0o644);
    const { problems, warnings } = checkConfig(`serve: { tls: ${formatTls("ca-b.pem", "ca-b.key")} }\n`);
    expect(problems).toEqual([]);
    expect(warnings).toMatchObject([{ line: 1, column: 38, message: expect.stringContaining("has mode 0644") }]);
  });

  test("treats a TLS problem like any other configuration error and prints nothing to stdout", () => {
    const source = "sources: [{ name: here, type: sensor, cluster: here }]\n";
    writeFileSync(file, `serve: { tls: ${formatTls("no.pem", "ca-a.key")} }\n${source}`);
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    try {
      expect(() => check(file, {})).toThrow(`${file}:1:23: cannot read serve.tls.cert: ${getPath("no.pem")}`);
      expect(write).not.toHaveBeenCalled();
      writeFileSync(file, `serve: { tls: ${VALID_TLS} }\n${source}`);
      expect(check(file, {})).toBe(0);
      expect(write).toHaveBeenCalledTimes(1);
    } finally {
      write.mockRestore();
    }
  });
});
