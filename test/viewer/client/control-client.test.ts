import { describe, expect, test } from "vitest";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { parseAddress } from "../../../core/net/address.js";
import {
  CollectorRejected,
  CollectorUnconnected,
  CollectorUnreachable,
  MalformedAnswer,
} from "../../../viewer/client/client.js";
import { ControlClient } from "../../../viewer/client/control-client.js";
import { answering, httpServer } from "../../support/http-server.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const schema = z.object({ n: z.number() });
const alive = new AbortController().signal;

function clientOf(host: string, clock = systemClock) {
  const address = parseAddress(host);
  if (address === undefined) throw new Error(`${host} is no address`);
  return new ControlClient(address, async () => "t0ken", clock);
}

function ask(host: string, { clock = systemClock, signal = alive } = {}) {
  return clientOf(host, clock).read("/jobs", { from: 1, id: "a&b c", user: undefined }, schema, signal);
}

test("it sends the token and the parameters", async () => {
  const server = await httpServer(answering(200, '{"n":1,"later":true}'));
  expect(await ask(server.host)).toEqual({ n: 1 });
  expect(server.received[0]).toMatchObject({ method: "GET", path: "/jobs?from=1&id=a%26b+c" });
  expect(server.received[0]?.headers["authorization"]).toBe("Bearer t0ken");
});

test("without a token nothing is sent", async () => {
  const client = new ControlClient({ host: "127.0.0.1", port: 1 }, async () => undefined, systemClock);
  expect(await client.read("/jobs", {}, schema, alive)).toBeUndefined();
  expect(await client.hasToken()).toBe(false);
});

test("no token is sent to another machine in plain text", async () => {
  const server = await httpServer(answering(200, '{"n":1}'));
  // 0.0.0.0 reaches this machine, but is not a loopback address.
  await expect(ask(server.host.replace("127.0.0.1", "0.0.0.0"))).rejects.toThrow(/viewer\.tls is required$/);
  expect(server.received).toEqual([]);
});

test("an older collector may not know a path", async () => {
  expect(await ask((await httpServer(answering(404, "nothing"))).host)).toBeUndefined();
});

describe("a forwarded request", () => {
  const pass = (host: string, body?: string) =>
    clientOf(host).as({ "x-grate-session": "s", authorization: "Bearer mine" }).pass({ path: "/notes?a=1", body });

  test("keeps its body, and cannot replace the token", async () => {
    const server = await httpServer(answering(409, "changed", { "retry-after": "7" }));
    expect(await pass(server.host, '{"a": 1}')).toEqual({ status: 409, text: "changed", retryAfter: "7" });
    expect(server.received[0]).toMatchObject({ method: "POST", path: "/notes?a=1", body: '{"a": 1}' });
    expect(server.received[0]?.headers).toMatchObject({ authorization: "Bearer t0ken", "x-grate-session": "s" });
    await pass(server.host);
    expect(server.received[1]).toMatchObject({ method: "GET", body: "" });
  });

  test("does not get a 401 because of the viewer's own token", async () => {
    const server = await httpServer(answering(401, "wrong token", { "www-authenticate": "Bearer" }));
    await expect(pass(server.host)).rejects.toMatchObject({ name: "CollectorRejected", code: "unavailable" });
  });
});

describe("a change", () => {
  const change = (host: string) => clientOf(host).change("/forget", "Жанна", { hosts: ["n1"] }, schema);

  test("is requested in the name of a person", async () => {
    const server = await httpServer(answering(200, '{"n":1}'));
    expect(await change(server.host)).toEqual({ n: 1 });
    expect(server.received[0]).toMatchObject({ method: "POST", path: "/forget", body: '{"hosts":["n1"]}' });
    expect(server.received[0]?.headers).toMatchObject({
      authorization: "Bearer t0ken",
      "content-type": "application/json",
      "x-grate-user": encodeURIComponent("Жанна"),
    });
  });

  test.each([
    [422, "unconfirmed"],
    [409, "unavailable"],
  ])("that is rejected with %i was not made", async (status, code) => {
    const answer = change((await httpServer(answering(status, "it has changed"))).host);
    await expect(answer).rejects.toMatchObject({ name: "CollectorRejected", code, message: "it has changed" });
  });

  test("may have been made if the collector fails", async () => {
    await expect(change((await httpServer(answering(500, "internal error"))).host)).rejects.toThrow(MalformedAnswer);
  });
});

describe("no valid answer", () => {
  test.each([
    ["a wrong token", 401, "the control token is missing or wrong\n", CollectorRejected, /token is missing or wrong$/],
    ["a request that it does not accept", 400, "from: no time", CollectorRejected, /from: no time$/],
    ["half a document", 200, '{"n":', MalformedAnswer, /for \/jobs: the answer is not JSON$/],
    ["another document", 200, '{"n":"1"}', MalformedAnswer, /not as expected: n: /],
    ["a redirect", 302, "", CollectorRejected, /status 302$/],
  ] as const)("%s", async (_what, status, text, kind, message) => {
    const server = await httpServer(answering(status, text, { location: "http://127.0.0.1:1/" }));
    const answer = ask(server.host);
    await expect(answer).rejects.toThrow(kind);
    await expect(answer).rejects.toThrow(message);
  });

  test("one that is too large", async () => {
    const server = await httpServer((response) => response.end(Buffer.alloc(33 * 2 ** 20)));
    await expect(ask(server.host)).rejects.toThrow(/has more than 33554432 bytes/);
  });

  test("no connection, so nothing can have been changed", async () => {
    await expect(ask("127.0.0.1:1")).rejects.toThrow(CollectorUnconnected);
  });

  test("none from a collector that received the request and may have carried it out", async () => {
    const server = await httpServer((response) => response.destroy());
    const error = await ask(server.host).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(CollectorUnreachable);
    expect(error).not.toBeInstanceOf(CollectorUnconnected);
  });

  test("none in time", async () => {
    const clock = new VirtualClock();
    let reached: () => void = () => {};
    const wasReached = new Promise<void>((resolve) => {
      reached = resolve;
    });
    const server = await httpServer(() => reached());
    const outcome = expect(ask(server.host, { clock })).rejects.toThrow(/no whole answer within 10000 ms/);
    await wasReached;
    await clock.advance(10_000);
    await outcome;
    expect(clock.pendingTimers).toBe(0);
  });

  test("the request was aborted", async () => {
    const gone = new AbortController();
    gone.abort();
    await expect(ask("127.0.0.1:1", { signal: gone.signal })).rejects.toThrow(/stopped/);
  });
});
