import { describe, expect, test } from "vitest";
import { EntryReader } from "../../../../sensors/scheduler/entry-reader.js";
import * as sinfo from "../../../../sensors/scheduler/slurm/nodes.js";
import { formatNodesDocument, VERSIONS } from "./documents.js";

function parseNodes(text: string) {
  const entries = new EntryReader();
  return { nodes: sinfo.parseNodes(text, entries), warning: entries.warning };
}

const parseOne = (states: readonly string[], allocated = 0) =>
  parseNodes(formatNodesDocument("23.02", [{ name: "cn001", states, allocated }])).nodes[0];

describe("parseNodes", () => {
  test.each(VERSIONS)("parses all fields of a node in version %s", (version) => {
    const text = formatNodesDocument(version, [
      {
        name: "cn001",
        states: ["IDLE", "DRAIN"],
        reason: "bad memory",
        reasonUser: "alice",
        reasonTimeS: 1_766_390_000,
        partitions: ["batch", "long"],
        features: ["avx512", "ib"],
      },
      { name: "cn002", states: ["MIXED"], cpus: 128, allocated: 32 },
    ]);
    expect(parseNodes(text)).toEqual({
      warning: "",
      nodes: [
        {
          name: "cn001",
          state: "drained",
          reason: "bad memory",
          reasonBy: "alice",
          reasonSinceMs: 1_766_390_000_000,
          cores: 64,
          allocatedCores: 0,
          partitions: ["batch", "long"],
          features: ["avx512", "ib"],
        },
        {
          name: "cn002",
          state: "available",
          reason: "",
          reasonSinceMs: 0,
          cores: 128,
          allocatedCores: 32,
          partitions: ["batch"],
          features: [],
        },
      ],
    });
  });

  test.each([
    [["IDLE"], "available"],
    [["ALLOCATED"], "available"],
    [["MIXED", "PLANNED"], "available"],
    [["IDLE", "CLOUD", "POWERED_DOWN"], "powered-down"],
    [["IDLE", "POWERING_DOWN"], "powered-down"],
    [["DOWN", "CLOUD", "POWERED_DOWN"], "down"],
    [["MIXED", "POWER_DOWN"], "available"],
    [["IDLE", "POWER_DOWN"], "powered-down"],
    [["IDLE", "CLOUD", "POWERING_UP"], "rebooting"],
    [["DOWN", "REBOOT_ISSUED"], "rebooting"],
    [["ALLOCATED", "REBOOT_REQUESTED"], "available"],
    [["IDLE", "REBOOT_REQUESTED"], "rebooting"],
    [["DOWN", "REBOOT_REQUESTED", "NOT_RESPONDING"], "down"],
    [["DOWN", "DRAIN", "REBOOT_REQUESTED", "NOT_RESPONDING"], "drained"],
    [["DOWN", "REBOOT_ISSUED", "NOT_RESPONDING"], "rebooting"],
    [["IDLE", "MAINTENANCE"], "maintenance"],
    [["DOWN", "MAINTENANCE", "NOT_RESPONDING"], "maintenance"],
    [["IDLE", "DRAIN"], "drained"],
    [["DOWN", "DRAIN", "NOT_RESPONDING"], "drained"],
    [["ALLOCATED", "DRAIN"], "draining"],
    [["IDLE", "COMPLETING", "DRAIN"], "draining"],
    [["DOWN", "NOT_RESPONDING"], "down"],
    [["IDLE", "NOT_RESPONDING"], "down"],
    [["DOWN", "RESERVED"], "down"],
    [["IDLE", "RESERVED"], "reserved"],
    [["FUTURE"], "unknown"],
    [["UNKNOWN"], "unknown"],
    [["SOMETHING_NEW"], "unknown"],
    [[], "unknown"],
  ])("maps the states %j to %s", (states, expected) => {
    expect(parseOne(states)?.state).toBe(expected);
  });

  test("reports a drained node with allocated cores as draining, regardless of its base state", () => {
    expect(parseOne(["IDLE", "DRAIN"], 2)?.state).toBe("draining");
  });

  test("distinguishes a node that is draining for a reboot", () => {
    expect(parseOne(["MIXED", "DRAIN", "REBOOT_REQUESTED"])).toMatchObject({
      state: "draining",
      isRebootPending: true,
    });
    expect(parseOne(["MIXED", "DRAIN"])).not.toHaveProperty("isRebootPending");
  });

  test("splits rows that cover several nodes, which sinfo prints without --Node", () => {
    const row = {
      node: { state: ["ALLOCATED"] },
      nodes: { nodes: ["cn[001-002]", "cn007"] },
      cpus: { total: 96, allocated: 96 },
      partition: { name: "batch" },
    };
    const { nodes } = parseNodes(JSON.stringify({ sinfo: [row] }));
    expect(nodes.map(({ name, cores, allocatedCores }) => [name, cores, allocatedCores])).toEqual([
      ["cn001", 32, 32],
      ["cn002", 32, 32],
      ["cn007", 32, 32],
    ]);
  });

  test.each([
    ["a duplicate node name", { name: "cn001", state: "down" }, 'duplicate node name "cn001"'],
    ["a node without a name", { state: "idle" }, 'node "": it is empty'],
    ["a name with a line break", { name: "cn\n002", state: "idle" }, "it has a control character (code 10)"],
    ["an entry that is not an object", 7, 'node "": it is empty'],
    ["null", null, 'node "": it is empty'],
  ])("skips %s with a warning and parses the other nodes", (_, invalidNode, expected) => {
    const { nodes, warning } = parseNodes(JSON.stringify({ nodes: [{ name: "cn001", state: "idle" }, invalidNode] }));
    expect(nodes.map(({ name, state }) => [name, state])).toEqual([["cn001", "available"]]);
    expect(warning).toContain("1 node skipped: ");
    expect(warning).toContain(expected);
  });

  test("returns no nodes and no warning for an empty cluster", () => {
    expect(parseNodes('{"errors":[],"nodes":[]}')).toEqual({ nodes: [], warning: "" });
  });

  test("keeps a node's reason as plain text and truncates it to fit in a label", () => {
    const reason = `<img src=x onerror=alert(1)>\u001b[31m${"x".repeat(500)}`;
    const [node] = parseNodes(formatNodesDocument("21.08", [{ name: "cn001", states: ["DOWN"], reason }])).nodes;
    expect(node?.reason).toMatch(/^<img src=x onerror=alert\(1\)>\?\[31mx+\.\.\.$/);
    expect(node?.reason).toHaveLength(160);
  });

  const completeDocument = formatNodesDocument("21.08", [{ name: "cn001", states: ["IDLE"] }]);
  test.each([
    ["empty", "", "sinfo did not print a complete JSON document"],
    [
      "a truncated document",
      completeDocument.slice(0, completeDocument.length / 2),
      "sinfo did not print a complete JSON document",
    ],
    ["a table", "PARTITION AVAIL", "sinfo did not print a complete JSON document"],
    ["a list", "[]", "sinfo did not print a complete JSON document"],
    ["an unrelated document", '{"jobs":[]}', 'the JSON output of sinfo has neither a "nodes" nor a "sinfo" array'],
    [
      "an error",
      '{"errors":[{"error":"Socket timed out","errno":5004}],"nodes":[]}',
      "sinfo got no response: Socket timed out",
    ],
    ["an error without a message", '{"errors":[1],"nodes":[]}', "sinfo got no response: unknown error"],
  ])("throws a clear error when the output is %s", (_, text, expected) => {
    expect(() => parseNodes(text)).toThrow(new Error(expected));
  });
});
