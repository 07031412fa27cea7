/** Tests password sign-in with a fake saslauthd; test/e2e/sign-in/sign-in.test.ts uses the real one. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Attempts } from "../../../../collector/people/sign-in/attempts.js";
import { TIME_LIMIT_MS } from "../../../../collector/people/sign-in/checks.js";
import { PasswordSignIn } from "../../../../collector/people/sign-in/password.js";
import { silentLogger } from "../../../../core/base/log.js";
import { waitUntil } from "../../../support/loopback.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

/**
 * Starts a fake saslauthd and sets up password sign-in against it.
 * @param respond called with the data received from a client
 */
async function signIn(respond: (socket: Socket, received: string) => void) {
  const folder = mkdtempSync(join(tmpdir(), "grate-sasl-"));
  const path = join(folder, "mux");
  const received: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).once("close", () => sockets.delete(socket));
    socket.once("data", (data) => {
      received.push(data.toString("latin1"));
      respond(socket, data.toString("latin1"));
    });
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const clock = new VirtualClock();
  const method = new PasswordSignIn({ socket: () => path, clock, logger: silentLogger });
  const verify = (name: unknown, password: unknown, from = "10.0.0.7") =>
    method.verify({ body: { name, password }, from, origin: "https://grate.example.org" });
  return { verify, asked: received, clock, server };
}

const prefixLength = (text: string) => `\0${String.fromCharCode(text.length)}${text}`;
const respondWith = (text: string) => (socket: Socket) => void socket.end(prefixLength(text), "latin1");

test("sends the name, password, service and realm to saslauthd as length-prefixed strings", async () => {
  const { verify, asked: received } = await signIn(respondWith("OK"));
  expect(await verify("eva", "secret")).toBe("eva");
  expect(received).toEqual([["eva", "secret", "grate", ""].map(prefixLength).join("")]);
});

test("handles a response that arrives byte by byte", async () => {
  const { verify } = await signIn((socket) => {
    const [first = "", ...rest] = prefixLength("OK success");
    socket.setNoDelay(true).write(first, "latin1", () => setImmediate(() => socket.write(rest.join(""), "latin1")));
  });
  expect(await verify("eva", "secret")).toBe("eva");
});

test("rejects a wrong password, and any malformed name or password", async () => {
  const { verify, asked: received } = await signIn(respondWith("NO authentication failed"));
  const wrong = { kind: "unknown", message: "incorrect user name or password" };
  await expect(verify("eva", "wrong")).rejects.toMatchObject(wrong);
  expect(received).toHaveLength(1);
  const pairs = [
    ["eva", ""],
    ["eva", "a\0b"],
    ["eva", "a".repeat(256)],
    ["eva", "\u00e9".repeat(128)],
    ["eva", undefined],
    ["root\0x", "a"],
    ["0", "a"],
    ["", "a"],
    ["a".repeat(10_000), "a"],
    [{ toString: "a" }, "a"],
  ];
  for (const [name, password] of pairs) {
    await expect(verify(name, password)).rejects.toMatchObject({ ...wrong, kind: "invalid" });
  }
  expect(received).toHaveLength(1);
});

const UNAVAILABLE_ERROR = { kind: "unavailable", message: /^signing in with a password is currently unavailable/ };

test.each<[what: string, answer: (socket: Socket) => void]>([
  ["hangs up", (socket) => socket.end()],
  ["sends half a response", (socket) => socket.end("\0\u0009OK", "latin1")],
  ["speaks a different protocol", (socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n")],
])("reports password sign-in as unavailable if saslauthd %s", async (_what, respond) => {
  const { verify } = await signIn(respond);
  await expect(verify("eva", "secret")).rejects.toMatchObject({
    ...UNAVAILABLE_ERROR,
    message: expect.stringMatching(UNAVAILABLE_ERROR.message),
  });
});

test("times out attempts while PAM hangs, and reserves one slot for clients at other addresses", async () => {
  const {
    verify,
    asked: received,
    clock,
  } = await signIn((socket, text) => {
    if (text.includes("op1")) respondWith("OK")(socket);
  });
  const hanging = Array.from({ length: 5 }, () => verify("eva", "secret").catch((error: unknown) => error));
  await waitUntil(() => received.length === 3);
  expect(await verify("op1", "secret", "10.0.0.8")).toBe("op1");
  await clock.advance(TIME_LIMIT_MS);
  for (const outcome of await Promise.all(hanging)) {
    expect(outcome).toMatchObject({ kind: "unavailable", message: expect.stringMatching(UNAVAILABLE_ERROR.message) });
  }
  // Attempts that timed out in the queue never reached saslauthd.
  expect(received).toHaveLength(4);
  expect(clock.pendingTimers).toBe(0);
});

test("counts a failed attempt even if PAM rejects it after the timeout", async () => {
  const { verify, asked: received, clock } = await signIn(() => {});
  const attempts = new Attempts(clock);
  const guess = () => attempts.limit("eva", "10.0.0.7", () => verify("eva", "guess")).catch(({ kind }) => kind);
  for (let count = 1; count <= 5; count++) {
    const outcome = guess();
    await waitUntil(() => received.length === count);
    await clock.advance(TIME_LIMIT_MS);
    expect(await outcome).toBe("unavailable");
  }
  await expect(attempts.limit("eva", "10.0.0.7", async () => "eva")).rejects.toMatchObject({ kind: "excessive" });
});
