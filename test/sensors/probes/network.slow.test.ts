import { describe, expect, it } from "vitest";
import { createNetworkProbe, isCounted, parseInterfaces } from "../../../sensors/probes/network/index.js";
import { readProc } from "../../../sensors/probes/probe.js";
import { describeProbe, getRoots } from "./support.js";

describeProbe(createNetworkProbe, (read) => {
  it("sums interfaces present in both readings, excluding loopback and bonds, and reports nothing on the first reading", async () => {
    expect(await read(["network/first", ["network/second", 15_000]])).toEqual([
      {},
      {
        bytes_in: (150_000 + 1_500) / 15,
        bytes_out: 30_000 / 15,
        pkts_in: (300 + 15) / 15,
        pkts_out: 60 / 15,
      },
    ]);
  });

  it("omits an interface for one round after its counters are reset", async () => {
    const [, ...values] = await read([
      "network/second",
      ["network/eth1-reset", 10_000],
      ["network/eth1-reset", 20_000],
    ]);
    expect(values).toEqual([
      { bytes_in: 15_000, bytes_out: 3_000, pkts_in: 30, pkts_out: 6 },
      { bytes_in: 0, bytes_out: 0, pkts_in: 0, pkts_out: 0 },
    ]);
  });

  it("reports nothing when no time has passed", async () => {
    expect(
      await read([
        ["network/first", 5],
        ["network/second", 5],
      ]),
    ).toEqual([{}, {}]);
  });

  it.each(["network/short", "network/no-heading", "network/no-name"])("fails on %s", async (tree) => {
    expect(await read([tree])).toEqual([null]);
  });
});

describe("parseInterfaces", () => {
  it.each([
    ["eth0: 1 2", 'Cannot parse /proc/net/dev: found "eth0: 1 2"'],
    ["Inter-|\n face |\neth0: 1 2", 'Cannot parse a line of /proc/net/dev: found "eth0: 1 2"'],
  ])("reports a descriptive error for the malformed input %j", (text, message) => {
    expect(() => parseInterfaces(text)).toThrow(message);
  });

  it("parses names that contain a colon, and counters with no space after the colon", async () => {
    const interfaces = parseInterfaces(await readProc(getRoots("network/no-blank-behind-colon"), "net/dev"));
    expect(Object.fromEntries(interfaces)).toEqual({
      eth0: { bytesIn: 1_000_000, packetsIn: 1_000, bytesOut: 500_000, packetsOut: 800 },
      "eth0:1": { bytesIn: 2_000, packetsIn: 20, bytesOut: 4_000, packetsOut: 40 },
    });
  });
});

describe("isCounted", () => {
  it.each([
    ["lo", false],
    ["bond0", false],
    ["eth0", true],
    ["ib0", true],
    ["lowpan0", true],
    ["br-bond", true],
  ])("for interface %s, returns %s", (name, expected) => {
    expect(isCounted(name)).toBe(expected);
  });
});
