/** Tests misbehaving exporters over real loopback sockets. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import {
  describeStatus,
  INTERRUPTED,
  NO_METRICS,
  NO_RESPONSE,
  RESPONSE_TOO_LARGE,
  type TargetProblem,
} from "../../../sensors/openmetrics/scrape.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { findFreePort } from "../../support/loopback.js";
import { idleSignal, scrapeWith } from "./scrape-support.js";

const OPEN_METRICS = { "content-type": "application/openmetrics-text; version=1.0.0; charset=utf-8" };
const scrape = scrapeWith({}, { timeoutMs: 500 });

test("sends the same request as Prometheus and returns the response format", async () => {
  const server = await startHttpServer(respondWith(200, "a 1\n# EOF\n", OPEN_METRICS));
  const response = await scrape(`${server.url}/metrics?x=1`, idleSignal);
  expect(Buffer.from(response.bytes).toString()).toBe("a 1\n# EOF\n");
  expect(response).toMatchObject({ isOpenMetrics: true, ip: "127.0.0.1", receivedBytes: 10 });
  expect(server.received[0]).toMatchObject({ method: "GET", path: "/metrics?x=1" });
  expect(server.received[0]?.headers).toMatchObject({
    "accept-encoding": "gzip",
    "x-prometheus-scrape-timeout-seconds": "0.5",
  });
});

test("decompresses responses up to the size limit", async () => {
  const serveCompressed = (text: string) => startHttpServer((response) => response.end(gzipSync(text)));
  const { bytes } = await scrape((await serveCompressed("a 1\n")).url, idleSignal);
  expect(Buffer.from(bytes).toString()).toBe("a 1\n");
  await expect(scrape((await serveCompressed("a".repeat(100_000))).url, idleSignal)).rejects.toMatchObject({
    problem: RESPONSE_TOO_LARGE,
  });
});

test.each<[string, Parameters<typeof startHttpServer>[0], TargetProblem]>([
  ["an error", respondWith(503), describeStatus(503)],
  ["another address", respondWith(302, "", { location: "/" }), describeStatus(302)],
  ["a web page", respondWith(200, "<html>", { "content-type": "text/html" }), NO_METRICS],
  ["too much", respondWith(200, "a".repeat(1_001)), RESPONSE_TOO_LARGE],
  ["nothing at all", () => {}, NO_RESPONSE],
  [
    "a part",
    (response) => response.writeHead(200, { "content-length": 9 }).write("a 1", () => response.destroy()),
    INTERRUPTED,
  ],
])("rejects an exporter that responds with %s", async (_what, response, problem) => {
  const { url } = await startHttpServer(response);
  await expect(scrape(url, idleSignal)).rejects.toMatchObject({ problem });
});

test("closes the connection after the response, even if the exporter would keep it open", async () => {
  let ended: Promise<unknown> = Promise.resolve();
  const server = await startHttpServer((response) => {
    ended = once(response.socket as Socket, "end");
    response.writeHead(200, { connection: "keep-alive", "content-length": 4 }).end("a 1\n");
  });
  await scrape(server.url, idleSignal);
  await ended;
  expect(server.received).toHaveLength(1);
});

test("reports an error when nothing is listening, and stops waiting when aborted", async () => {
  const port = await findFreePort();
  await expect(scrape(`http://127.0.0.1:${port}/`, idleSignal)).rejects.toMatchObject({ problem: NO_RESPONSE });
  const { url } = await startHttpServer(() => {});
  const stopping = new AbortController();
  const pending = scrape(url, stopping.signal);
  stopping.abort();
  await expect(pending).rejects.toThrow("stopped");
});
