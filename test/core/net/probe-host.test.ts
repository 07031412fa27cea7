/**
 * Tests which addresses are never probed. Documents may contain any address. Probing a local address would get a reply
 * from this machine, making the host appear to be running.
 */

import { hostname, networkInterfaces } from "node:os";
import { expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { NamedHosts } from "../../../core/config/named-hosts.js";
import { HostAddresses } from "../../../core/net/host-addresses.js";
import { createHostProber } from "../../../core/net/probe-host.js";

const ownAddresses = Object.values(networkInterfaces()).flatMap((addresses) =>
  (addresses ?? []).map(({ address }) => address),
);

test.each([
  ...new Set([...ownAddresses, "127.0.0.1", "127.1.2.3", "::1", "::ffff:127.0.0.1", "0.0.0.0", "::", "0", "127.1"]),
  "localhost",
  hostname(),
  "",
  "10.0.0.1 ; reboot",
  // Multicast, broadcast and off-network addresses.
  "239.2.11.71",
  "255.255.255.255",
  "ff02::1",
  "203.0.113.7",
  "2001:db8::7",
])("never probes %j", async (address) => {
  const probe = createHostProber(systemClock, new NamedHosts([], new Map()), new HostAddresses(systemClock));
  expect(await probe(address, { cluster: "lab", host: "n1" })).toBe(false);
});

test.each([
  ["n1", ["n1"]],
  ["ghost", []],
])("ignores the address that %s reports in a cluster with an expected list", async (host, expectedLookups) => {
  const named = new NamedHosts([{ names: ["n1"], clusters: ["lab"], isExpected: true }], new Map());
  const lookups: string[] = [];
  const addresses = new HostAddresses(systemClock, async (name) => {
    lookups.push(name);
    return [];
  });
  const isRunning = await createHostProber(systemClock, named, addresses)("10.0.0.1", { cluster: "lab", host });
  expect([isRunning, lookups]).toEqual([false, expectedLookups]);
});
