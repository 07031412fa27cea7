import { expect, test } from "vitest";
import { type NamedHost, NamedHosts } from "../../../core/config/named-hosts.js";
import { ADDRESS_VALID_MS, HostAddresses, RESOLVE_TIMEOUT_MS } from "../../../core/net/host-addresses.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const name = (host: string) => new NamedHosts([{ names: [host] }], new Map()).find("", host) as NamedHost;

test.each([
  ["n1", ["fd00::1", "10.0.0.1"], "10.0.0.1"],
  ["n1", ["fd00::1"], "fd00::1"],
  ["n1", ["127.0.1.1", "fe80::1%eth0"], undefined],
  ["10.0.0.7", [], "10.0.0.7"],
])("%s with the records %j resolves to %s", async (host, records, address) => {
  expect(await new HostAddresses(new VirtualClock(), async () => records).resolve(name(host))).toBe(address);
});

test.each([
  ["EAI_AGAIN", "10.0.0.1"],
  ["ENOTFOUND", undefined],
])("after a later lookup fails with %s, the address is %s", async (code, address) => {
  const clock = new VirtualClock();
  let lookups = 0;
  const addresses = new HostAddresses(clock, async () => {
    if (++lookups === 1) return ["10.0.0.1"];
    throw Object.assign(new Error(code), { code });
  });
  await Promise.all([addresses.resolve(name("n1")), addresses.resolve(name("n1"))]);
  await clock.advance(ADDRESS_VALID_MS);
  addresses.peek(name("n1"));
  await expect.poll(() => addresses.peek(name("n1"))).toEqual({ address, isPending: false });
  expect(lookups).toBe(2);
});

test("a hanging resolver receives one lookup and does not block the callers", async () => {
  const clock = new VirtualClock();
  const lookups: string[] = [];
  const addresses = new HostAddresses(clock, (host) => new Promise(() => lookups.push(host)));
  const results = Promise.all([addresses.resolve(name("n1")), addresses.resolve(name("n2"))]);
  await clock.advance(RESOLVE_TIMEOUT_MS);
  expect([await results, lookups]).toEqual([[undefined, undefined], ["n1"]]);
});
