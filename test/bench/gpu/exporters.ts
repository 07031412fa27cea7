/**
 * The dcgm-exporters of a cluster in one process: each host has its own address on loopback. The only argument is Orders as
 * JSON.
 * When told to end, it prints how well its readers kept their interval.
 */
import { createServer } from "node:http";
import { systemClock } from "../../../core/base/clock.js";
import { DcgmAnswer } from "./dcgm-response.js";
import { GPUS_OF_HOST, type Heat, hostAt, hotFrom } from "./heat.js";

export interface Orders extends Heat {
  readonly port: number;
  readonly everyMs: number;
  /** Exits after this time if nobody has ended it. */
  readonly endsAfterMs: number;
}

export interface Scrapes {
  readonly count: number;
  readonly bytes: number;
  /** Notifications received: the process is also the webhook. */
  readonly notifications: number;
  /** How much later scrapes came than one interval after the previous one, ms. */
  readonly late: { readonly median: number; readonly p99: number; readonly max: number };
}

const orders = JSON.parse(process.argv[2] ?? "{}") as Orders;
const answers = Array.from({ length: orders.hosts }, (_, host) => new DcgmAnswer(host));
const rounds = new Uint32Array(orders.hosts);
const lastMs = new Float64Array(orders.hosts);
const hotFromMs = hotFrom(orders);
const lateMs: number[] = [];
let bytes = 0;
let notifications = 0;

const server = createServer((request, response) => {
  if (request.method === "POST") {
    notifications++;
    request.resume();
    return void response.end();
  }
  const host = hostAt(request.socket.localAddress ?? "");
  const answer = answers[host];
  if (answer === undefined) return void response.writeHead(404).end();
  const atMs = systemClock.monotonicMs();
  const round = rounds[host] ?? 0;
  rounds[host] = round + 1;
  // Regular intervals begin with the second scrape.
  if (round > 1) lateMs.push(atMs - (lastMs[host] as number) - orders.everyMs);
  lastMs[host] = atMs;
  const nowMs = systemClock.nowMs();
  const text = answer.text(round, (gpu) => {
    const sinceMs = nowMs - (hotFromMs[host * GPUS_OF_HOST + gpu] as number);
    return sinceMs >= 0 && sinceMs < orders.lastsMs;
  });
  bytes += text.length;
  response.writeHead(200, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text);
});
server.listen(orders.port, "0.0.0.0", () => process.stdout.write("ready\n"));

function end(): void {
  const sorted = Float64Array.from(lateMs).sort();
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))] ?? 0;
  const count = rounds.reduce((sum, round) => sum + round, 0);
  const scrapes: Scrapes = { count, bytes, notifications, late: { median: at(0.5), p99: at(0.99), max: at(1) } };
  process.stdout.write(`${JSON.stringify(scrapes)}\n`, () => process.exit(0));
}
process.on("SIGTERM", end);
setTimeout(end, orders.endsAfterMs);
