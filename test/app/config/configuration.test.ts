/** Tests configuration processing beyond schema validation. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";

const folder = mkdtempSync(join(tmpdir(), "grate-configuration-"));
const file = join(folder, "grate.yaml");

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function load(text: string) {
  writeFileSync(file, text);
  return loadConfiguration(file).config;
}

describe("relative certificate paths are resolved against the configuration file's directory", () => {
  const tlsYaml = "{ cert: tls/a.pem, key: /etc/a.key, ca: tls/ca.pem }";
  const expectedTls = { cert: join(folder, "tls/a.pem"), key: "/etc/a.key", ca: join(folder, "tls/ca.pem") };

  it("resolves the paths in serve.tls", () =>
    expect(load(`serve: { tls: ${tlsYaml} }`).serve.tls).toEqual(expectedTls));
  it("resolves the paths in viewer.tls", () =>
    expect(load(`viewer: { tls: ${tlsYaml} }`).viewer.tls).toEqual(expectedTls));
  it("resolves the paths in a source's TLS settings", () => {
    const { sources } = load(`sources: [{ name: a, type: ganglia-xml, address: "h:1", tls: ${tlsYaml} }]`);
    expect(sources).toMatchObject([{ tls: expectedTls }]);
  });
});
