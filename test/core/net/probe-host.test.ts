/** Documents may contain any address. Had they been asked, this machine itself would have refused these datagrams. */
import { hostname, networkInterfaces } from "node:os";
import { expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { hostAsker } from "../../../core/net/probe-host.js";

const own = Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address));

test.each([
  ...new Set([...own, "127.0.0.1", "127.1.2.3", "::1", "::ffff:127.0.0.1", "0.0.0.0", "::", "0", "127.1"]),
  "localhost",
  hostname(),
  "",
  "10.0.0.1 ; reboot",
  // Groups, everybody, and strangers.
  "239.2.11.71",
  "255.255.255.255",
  "ff02::1",
  "203.0.113.7",
  "2001:db8::7",
])("%j is never asked", async (address) => {
  expect(await hostAsker(systemClock)(address)).toBe(false);
});
