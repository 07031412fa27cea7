import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  checkLoopbackListener,
  type Listener,
  parseListeners,
  readListeners,
  selectListener,
} from "../../../core/net/port-owner.js";

const STUDENT = 54_321;
const PORT = 8662;
const listener = (host: string, uid: number): Listener => ({ host, port: PORT, uid });
const check = (host: string, listeners: Listener[], trustedUid?: number) =>
  checkLoopbackListener({ host, port: PORT }, trustedUid, listeners);

test("parses listeners, and skips connections and truncated lines", () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:21D6 00000000:0000 0A 00000000:00000000 00:00000000 00000000 54321        0 1364 1
   1: 00000000000000000000000001000000:21D6 00000000000000000000000000000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 7 1
   2: 0100007F:21D6 0100007F:B57B 06 00000000:00000000 03:00001293 00000000     0        0 0 3
   3: 0200007F:21D6 00000000:0000 0A 00000000:00000000 00:00000000 00000000 54`;
  expect(parseListeners(table)).toEqual([
    listener("127.0.0.1", STUDENT),
    listener("0000:0000:0000:0000:0000:0000:0000:0001", 0),
  ]);
});

test("finds the owner of a real port", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  // The table is not a snapshot, so a listener can be missed while other processes open and close ports.
  await expect.poll(() => selectListener(readListeners(), address)).toEqual({ ...address, uid: process.getuid?.() });
});

test.each<[what: string, host: string, listeners: Listener[]]>([
  ["root", "127.0.0.1", [listener("0.0.0.0", 0)]],
  ["a system account", "::1", [listener("0:0:0:0:0:0:0:1", 998)]],
  ["the current user", "127.0.0.1", [listener("127.0.0.1", process.getuid?.() ?? 0)]],
  ["root, with a user on another address", "127.0.0.1", [listener("127.0.0.2", STUDENT), listener("127.0.0.1", 0)]],
  ["root, with a user on the IPv6 wildcard", "127.0.0.1", [listener("::", STUDENT), listener("127.0.0.1", 0)]],
])("trusts a port that belongs to %s", (_, host, listeners) => {
  expect(check(host, listeners)).toEqual({ host, problem: "" });
});

test.each(["127.0.0.1", "0.0.0.0", "::", "0:0:0:0:0:ffff:7f00:1"])("distrusts another user listening on %s", (host) => {
  const { problem } = check("127.0.0.1", [listener("::1", 0), listener(host, STUDENT)]);
  expect(problem).toContain(`the user with UID ${STUDENT}, who may be posing as Grate`);
});

test("resolves localhost to the address with the trusted listener", () => {
  expect(check("localhost", [listener("127.0.0.1", STUDENT), listener("::1", 0)])).toEqual({
    host: "::1",
    problem: "",
  });
});

test("trusts a user that the caller or the environment names", () => {
  const listeners = [listener("127.0.0.1", STUDENT)];
  expect(check("127.0.0.1", listeners, STUDENT).problem).toBe("");
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("GRATE_TRUSTED_UID", `${STUDENT}`);
  expect(check("127.0.0.1", listeners).problem).toBe("");
});

test("refuses to connect if nothing is listening", () => {
  expect(() => check("127.0.0.1", [])).toThrow("ECONNREFUSED");
});
