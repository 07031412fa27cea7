/** With a fake saslauthd; test/e2e/sign-in/sign-in.test.ts uses the real one. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Attempts } from "../../../../collector/people/sign-in/attempts.js";
import { TIME_LIMIT_MS } from "../../../../collector/people/sign-in/checks.js";
import { PasswordSignIn } from "../../../../collector/people/sign-in/password.js";
import { silentLogger } from "../../../../core/base/log.js";
import { until } from "../../../support/loopback.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

/** @param answer called with what a client has sent */
async function signIn(answer: (socket: Socket, asked: string) => void) {
  const folder = mkdtempSync(join(tmpdir(), "grate-sasl-"));
  const path = join(folder, "mux");
  const asked: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).once("close", () => sockets.delete(socket));
    socket.once("data", (data) => {
      asked.push(data.toString("latin1"));
      answer(socket, data.toString("latin1"));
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
  return { verify, asked, clock, server };
}

const framed = (text: string) => `\0${String.fromCharCode(text.length)}${text}`;
const says = (text: string) => (socket: Socket) => void socket.end(framed(text), "latin1");

test("saslauthd gets name, password, service and realm, each with its length", async () => {
  const { verify, asked } = await signIn(says("OK"));
  expect(await verify("eva", "secret")).toBe("eva");
  expect(asked).toEqual([["eva", "secret", "grate", ""].map(framed).join("")]);
});

test("an answer may come byte by byte", async () => {
  const { verify } = await signIn((socket) => {
    const [first = "", ...rest] = framed("OK success");
    socket.setNoDelay(true).write(first, "latin1", () => setImmediate(() => socket.write(rest.join(""), "latin1")));
  });
  expect(await verify("eva", "secret")).toBe("eva");
});

test("a wrong password is rejected, and so is everything that cannot be a name or a password", async () => {
  const { verify, asked } = await signIn(says("NO authentication failed"));
  const wrong = { kind: "unknown", message: "the name or the password is wrong" };
  await expect(verify("eva", "wrong")).rejects.toMatchObject(wrong);
  expect(asked).toHaveLength(1);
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
  expect(asked).toHaveLength(1);
});

const BROKEN = { kind: "unavailable", message: /^signing in with a password does not work at the moment/ };

test.each<[what: string, answer: (socket: Socket) => void]>([
  ["hangs up", (socket) => socket.end()],
  ["sends half an answer", (socket) => socket.end("\0\u0009OK", "latin1")],
  ["is another program", (socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n")],
])("saslauthd %s: passwords do not work at the moment", async (_what, answer) => {
  const { verify } = await signIn(answer);
  await expect(verify("eva", "secret")).rejects.toMatchObject({
    ...BROKEN,
    message: expect.stringMatching(BROKEN.message),
  });
});

test("while PAM hangs, people get an error in time, and one place is left for other addresses", async () => {
  const { verify, asked, clock } = await signIn((socket, text) => {
    if (text.includes("op1")) says("OK")(socket);
  });
  const hanging = Array.from({ length: 5 }, () => verify("eva", "secret").catch((error: unknown) => error));
  await until(() => asked.length === 3);
  expect(await verify("op1", "secret", "10.0.0.8")).toBe("op1");
  await clock.advance(TIME_LIMIT_MS);
  for (const outcome of await Promise.all(hanging)) {
    expect(outcome).toMatchObject({ kind: "unavailable", message: expect.stringMatching(BROKEN.message) });
  }
  // Those that waited all the time never asked.
  expect(asked).toHaveLength(4);
  expect(clock.pendingTimers).toBe(0);
});

test("a guess counts even if PAM's rejection comes too late", async () => {
  const { verify, asked, clock } = await signIn(() => {});
  const attempts = new Attempts(clock);
  const guess = () => attempts.limit("eva", "10.0.0.7", () => verify("eva", "guess")).catch(({ kind }) => kind);
  for (let count = 1; count <= 5; count++) {
    const outcome = guess();
    await until(() => asked.length === count);
    await clock.advance(TIME_LIMIT_MS);
    expect(await outcome).toBe("unavailable");
  }
  await expect(attempts.limit("eva", "10.0.0.7", async () => "eva")).rejects.toMatchObject({ kind: "excessive" });
});
