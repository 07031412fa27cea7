/** A source must not point at one of the collector's own ports, or the collector would read its own output. */
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { findOwnPortProblems, listOwnAddresses } from "../../../app/config/own-ports.js";
import { collectorSchema } from "../../../collector/config.js";
import type { ConfigError } from "../../../core/base/errors.js";
import { sourcesSchema } from "../../../sensors/config.js";

const THIS_MACHINE = ["head", "127.0.0.1", "::1", "10.0.0.5", "fd00::5"];

function findProblems(address: string | readonly string[], serve: object = {}) {
  const sources = sourcesSchema.parse([{ name: "s", type: "ganglia-xml", address }]);
  return findOwnPortProblems({ sources, serve: collectorSchema.parse({ serve }).serve }, THIS_MACHINE);
}

describe("rejects a source", () => {
  test.each<[string, string, object, string]>([
    ["that points at the dump port", "127.0.0.1:8661", {}, "dump"],
    ["that points at the query port", "127.0.0.1:8662", {}, "query"],
    ["that points at the control port", "127.0.0.1:8663", {}, "control"],
    ["that points at the collector by host name", "localhost:8661", {}, "dump"],
    ["that points at 0.0.0.0, which means loopback on Linux", "0.0.0.0:8661", {}, "dump"],
    ["that points at the interface the collector listens on", "10.0.0.5:8661", { dump: "10.0.0.5:8661" }, "dump"],
    ["that reaches a wildcard listener via loopback", "127.0.0.1:8661", { dump: "0.0.0.0:8661" }, "dump"],
    [
      "that reaches a wildcard listener via another loopback address",
      "127.1.2.3:8661",
      { dump: "0.0.0.0:8661" },
      "dump",
    ],
    ["that reaches a wildcard listener via an interface address", "10.0.0.5:8661", { dump: "0.0.0.0:8661" }, "dump"],
    ["that reaches a wildcard listener via an IPv6 interface address", "[fd00::5]:8661", { dump: "[::]:8661" }, "dump"],
    ["that reaches a wildcard listener via this machine's name", "head:8661", { dump: "0.0.0.0:8661" }, "dump"],
    ["that uses an IPv4-mapped IPv6 address", "[::ffff:127.0.0.1]:8661", {}, "dump"],
  ])("%s", (_what, address, serve, port) => {
    const [problem, ...others] = findProblems(address, serve);
    expect(others).toEqual([]);
    expect(problem?.path).toEqual(["sources", 0, "address"]);
    expect(problem?.message).toContain(`is serve.${port} of this collector, which would poll itself; expected a gmond`);
  });

  test("that lists the collector among several addresses, and identifies the offending address", () => {
    expect(findProblems(["10.0.0.9:8649", "127.0.0.1:8661"])).toMatchObject([{ path: ["sources", 0, "address", 1] }]);
  });

  test("whose metadata-from address points at the collector", () => {
    const channel = { name: "s", type: "ganglia-udp", cluster: "c", listen: "239.2.11.71:8649" };
    const sources = sourcesSchema.parse([{ ...channel, "metadata-from": "127.0.0.1:8661" }]);
    const { serve } = collectorSchema.parse({});
    expect(findOwnPortProblems({ sources, serve }, THIS_MACHINE)).toMatchObject([
      { path: ["sources", 0, "metadata-from"] },
    ]);
  });
});

describe("accepts a source", () => {
  test.each<[string, string, object]>([
    ["on another port", "127.0.0.1:8649", {}],
    ["on another machine with the same port", "10.0.0.9:8661", { dump: "0.0.0.0:8661" }],
    ["on an address that the collector does not listen on", "10.0.0.5:8661", {}],
    ["on a loopback address that the collector does not listen on", "127.0.0.2:8661", {}],
    ["with a name that would have to be resolved", "khab:8661", { dump: "0.0.0.0:8661" }],
    ["when the collector uses an ephemeral port", "127.0.0.1:8661", { dump: "127.0.0.1:0" }],
  ])("%s", (_what, address, serve) => {
    expect(findProblems(address, serve)).toEqual([]);
  });
});

test("detects the name and addresses of this machine", () => {
  expect(listOwnAddresses()).toEqual(expect.arrayContaining(["127.0.0.1"]));
  expect(listOwnAddresses().length).toBeGreaterThan(1);
});

test("every command rejects a source that points at the collector, and reports its position in the file", () => {
  const text = "sources:\n  - { name: a, type: ganglia-xml, address: [127.0.0.1:8649, 127.0.0.1:8661] }\n";
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  let problems: ConfigError["problems"] = [];
  try {
    loadConfiguration("g.yaml", { files: { read: () => new TextEncoder().encode(text), list } });
  } catch (error) {
    ({ problems } = error as ConfigError);
  }
  expect(problems).toMatchObject([
    { line: 2, column: 61, message: expect.stringContaining("is serve.dump of this collector") },
  ]);
});
