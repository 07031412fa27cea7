/** Exporters that misbehave, over real loopback sockets. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createAccess } from "../../../sensors/openmetrics/access.js";
import {
  BROKEN_OFF,
  createScrape,
  NO_METRICS,
  SILENT,
  statusFault,
  type TargetFault,
  TOO_LONG,
} from "../../../sensors/openmetrics/scrape.js";
import { answering, httpServer } from "../../support/http-server.js";
import { freePort } from "../../support/loopback.js";

const OPEN_METRICS = { "content-type": "application/openmetrics-text; version=1.0.0; charset=utf-8" };
const common = { clock: systemClock, sizeLimitBytes: 1_000, access: createAccess({}) };
const scrape = createScrape({ ...common, timeoutMs: 500, tls: undefined });
const never = new AbortController().signal;

test("sends the same request as Prometheus, and returns the format of the answer", async () => {
  const server = await httpServer(answering(200, "a 1\n# EOF\n", OPEN_METRICS));
  const answer = await scrape(`${server.url}/metrics?x=1`, never);
  expect(Buffer.from(answer.bytes).toString()).toBe("a 1\n# EOF\n");
  expect(answer).toMatchObject({ isOpenMetrics: true, ip: "127.0.0.1", receivedBytes: 10 });
  expect(server.received[0]).toMatchObject({ method: "GET", path: "/metrics?x=1" });
  expect(server.received[0]?.headers).toMatchObject({
    "accept-encoding": "gzip",
    "x-prometheus-scrape-timeout-seconds": "0.5",
  });
});

test("unpacks compressed answers, within the limit", async () => {
  const packed = (text: string) => httpServer((response) => response.end(gzipSync(text)));
  const { bytes } = await scrape((await packed("a 1\n")).url, never);
  expect(Buffer.from(bytes).toString()).toBe("a 1\n");
  await expect(scrape((await packed("a".repeat(100_000))).url, never)).rejects.toMatchObject({ fault: TOO_LONG });
});

test.each<[string, Parameters<typeof httpServer>[0], TargetFault]>([
  ["an error", answering(503), statusFault(503)],
  ["another address", answering(302, "", { location: "/" }), statusFault(302)],
  ["a web page", answering(200, "<html>", { "content-type": "text/html" }), NO_METRICS],
  ["too much", answering(200, "a".repeat(1_001)), TOO_LONG],
  ["nothing at all", () => {}, SILENT],
  [
    "a part",
    (response) => response.writeHead(200, { "content-length": 9 }).write("a 1", () => response.destroy()),
    BROKEN_OFF,
  ],
])("an exporter that answers %s", async (_what, answer, fault) => {
  const { url } = await httpServer(answer);
  await expect(scrape(url, never)).rejects.toMatchObject({ fault });
});

test("closes the connection after the answer, even if the exporter would keep it", async () => {
  let ended: Promise<unknown> = Promise.resolve();
  const server = await httpServer((response) => {
    ended = once(response.socket as Socket, "end");
    response.writeHead(200, { connection: "keep-alive", "content-length": 4 }).end("a 1\n");
  });
  await scrape(server.url, never);
  await ended;
  expect(server.received).toHaveLength(1);
});

test("reports that nobody listens, and stops waiting when it is aborted", async () => {
  const port = await freePort();
  await expect(scrape(`http://127.0.0.1:${port}/`, never)).rejects.toMatchObject({ fault: SILENT });
  const { url } = await httpServer(() => {});
  const stopping = new AbortController();
  const asked = scrape(url, stopping.signal);
  stopping.abort();
  await expect(asked).rejects.toThrow("stopped");
});
