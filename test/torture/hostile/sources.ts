/** Fake Ganglia daemons and exporters that can temporarily turn hostile. */
import { createServer as createHttpServer, type ServerResponse } from "node:http";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { gzipSync } from "node:zlib";
import { systemClock } from "../../../core/base/clock.js";
import {
  cluster,
  document,
  FIXTURES,
  host,
  metric,
  readFixture,
  readVersionFixture,
  VERSION_FIXTURES,
} from "../../support/ganglia-documents.js";
import { mutateDocument } from "../../support/mutate-document.js";
import type { SeededRandom } from "../../support/seeded-random.js";

const GMONDS = 8;
const EXPORTERS = 12;
/** The fraction of responses that use a captured document. Captured documents are ten times as long as the others. */
const LARGE_FRACTION = 0.1;
const SIZE_LIMIT = "5M";
const MUTATION_ALPHABET = Buffer.from('{}="\\# \n\r\0\u00ff,+-.eE0123456789TYPEHELPNaNInf_total', "latin1");

/** A gzip bomb that expands to 100 MB. */
const GZIP_BOMB = gzipSync(Buffer.alloc(100 * 2 ** 20, " "));

const NAMES = [
  "up",
  "ALERTS",
  "../../x",
  "&lt;b&gt;",
  "a/b?c%25d e",
  "__proto__",
  "$(id)",
  "&#155;2J",
  "x".repeat(5_000),
];

export interface HostileSources {
  /** The configuration lines that define these sources. */
  readonly lines: readonly string[];
  /** Number of responses sent so far. */
  readonly served: { gmonds: number; exporters: number };
  /**
   * Enables or disables the attack. While it is disabled, all sources respond correctly: the gmonds report hosts "g0",
   * "g1" and so on, and the exporters report a metric named "alive".
   */
  setHostile(isHostile: boolean): void;
  stop(): void;
}

export const SOURCE_COUNTS = { gmonds: GMONDS, exporters: EXPORTERS };

/** Starts fake gmonds and exporters, which behave well until `setHostile` is called. */
export async function startHostileSources(
  gmondRandom: SeededRandom,
  exporterRandom: SeededRandom,
): Promise<HostileSources> {
  const served = { gmonds: 0, exporters: 0 };
  let isAttacking = false;
  const sockets = new Set<Socket>();
  const trackSocket = (socket: Socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).once("close", () => sockets.delete(socket));
  };
  const gmonds = Array.from({ length: GMONDS }, (_, i) =>
    createServer((socket) => {
      trackSocket(socket);
      if (!isAttacking) socket.end(createValidDocument(i));
      else handlePoll(gmondRandom, socket, i, ++served.gmonds);
    }),
  );
  const exporters = Array.from({ length: EXPORTERS }, () =>
    createHttpServer((_request, response) => {
      if (!isAttacking) response.end("alive 1\n");
      else handleScrape(exporterRandom, response, ++served.exporters);
    }).on("connection", trackSocket),
  );
  const ports = await Promise.all(gmonds.map((server) => listen(server, 0, "127.0.0.1")));
  const port = await listen(exporters[0] as Server, 0, "127.0.1.1");
  await Promise.all(exporters.slice(1).map((server, i) => listen(server, port, `127.0.1.${i + 2}`)));
  const commonOptions = `every: 1s, timeout: 2s, size-limit: ${SIZE_LIMIT}`;
  return {
    served,
    lines: [
      ...ports.map(
        (each, i) => `{ name: gmond-${i}, type: ganglia-xml, address: "127.0.0.1:${each}", ${commonOptions} }`,
      ),
      `{ name: exporters, type: openmetrics, cluster: exporters, targets: "127.0.1.[1-${EXPORTERS}]:${port}", ${commonOptions} }`,
    ],
    setHostile: (isHostile) => {
      isAttacking = isHostile;
    },
    stop() {
      for (const server of [...gmonds, ...exporters]) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function listen(server: Server, port: number, address: string): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, address, () => resolve((server.address() as AddressInfo).port));
  });
}

function handlePoll(random: SeededRandom, socket: Socket, gmond: number, count: number): void {
  switch (random.below(20)) {
    case 0:
      return;
    case 1:
      socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");
      return;
    case 2:
      socket.end(GZIP_BOMB);
      return;
    case 3:
      socket.write(createValidDocument(gmond).slice(0, random.below(500)));
      return;
    case 4:
      socket.end(createSparseDocument(gmond, 50 + random.below(350)));
      return;
    case 5:
      socket.end(createNamesDocument(random, gmond, count));
      return;
    default: {
      const names = random.chance(LARGE_FRACTION)
        ? FIXTURES.map(readFixture)
        : VERSION_FIXTURES.map(readVersionFixture);
      const nowS = `${Math.floor(systemClock.nowMs() / 1_000)}`;
      const text = random
        .pick(names)
        .toString("latin1")
        .replaceAll(/(?<=LOCALTIME=")\d+/g, nowS);
      socket.end(mutateDocument(random, Buffer.from(text, "latin1")));
    }
  }
}

function createValidDocument(gmond: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const hostElement = host(`g${gmond}`, metric("load", gmond, { TN: 0 }), { REPORTED: nowS, TN: 0 });
  return document(cluster(`gmond-${gmond}`, hostElement, { LOCALTIME: nowS }));
}

/**
 * Creates a document with many single-metric hosts and one host with many metrics. A dense table of this data would be
 * a hundred times as large.
 */
function createSparseDocument(gmond: number, size: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const hosts = Array.from({ length: size }, (_, i) => {
    const metrics = i === 0 ? Array.from({ length: size }, (_each, j) => metric(`m${j}`, j)) : [metric("m0", i)];
    return host(`h${i}`, metrics.join(""), { REPORTED: nowS, TN: 0 });
  });
  return document(cluster(`gmond-${gmond}`, hosts.join(""), { LOCALTIME: nowS }));
}

/**
 * Creates a document with names that have a special meaning in other contexts, and with names that are unique to this
 * document.
 */
function createNamesDocument(random: SeededRandom, gmond: number, count: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const name = () => (random.chance(0.5) ? random.pick(NAMES) : `new-${count}-${random.below(1_000)}`);
  const hosts = Array.from({ length: 20 }, () => host(name(), metric(name(), 1) + metric(name(), "1e400"), { TN: 0 }));
  return document(cluster(random.chance(0.5) ? `gmond-${gmond}` : name(), hosts.join(""), { LOCALTIME: nowS }));
}

const EXPOSITION = `# HELP node_load1 1m load average.
# TYPE node_load1 gauge
node_load1 0.21
# TYPE node_cpu_seconds_total counter
node_cpu_seconds_total{cpu="0",mode="idle"} 3.76e+06
node_cpu_seconds_total{cpu="0",mode="user"} 11839.43 1700000000000
# TYPE h histogram
h_bucket{le="0.1"} 1
h_bucket{le="+Inf"} 3
h_sum 2.5
h_count 3
dcgm_temp{gpu="0",UUID="GPU-1",Hostname="n1"} 45
text_info{version="a\\"b\\\\c\\n"} 1
`;

function handleScrape(random: SeededRandom, response: ServerResponse, count: number): void {
  switch (random.below(20)) {
    case 0:
      return;
    case 1:
      response.writeHead(302, { location: "http://127.0.0.1:1/" }).end();
      return;
    case 2:
      response.writeHead(200, { "content-encoding": "gzip" }).end(GZIP_BOMB);
      return;
    case 3:
      response.write(EXPOSITION.slice(0, random.below(300)));
      return;
    case 4:
      response.writeHead(random.pick([204, 401, 500, 999])).end(EXPOSITION);
      return;
    case 5:
      // The label value is different each time, like a job ID.
      response.end(Array.from({ length: 500 }, (_, i) => `job_cpu{job="${count}-${i}"} ${i}\n`).join(""));
      return;
    case 6:
      response.end(['up{a="b"} 0', 'source_up{source="x"} 0', 'ALERTS{alertstate="firing"} 1', "up 0", ""].join("\n"));
      return;
    case 7:
      response.end(`a{${'b="c",'.repeat(20_000)}} 1\n${"x".repeat(100_000)} 1e400\nlarge 1e308\nsmall -1e-400\n`);
      return;
    default:
      response.end(random.mutate(Buffer.from(EXPOSITION), MUTATION_ALPHABET));
  }
}
