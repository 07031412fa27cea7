import { describe, expect, test } from "vitest";
import type { SenderRole } from "../../../core/model/people/people.js";
import { ClientLimit, type ClientSlot, toAnonymousSender } from "../../../core/net/client-limit.js";

/** Creates a four-client limit and records which clients are disconnected. */
function setUp() {
  const limit = new ClientLimit(4);
  const dropped: string[] = [];
  const connectBusyClient = (address: string, name = address): ClientSlot | undefined => {
    const slot = limit.take(toAnonymousSender(address), () => dropped.push(name));
    if (slot !== undefined) slot.isIdle = false;
    return slot;
  };
  const connectIdleClient = (address: string, name = address) =>
    limit.take(toAnonymousSender(address), () => dropped.push(name));
  return { limit, dropped, busy: connectBusyClient, idle: connectIdleClient };
}

describe("when the limit is reached", () => {
  test("a new client evicts the oldest idle client", () => {
    const { dropped, busy: connectBusyClient, idle: connectIdleClient, limit } = setUp();
    connectBusyClient("127.0.0.1", "asked");
    for (const name of ["first", "second", "third", "fourth"]) connectIdleClient("127.0.0.1", name);
    expect(dropped).toEqual(["first"]);
    expect(connectBusyClient("10.0.0.7")).toBeDefined();
    expect(dropped).toEqual(["first", "second"]);
    expect(limit.taken).toBe(4);
  });

  test.each([
    ["another machine", "10.0.0.7", "10.0.0.8"],
    ["the local machine with several addresses", "127.0.0.1", "10.0.0.8"],
    ["an IPv6 network", "fd00:1:2:3::1", "fd00:1:2:4::1"],
  ])("a new client is admitted even if %s holds all connections", (_, greedy, next) => {
    const { dropped, busy: connectBusyClient } = setUp();
    for (let i = 0; i < 4; i++) connectBusyClient(greedy.replace(/1$/, String(i + 1)), `${i}`);
    expect(connectBusyClient(greedy)).toBeUndefined();
    expect([connectBusyClient(next), connectBusyClient(next)]).not.toContain(undefined);
    expect(dropped).toEqual(["0", "1"]);
    expect(connectBusyClient(next)).toBeUndefined();
  });
});

test("a released slot can be reused, but only once", () => {
  const { limit, busy: connectBusyClient } = setUp();
  const slots = [1, 2, 3, 4].map(() => connectBusyClient("10.0.0.7"));
  slots[0]?.leave();
  slots[0]?.leave();
  expect(limit.taken).toBe(3);
  expect(connectBusyClient("10.0.0.7")).toBeDefined();
  expect(connectBusyClient("10.0.0.7")).toBeUndefined();
});

describe("a port that admits everyone", () => {
  /** Connects clients in order, and returns those that were evicted. A name that ends in z is idle. */
  function listEvicted(names: string): string {
    const limit = new ClientLimit(4);
    const roles: Readonly<Record<string, SenderRole>> = { O: "operator", U: "user" };
    const evicted: string[] = [];
    for (const name of names.split(" ")) {
      const key = name.slice(0, 1);
      limit.admit({ role: roles[key] ?? "anonymous", key }, () => evicted.push(name)).isIdle = name.endsWith("z");
    }
    return evicted.join(" ");
  }

  test.each([
    ["never evicts an operator for many addresses", "O1z a b c d e f", "a b c"],
    ["evicts from the role that has the most", "a U1 U2 U3 b", "U1"],
    ["evicts from the client that has the most", "a b1 b2 c d", "b1"],
    ["admits a client whose address holds all connections", "a1 a2 a3 a4 a5", "a1"],
    ["keeps a new connection during a flood of busy ones", "a1 a2 a3 a4z a5 a6", "a1 a2"],
    ["keeps a busy connection during a flood of idle ones", "a1 a2z a3z a4z a5z a6z", "a2z a3z"],
  ])("%s", (_what, names, evicted) => {
    expect(listEvicted(names)).toBe(evicted);
  });
});
