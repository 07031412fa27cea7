import { describe, expect, it } from "vitest";
import { HostNamer } from "../../../../sensors/ganglia/listener/host-namer.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

/** Sets up a resolver whose responses are controlled by the test. */
function setUp() {
  const clock = new VirtualClock();
  const queried: string[] = [];
  const lookups = new Map<string, { found: (name: string | undefined) => void; fail: () => void }>();
  const namer = new HostNamer(clock, (ip) => {
    queried.push(ip);
    return new Promise((resolve, reject) => {
      lookups.set(ip, { found: resolve, fail: () => reject(new Error("ENOTFOUND")) });
    });
  });
  /** Resolved names, keyed by address. An address has no entry while its lookup is in progress. */
  const names: Record<string, string | undefined> = {};
  const requestName = (ip: string) => {
    void namer.name(ip).then((name) => {
      names[ip] = name;
    });
  };
  return { clock, namer, queried, lookups, names, requestName };
}

describe("HostNamer", () => {
  it("returns the name found by the resolver", async () => {
    const { clock, lookups, names, requestName } = setUp();
    requestName("10.0.0.1");
    lookups.get("10.0.0.1")?.found("node1.khab");
    await clock.advance(0);
    expect(names).toEqual({ "10.0.0.1": "node1.khab" });
    expect(clock.pendingTimers).toBe(0);
  });

  it.each([
    ["fails", "fail" as const, undefined],
    ["finds no name", "found" as const, undefined],
    ["returns an invalid name", "found" as const, "no\u0000de"],
    ["returns an empty name", "found" as const, ""],
  ])("returns no name when the resolver %s", async (_, finishLookup, found) => {
    const { clock, lookups, names, requestName } = setUp();
    requestName("10.0.0.1");
    lookups.get("10.0.0.1")?.[finishLookup](found);
    await clock.advance(0);
    expect(Object.entries(names)).toEqual([["10.0.0.1", undefined]]);
  });

  it("looks up a name once for all callers, and caches it for an hour", async () => {
    const { clock, queried, lookups, names, requestName, namer } = setUp();
    requestName("10.0.0.1");
    requestName("10.0.0.1");
    expect(queried).toEqual(["10.0.0.1"]);
    lookups.get("10.0.0.1")?.found("node1");
    await clock.advance(3_599_999);
    expect(names).toEqual({ "10.0.0.1": "node1" });
    await expect(namer.name("10.0.0.1")).resolves.toBe("node1");
    expect(queried).toHaveLength(1);
    await clock.advance(1);
    requestName("10.0.0.1");
    expect(queried).toHaveLength(2);
  });

  it("caches a failed lookup for a minute", async () => {
    const { clock, queried, lookups, namer, requestName } = setUp();
    requestName("10.0.0.1");
    lookups.get("10.0.0.1")?.fail();
    await clock.advance(59_999);
    await expect(namer.name("10.0.0.1")).resolves.toBeUndefined();
    expect(queried).toHaveLength(1);
    await clock.advance(1);
    requestName("10.0.0.1");
    expect(queried).toHaveLength(2);
  });

  it("runs at most two lookups concurrently", async () => {
    const { clock, queried, lookups, requestName } = setUp();
    for (const ip of ["1", "2", "3", "4"]) requestName(ip);
    expect(queried).toEqual(["1", "2"]);
    lookups.get("2")?.found("two");
    await clock.advance(0);
    expect(queried).toEqual(["1", "2", "3"]);
  });

  it("times out after five seconds and does not start a third lookup while two are hanging", async () => {
    const { clock, queried, names, requestName, lookups } = setUp();
    for (const ip of ["1", "2", "3"]) requestName(ip);
    await clock.advance(4_999);
    expect(names).toEqual({});
    await clock.advance(1);
    expect(Object.keys(names)).toEqual(["1", "2", "3"]);
    expect(queried).toEqual(["1", "2"]);
    lookups.get("1")?.found("too late");
    await clock.advance(0);
    expect(names["1"]).toBeUndefined();
    requestName("4");
    expect(queried).toEqual(["1", "2", "4"]);
  });

  it("does not make callers wait while the resolver is known to be hanging", async () => {
    const { clock, queried, names, requestName, lookups } = setUp();
    for (const ip of ["1", "2"]) requestName(ip);
    await clock.advance(5_000);
    const later = Array.from({ length: 1_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}`);
    for (const ip of later) requestName(ip);
    await clock.advance(0);
    expect(later.filter((ip) => !(ip in names) || names[ip] !== undefined)).toEqual([]);
    expect(queried).toEqual(["1", "2"]);
    expect(clock.pendingTimers).toBe(0);
    // After one response, even a late one, the resolver is queried again.
    lookups.get("2")?.fail();
    await clock.advance(0);
    requestName("5");
    expect(queried).toEqual(["1", "2", "5"]);
  });

  it("caches 65,536 results and evicts the oldest", async () => {
    const { clock, queried, lookups, namer, requestName } = setUp();
    const count = 65_537;
    for (let i = 0; i < count; i++) {
      requestName(String(i));
      lookups.get(String(i))?.fail();
      lookups.clear();
      if (i % 2 === 1) await clock.advance(0);
    }
    await clock.advance(0);
    expect(queried).toHaveLength(count);
    await namer.name(String(count - 1));
    await namer.name("1");
    expect(queried).toHaveLength(count);
    requestName("0");
    expect(queried).toHaveLength(count + 1);
  });

  it("queues lookups for a thousand hosts as long as the resolver keeps responding", async () => {
    const { clock, lookups, names, requestName } = setUp();
    const ips = Array.from({ length: 1_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}`);
    for (const ip of ips) requestName(ip);
    // Two responses arrive every 20 ms, so all lookups finish in ten seconds.
    for (let i = 0; i < ips.length; i += 2) {
      await clock.advance(20);
      for (const ip of ips.slice(i, i + 2)) lookups.get(ip)?.found(`host-${ip}`);
    }
    await clock.advance(0);
    expect(ips.filter((ip) => names[ip] !== `host-${ip}`)).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });

  it("resolves all pending calls and stops starting lookups when stopped", async () => {
    const { clock, queried, lookups, names, requestName, namer } = setUp();
    for (const ip of ["1", "2", "3"]) requestName(ip);
    namer.stop();
    await clock.advance(0);
    expect(Object.keys(names)).toEqual(["1", "2", "3"]);
    lookups.get("1")?.found("one");
    await clock.advance(0);
    expect(queried).toEqual(["1", "2"]);
    expect(clock.pendingTimers).toBe(0);
  });
});
