import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { storageSchema } from "../../../storage/config.js";
import { remoteSchema } from "../../../storage/remote/config.js";
import { loadConfig } from "../../support/load-config.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const WRITE = "http://vm:8428/api/v1/write";

test("applies the defaults", () => {
  expect(remoteSchema.parse({ write: WRITE })).toEqual({
    write: WRITE,
    prefix: "ganglia_",
    labels: {},
    headers: {},
    timeout: 30_000,
    "samples-per-request": 2_000,
  });
});

describe("valid configurations", () => {
  const cases: [name: string, input: Record<string, unknown>][] = [
    [
      "https with a path and a query",
      { write: "https://m.example.org/push?x=1", query: "https://m.example.org/prometheus" },
    ],
    ["an IPv6 address", { write: "http://[::1]:8428/api/v1/write" }],
    ["labels", { labels: { site: "north", _a9: "ü" } }],
    ["a tenant", { headers: { "X-Scope-OrgID": "khab" } }],
    ["a secret header", { headers: { "X-Key": { file: "/k" } } }],
    ["user and password", { "basic-auth": { user: "u", password: { file: "/p" } } }],
    ["a token", { "bearer-token": { file: "/t" } }],
    ["a date", { since: "2024-02-29" }],
  ];
  test.each(cases)("accepts %s", (_, input) => {
    expect(remoteSchema.safeParse({ write: WRITE, ...input }).error?.message).toBeUndefined();
  });
});

describe("invalid configurations", () => {
  const cases: [name: string, input: Record<string, unknown>, expectedText: string][] = [
    ["a missing address", { write: undefined }, "expected a URL"],
    ["an address with only host and port", { write: "vm:8428" }, "expected a URL"],
    ["an unsupported scheme", { write: "ftp://vm/x" }, "expected a URL"],
    ["a user in the address", { write: "http://u:p@vm/x" }, "basic-auth"],
    ["an unknown key", { wrlte: 1 }, "wrlte"],
    ["a reserved label", { labels: { cluster: "x" } }, "cluster, host, metric"],
    ["an internal label of the server", { labels: { __tenant__: "x" } }, "begin with __"],
    ["a label with a dash", { labels: { "a-b": "x" } }, "a label name"],
    ["an empty label", { labels: { a: "" } }, "a"],
    ["a prefix with a dash", { prefix: "a-" }, "letters, digits and _"],
    ["a header that Grate sets", { headers: { "Content-Type": "x" } }, "set by Grate"],
    ["a header with a line break", { headers: { a: "x\r\nb: y" } }, "printable ASCII"],
    ["a password in the configuration", { "basic-auth": { user: "u", password: "p" } }, "secret"],
    [
      "both a password and a token",
      { "basic-auth": { user: "u", password: { file: "/p" } }, "bearer-token": { file: "/t" } },
      "mutually exclusive",
    ],
    ["a limit of zero samples per request", { "samples-per-request": 0 }, "samples-per-request"],
    ["an invalid date", { since: "2023-02-29" }, "expected a date"],
  ];
  test.each(cases)("rejects %s", (_, input, expectedText) => {
    expect(remoteSchema.safeParse({ write: WRITE, ...input }).error?.message).toContain(expectedText);
  });
});

test("includes the location in error messages", () => {
  const directory = createTemporaryDirectory();
  const file = join(directory.path, "grate.yaml");
  writeFileSync(file, "storage:\n  remote:\n    write: vm:8428\n    labels: { host: x }\n    since: today\n");
  const load = () => loadConfig(file, z.strictObject({ storage: storageSchema }));
  expect(load).toThrow(`${file}:3:12: `);
  expect(load).toThrow(`${file}:4:15: `);
  expect(load).toThrow(`${file}:5:12: `);
  directory.remove();
});
