import { describe, expect, test } from "vitest";
import { LOOPBACK, NetworkList, normalizeAddress, parseNetwork } from "../../../core/net/access-list.js";

const access = new NetworkList(
  [...LOOPBACK, "10.1.0.0/16", "192.0.2.7", "fd00::/8", "2001:db8::1", "0.0.0.0/32"],
  "serve.allow",
);

test.each([
  "127.0.0.1",
  "127.8.9.10",
  "::1",
  "::ffff:127.0.0.1",
  "10.1.0.0",
  "10.1.255.255",
  "::ffff:10.1.2.3",
  "::FFFF:10.1.2.3",
  "192.0.2.7",
  "fd12:3456::1",
  "fd12::1%eth0",
  "2001:db8::1",
])("%s is accepted", (address) => {
  expect(access.has(address)).toBe(true);
});

test.each([
  "10.2.0.1",
  "10.0.255.255",
  "192.0.2.8",
  "::ffff:192.0.2.8",
  "::2",
  "fe80::1%lo",
  "2001:db8::2",
  "::ffff:0:127.0.0.1",
  "64:ff9b::127.0.0.1",
  "",
  "localhost",
  "127.0.0.1.evil",
])("%s is rejected", (address) => {
  expect(access.has(address)).toBe(false);
});

test("a network with prefix 0 contains all addresses of its family", () => {
  expect(new NetworkList(["0.0.0.0/0"], "serve.allow").has("203.0.113.9")).toBe(true);
  expect(new NetworkList(["0.0.0.0/0"], "serve.allow").has("2001:db8::1")).toBe(false);
});

describe("invalid entries", () => {
  test.each([
    "",
    "10.0.0.0/33",
    "fd00::/129",
    "10.0.0",
    "10.0.0.0/",
    "10.0.0.0/-1",
    "node1",
    "*",
    "10.0.0.0/8 ",
    "::1%lo",
  ])("rejects %j and quotes it in the message", (text) => {
    expect(parseNetwork(text)).toBeUndefined();
    expect(() => new NetworkList([text], "serve.allow")).toThrow(
      `serve.allow: ${JSON.stringify(text)}, expected an address`,
    );
  });
});

test.each([
  ["::ffff:10.0.0.1", "10.0.0.1"],
  ["fe80::1%eth0", "fe80::1"],
  ["10.0.0.1", "10.0.0.1"],
])("normalizes %s to %s", (address, normalized) => {
  expect(normalizeAddress(address)).toBe(normalized);
});
