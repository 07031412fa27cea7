import { describe, expect, it } from "vitest";
import { createNetworkProbe, isCounted, parseInterfaces } from "../../../sensors/probes/network/index.js";
import { readProc } from "../../../sensors/probes/probe.js";
import { describeProbe, rootsOf } from "./support.js";

describeProbe(createNetworkProbe, (read) => {
  it("adds up interfaces that are in both readings, without loopback and bonds, and reports nothing at first", async () => {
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

  it("leaves out an interface that was reset, for one round", async () => {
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
  ])("reports what it cannot parse: %j", (text, message) => {
    expect(() => parseInterfaces(text)).toThrow(message);
  });

  it("reads names with a colon, and counts directly after one", async () => {
    const interfaces = parseInterfaces(await readProc(rootsOf("network/no-blank-behind-colon"), "net/dev"));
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
  ])("%s: %s", (name, expected) => {
    expect(isCounted(name)).toBe(expected);
  });
});
