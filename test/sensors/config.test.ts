/**
 * Tests a corpus of `sources:` lists, each marked as good or bad by its file name. Each bad file begins with the
 * expected error message.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { resolveSourcePaths, sourcesSchema } from "../../sensors/config.js";
import { loadConfig } from "../support/load-config.js";

const DIRECTORY = join(import.meta.dirname, "../fixtures/sources");
const files = readdirSync(DIRECTORY);

function load(file: string) {
  const text = readFileSync(join(DIRECTORY, file), "utf8");
  return { text, result: sourcesSchema.safeParse(parse(text)) };
}

describe("sourcesSchema", () => {
  it("has a corpus of good and bad lists", () => {
    expect(files.filter((file) => file.endsWith(".good.yaml")).length).toBeGreaterThanOrEqual(5);
    expect(files.filter((file) => file.endsWith(".bad.yaml")).length).toBeGreaterThanOrEqual(20);
  });

  it.each(files.filter((file) => file.endsWith(".good.yaml")))("accepts %s", (file) => {
    expect(load(file).result.error).toBeUndefined();
  });

  it.each(files.filter((file) => file.endsWith(".bad.yaml")))("rejects %s with the expected message", (file) => {
    const { text, result } = load(file);
    const messages = result.error?.issues.map((issue) => `${issue.path.join(".") || '""'}: ${issue.message}`);
    expect(messages).toEqual([/^# expect (.*)$/m.exec(text)?.[1]]);
  });

  it("fills in defaults", () => {
    expect(load("gmond.good.yaml").result.data).toEqual([
      {
        name: "khab",
        type: "ganglia-xml",
        address: [{ host: "10.0.0.1", port: 8649 }],
        every: 15_000,
        "connect-timeout": 5_000,
        timeout: 30_000,
        "size-limit": 128 * 2 ** 20,
        take: "detail",
      },
    ]);
  });

  it("parses every key", () => {
    expect(load("all-types.good.yaml").result.data).toEqual([
      {
        name: "khab",
        type: "ganglia-xml",
        address: [
          { host: "10.0.0.1", port: 8649 },
          { host: "fd00::2", port: 8651 },
          { host: "node3.khab", port: 8649 },
        ],
        every: 15_000,
        "connect-timeout": 2_000,
        timeout: 20_000,
        "size-limit": 256 * 2 ** 20,
        take: "detail",
        rename: { unspecified: "gpu", "old grid": "Physics" },
        clusters: ["khab", "gpu"],
        expected: [{ cluster: undefined, names: ["node09", "node10", "head"] }],
        tls: { cert: "tls/grate.pem", key: "/etc/grate/key.pem", ca: "tls/ca.pem", "server-name": "gmetad.khab" },
      },
      {
        name: "khab-live",
        type: "ganglia-udp",
        cluster: "khab",
        expected: [{ cluster: undefined, names: ["node1"] }],
        listen: { host: "239.2.11.71", port: 8649 },
        interface: "eth0",
        "metadata-from": { host: "10.0.0.1", port: 8649 },
        resolve: false,
        "receive-buffer": 8 * 2 ** 20,
        allow: ["10.0.0.0/16", "192.0.2.7", "fd00::/8"],
        "request-metadata": true,
        "require-privileged-port": false,
        relays: [],
        "legacy-os": "solaris",
      },
      {
        name: "self",
        type: "sensor",
        cluster: "servers",
        every: 30_000,
        "each-core": true,
        host: "master",
        procfs: "/host/proc",
        sysfs: "/host/sys",
      },
      {
        name: "made",
        type: "emulated",
        cluster: "khab",
        hosts: 40,
        every: 10_000,
        seed: 7,
        "short-jobs": false,
        "as-of": Date.UTC(2026, 11, 17, 15, 35),
      },
    ]);
  });

  it("resolves relative certificate paths against the directory of the configuration file", () => {
    const sources = resolveSourcePaths(load("all-types.good.yaml").result.data ?? [], "/etc/grate");
    expect(sources[0]).toMatchObject({
      tls: { cert: "/etc/grate/tls/grate.pem", key: "/etc/grate/key.pem", ca: "/etc/grate/tls/ca.pem" },
    });
    expect(sources.slice(1)).toEqual(load("all-types.good.yaml").result.data?.slice(1));
  });

  it.each([
    ["rename: { a: gpu, b: gpu }", '4:26: "a" is already renamed to "gpu", and names must be unique'],
    ["rename:\n      unspecified: ''", "5:20: not a valid name: it is empty"],
    ["tls: { cert: a.pem, key: b.pem }", '4:5: "ca" is missing, expected the path of a PEM file'],
    ["take: all", '4:11: expected detail or summary, found "all"'],
  ])("reports the position of the error in %j", (line, expectedError) => {
    const text = `sources:\n  - name: khab\n    type: ganglia-xml\n    ${line}\n    address: "10.0.0.1:8649"\n`;
    const files = { read: () => Buffer.from(text), list: () => [] };
    const schema = z.strictObject({ sources: sourcesSchema });
    expect(() => loadConfig("grate.yaml", schema, { files })).toThrow(`grate.yaml:${expectedError}`);
  });

  it("can be exported as a JSON schema", () => {
    const schema = z.toJSONSchema(sourcesSchema, { io: "input" });
    expect(JSON.stringify(schema)).toContain('"const":"ganglia-udp"');
  });
});
