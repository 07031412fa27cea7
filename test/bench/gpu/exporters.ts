/**
 * Runs all of a cluster's dcgm-exporters in one process, with a separate loopback address for each host. The only
 * argument is a Settings object in JSON. On SIGTERM, the process prints statistics on scrape delays.
 */
import { createServer } from "node:http";
import { systemClock } from "../../../core/base/clock.js";
import { DcgmResponse } from "./dcgm-response.js";
import { computeOverheatTimes, GPUS_PER_HOST, type Heat, parseHostNumber } from "./heat.js";

export interface Settings extends Heat {
  readonly port: number;
  readonly everyMs: number;
  /** The process exits after this time unless it is stopped earlier. */
  readonly endsAfterMs: number;
}

export interface Scrapes {
  readonly count: number;
  readonly bytes: number;
  /** Number of notifications received. This process also acts as the webhook receiver. */
  readonly notifications: number;
  /** Scrape delay statistics: the time between consecutive scrapes minus the configured interval, in ms. */
  readonly late: { readonly median: number; readonly p99: number; readonly max: number };
}

const settings = JSON.parse(process.argv[2] ?? "{}") as Settings;
const exporters = Array.from({ length: settings.hosts }, (_, host) => new DcgmResponse(host));
const rounds = new Uint32Array(settings.hosts);
const lastMs = new Float64Array(settings.hosts);
const hotFromMs = computeOverheatTimes(settings);
const lateMs: number[] = [];
let bytes = 0;
let notifications = 0;

const server = createServer((request, response) => {
  if (request.method === "POST") {
    notifications++;
    request.resume();
    return void response.end();
  }
  const host = parseHostNumber(request.socket.localAddress ?? "");
  const exporter = exporters[host];
  if (exporter === undefined) return void response.writeHead(404).end();
  const atMs = systemClock.monotonicMs();
  const round = rounds[host] ?? 0;
  rounds[host] = round + 1;
  // Regular intervals begin with the second scrape.
  if (round > 1) lateMs.push(atMs - (lastMs[host] as number) - settings.everyMs);
  lastMs[host] = atMs;
  const nowMs = systemClock.nowMs();
  const text = exporter.render(round, (gpu) => {
    const sinceMs = nowMs - (hotFromMs[host * GPUS_PER_HOST + gpu] as number);
    return sinceMs >= 0 && sinceMs < settings.lastsMs;
  });
  bytes += text.length;
  response.writeHead(200, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text);
});
server.listen(settings.port, "0.0.0.0", () => process.stdout.write("ready\n"));

function reportAndExit(): void {
  const sorted = Float64Array.from(lateMs).sort();
  const getQuantile = (quantile: number) => sorted[Math.floor(quantile * (sorted.length - 1))] ?? 0;
  const count = rounds.reduce((sum, round) => sum + round, 0);
  const scrapes: Scrapes = {
    count,
    bytes,
    notifications,
    late: { median: getQuantile(0.5), p99: getQuantile(0.99), max: getQuantile(1) },
  };
  process.stdout.write(`${JSON.stringify(scrapes)}\n`, () => process.exit(0));
}
process.on("SIGTERM", reportAndExit);
setTimeout(reportAndExit, settings.endsAfterMs);
