/** Tests `grate check` warnings for exporter configurations that are valid but inadvisable. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { check } from "../../../cli/commands/set-up/check.js";

const folder = mkdtempSync(join(tmpdir(), "grate-exporter-warnings-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a configuration file with the given source keys, and returns its path. */
function writeConfig(keys: string): string {
  const file = join(folder, "grate.yaml");
  writeFileSync(file, `sources: [{ name: a, type: openmetrics, cluster: khab, ${keys} }]\n`);
  return file;
}

function captureError(action: () => void): string {
  try {
    action();
  } catch (error) {
    return String(error);
  }
  return "";
}

const PASSWORD = "basic-auth: { user: grate, password: { env: NO_SUCH_VARIABLE } }";
const PLAIN = (hosts: string) => `the secret is sent unencrypted to ${hosts}; use https:// where TLS is supported`;

test.each<[string, string]>([
  ['basic-auth: "grate:s3cret"', 'expected { user: NAME, password: { file: "/path" } }'],
  ['basic-auth: { user: "grate:s3cret", password: { env: P } }', 'expected a name without ":"'],
  [
    "basic-auth: { user: grate, password: s3cret }",
    'expected a secret as { file: "/path" } or { env: "NAME" }, found a string',
  ],
  ["basic-auth: { user: grate, pasword: { env: P } }", 'unknown key "pasword", did you mean "password"?'],
  ["bearer-token: s3cret", 'expected a secret as { file: "/path" } or { env: "NAME" }, found a string'],
])("rejects %s without echoing a password", (keys, expected) => {
  const message = captureError(() => check(writeConfig(`targets: "n1:9100", ${keys}`), {}));
  expect(message).toContain(expected);
  expect(message).not.toContain("s3cret");
});

test.each<[string, string[]]>([
  [`targets: "node[01-40]:9100", ${PASSWORD}`, [`1:97: warning: ${PLAIN("node[01-40]")}`]],
  [`targets: ["https://n1:9100", "n2:9100"], bearer-token: { file: /t }`, [`1:111: warning: ${PLAIN("n2")}`]],
  [`url: "http://gw/{{ host }}", hosts: "n[1-9]", ${PASSWORD}`, [`1:114: warning: ${PLAIN("gw")}`]],
  [`targets: ["localhost:910", "127.0.0.1:910", "[::1]:910"], ${PASSWORD}`, []],
  [`targets: "localhost:9100", ${PASSWORD}`, [`1:95: warning: ${PLAIN("localhost")}`]],
  [`targets: "https://node[01-40]:9100", ${PASSWORD}`, []],
  [`targets: "node[01-40]:9100"`, []],
  [
    `targets: "n1:9100", ca: /no/ca.pem, ${PASSWORD}`,
    ["1:80: warning: cannot read ca: ENOENT: no such file or directory, open '/no/ca.pem'"],
  ],
])("prints the expected warnings for %s", (keys, expected) => {
  const file = writeConfig(keys);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const stdout = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    stdout.mockRestore();
  });
  expect(check(file, {})).toBe(0);
  expect(stderr.mock.calls.map(([line]) => String(line))).toEqual(expected.map((line) => `${file}:${line}\n`));
});
