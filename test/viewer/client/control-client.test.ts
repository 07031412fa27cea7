import { describe, expect, test } from "vitest";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { parseAddress } from "../../../core/net/address.js";
import {
  CollectorNotConnected,
  CollectorRejected,
  CollectorUnreachable,
  MalformedResponse,
} from "../../../viewer/client/client.js";
import { ControlClient } from "../../../viewer/client/control-client.js";
import { respondWith, startControlServer, startHttpServer } from "../../support/http-server.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const schema = z.object({ n: z.number() });
const liveSignal = new AbortController().signal;

function createClient(host: string, clock = systemClock) {
  const address = parseAddress(host);
  if (address === undefined) throw new Error(`${host} is not an address`);
  return new ControlClient(address, async () => "t0ken", clock);
}

function readJobs(host: string, { clock = systemClock, signal = liveSignal } = {}) {
  return createClient(host, clock).read("/jobs", { from: 1, id: "a&b c", user: undefined }, schema, signal);
}

test("sends the token and the parameters", async () => {
  const server = await startControlServer(respondWith(200, '{"n":1,"later":true}'));
  expect(await readJobs(server.host)).toEqual({ n: 1 });
  expect(server.received[0]).toMatchObject({ method: "GET", path: "/jobs?from=1&id=a%26b+c" });
  expect(server.received[0]?.headers["authorization"]).toBe("Bearer t0ken");
});

test("does not send requests without a token", async () => {
  const client = new ControlClient({ host: "127.0.0.1", port: 1 }, async () => undefined, systemClock);
  expect(await client.read("/jobs", {}, schema, liveSignal)).toBeUndefined();
  expect(await client.hasToken()).toBe(false);
});

test.each([
  ["127.0.0.1", /Unix socket is missing or inaccessible/],
  ["localhost", /Unix socket is missing or inaccessible/],
  // 0.0.0.0 reaches this machine, but is not a loopback address.
  ["0.0.0.0", /viewer\.tls is required, because/],
])("never sends the token over plain TCP to %s", async (host, message) => {
  const server = await startHttpServer(respondWith(200, '{"n":1}'));
  await expect(readJobs(server.host.replace("127.0.0.1", host))).rejects.toThrow(message);
  expect(server.received).toEqual([]);
});

test("returns undefined for a path that an older collector does not support", async () => {
  expect(await readJobs((await startControlServer(respondWith(404, "nothing"))).host)).toBeUndefined();
});

describe("a forwarded request", () => {
  const forward = (host: string, body?: string) =>
    createClient(host)
      .withHeaders({ "x-grate-session": "s", authorization: "Bearer mine" })
      .forward({ path: "/notes?a=1", body });

  test("keeps its body, and cannot override the viewer's token", async () => {
    const server = await startControlServer(respondWith(409, "changed", { "retry-after": "7" }));
    expect(await forward(server.host, '{"a": 1}')).toEqual({ status: 409, text: "changed", retryAfter: "7" });
    expect(server.received[0]).toMatchObject({ method: "POST", path: "/notes?a=1", body: '{"a": 1}' });
    expect(server.received[0]?.headers).toMatchObject({ authorization: "Bearer t0ken", "x-grate-session": "s" });
    await forward(server.host);
    expect(server.received[1]).toMatchObject({ method: "GET", body: "" });
  });

  test("reports the collector as unavailable instead of returning a 401 when the viewer's own token is rejected", async () => {
    const server = await startControlServer(respondWith(401, "wrong token", { "www-authenticate": "Bearer" }));
    await expect(forward(server.host)).rejects.toMatchObject({ name: "CollectorRejected", code: "unavailable" });
  });
});

describe("a change", () => {
  const sendChange = (host: string) => createClient(host).change("/forget", "Жанна", { hosts: ["n1"] }, schema);

  test("is requested on behalf of a user", async () => {
    const server = await startControlServer(respondWith(200, '{"n":1}'));
    expect(await sendChange(server.host)).toEqual({ n: 1 });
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
  ])("is reported as not applied when rejected with %i", async (status, code) => {
    const result = sendChange((await startControlServer(respondWith(status, "it has changed"))).host);
    await expect(result).rejects.toMatchObject({ name: "CollectorRejected", code, message: "it has changed" });
  });

  test("is reported as possibly applied if the collector fails", async () => {
    await expect(sendChange((await startControlServer(respondWith(500, "internal error"))).host)).rejects.toThrow(
      MalformedResponse,
    );
  });
});

describe("failed requests", () => {
  test.each([
    [
      "a wrong token",
      401,
      "the control token is missing or invalid\n",
      CollectorRejected,
      /token is missing or invalid$/,
    ],
    ["a rejected request", 400, "from: no time", CollectorRejected, /from: no time$/],
    ["a truncated document", 200, '{"n":', MalformedResponse, /for \/jobs: response is not JSON$/],
    ["an unexpected document", 200, '{"n":"1"}', MalformedResponse, /unexpected response: n: /],
    ["a redirect", 302, "", CollectorRejected, /status 302$/],
  ] as const)("throws on %s", async (_label, status, text, kind, message) => {
    const server = await startControlServer(respondWith(status, text, { location: "http://127.0.0.1:1/" }));
    const result = readJobs(server.host);
    await expect(result).rejects.toThrow(kind);
    await expect(result).rejects.toThrow(message);
  });

  test("rejects a response that is too large", async () => {
    const server = await startControlServer((response) => response.end(Buffer.alloc(33 * 2 ** 20)));
    await expect(readJobs(server.host)).rejects.toThrow(/response exceeds 33554432 bytes/);
  });

  test("reports that nothing was changed when the connection fails", async () => {
    await expect(readJobs("127.0.0.1:1")).rejects.toThrow(CollectorNotConnected);
  });

  test("reports that a request may have been executed if the collector received it but did not respond", async () => {
    const server = await startControlServer((response) => response.destroy());
    const error = await readJobs(server.host).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(CollectorUnreachable);
    expect(error).not.toBeInstanceOf(CollectorNotConnected);
  });

  test("times out when the collector does not respond", async () => {
    const clock = new VirtualClock();
    let onRequestReceived: () => void = () => {};
    const wasReached = new Promise<void>((resolve) => {
      onRequestReceived = resolve;
    });
    const server = await startControlServer(() => onRequestReceived());
    const outcome = expect(readJobs(server.host, { clock })).rejects.toThrow(/no complete response within 10000 ms/);
    await wasReached;
    await clock.advance(10_000);
    await outcome;
    expect(clock.pendingTimers).toBe(0);
  });

  test("rejects when the request is aborted", async () => {
    const controller = new AbortController();
    controller.abort();
    await expect(readJobs("127.0.0.1:1", { signal: controller.signal })).rejects.toThrow(/stopped/);
  });
});
