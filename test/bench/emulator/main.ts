/**
 * Runs the emulator as a separate process. Its only argument is a Settings object in JSON.
 *
 * Each TCP port behaves like a gmond: it sends the whole document on connect, then closes. A port advances by one round
 * with each connection, so that its reader sees every change regardless of when it polls. The next document is prepared
 * in advance.
 */
import { createSocket } from "node:dgram";
import { createServer, type Socket } from "node:net";
import { systemClock } from "../../../core/base/clock.js";
import { type ClusterOptions, EmulatedCluster } from "./cluster.js";
import { DocumentWriter } from "./document.js";
import { generateMetadata, generateValues } from "./packets.js";
import { readTemplate, type Template } from "./template.js";

export interface Settings extends ClusterOptions {
  /** Document from which hosts are cloned. */
  readonly template: string;
  readonly address: string;
  readonly ports: readonly number[];
  /** Whether a document is sent all at once, or line by line as gmond does. */
  readonly writes: "whole" | "lines";
  /** Destination and maximum rate of the continuous packet stream. */
  readonly packets?: { readonly address: string; readonly port: number; readonly perSecond: number };
}

/** Interval between packet bursts. A short interval keeps each burst small enough to fit in a receiver's buffer. */
const BURST_MS = 10;

const settings = JSON.parse(process.argv[2] ?? "{}") as Settings;
const template = readTemplate(settings.template);
const cluster = new EmulatedCluster(template, settings);
for (const port of settings.ports) serve(template, port);
if (settings.packets !== undefined) send(settings.packets);
process.on("SIGTERM", () => process.exit(0));
process.stdout.write("ready\n");

function serve(from: Template, port: number): void {
  const writer = new DocumentWriter(from, cluster);
  let round = 0;
  writer.prepare(round);
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      // Clients that connected in the meantime received the same round.
      if (server.listening) writer.prepare(++round);
    });
    const document = writer.document(Math.floor(systemClock.nowMs() / 1_000));
    if (settings.writes === "lines") writeLines(socket, document);
    else socket.write(document);
    socket.end();
  });
  server.listen(port, settings.address);
}

function writeLines(socket: Socket, document: Buffer): void {
  for (let at = 0; at < document.length; ) {
    const end = document.indexOf("\n", at) + 1 || document.length;
    socket.write(document.subarray(at, end));
    at = end;
  }
}

function send({ address, port, perSecond }: NonNullable<Settings["packets"]>): void {
  const socket = createSocket("udp4");
  const packets = generatePackets();
  let packetsDue = 0;
  setInterval(() => {
    for (packetsDue += (perSecond * BURST_MS) / 1_000; packetsDue >= 1; packetsDue--) {
      const next = packets.next();
      if (!next.done) socket.send(next.value, port, address);
    }
  }, BURST_MS);
}

/**
 * Yields packets for successive rounds. Metadata is sent every tenth round. It is also sent in each of the first two
 * rounds, in case packets are lost.
 */
function* generatePackets(): Generator<Buffer> {
  for (let round = 0; ; round++) {
    for (let host = 0; host < settings.hosts; host++) {
      if (round % 10 < (round < 10 ? 2 : 1)) yield* generateMetadata(cluster, host);
      yield* generateValues(cluster, host, round);
    }
  }
}
