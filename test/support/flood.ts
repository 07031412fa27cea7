/** Sends requests the way an attacker would: without pause, without finishing them, or without reading the response. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { HttpEntryPoint } from "./entry-points.js";

export type Headers = Readonly<Record<string, string>>;

/** Formats an entry point's sample request. */
export function formatHttpRequest({ method, url, body }: HttpEntryPoint, headers: Headers): string {
  const content = body && { "content-type": body.type, "content-length": Buffer.byteLength(body.text) };
  const lines = Object.entries({ host: "localhost", ...content, ...headers }).map(
    ([name, value]) => `${name}: ${value}`,
  );
  return [`${method} ${url} HTTP/1.1`, ...lines, "", body?.text ?? ""].join("\r\n");
}

/** Opens connections to loopback ports, each from another loopback address, and closes them all at the end. */
export class Flood {
  /** The number of completed rounds, by the name given to `repeat`. */
  readonly rounds = new Map<string, number>();
  /** The status lines of HTTP responses that report an internal error. */
  readonly failures = new Set<string>();
  readonly #sockets = new Set<Socket>();
  #connections = 0;
  #isStopped = false;

  /** Sends a text and keeps the connection open. Resolves once connected, or once the server has refused. */
  async hold(port: number, text: string): Promise<Socket> {
    const localAddress = `127.0.0.${2 + (this.#connections++ % 250)}`;
    const socket = connect({ port, host: "127.0.0.1", localAddress }).on("error", () => {});
    this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
    socket.write(text);
    await once(socket, "connect").catch(() => {});
    return socket;
  }

  /** Sends requests until the flood stops. In each round, one is abandoned and another one's response is awaited. */
  repeat(name: string, port: number, createRequest: () => string): void {
    this.rounds.set(name, 0);
    const run = async () => {
      for (let round = 1; !this.#isStopped; round++) {
        (await this.hold(port, createRequest())).destroy();
        const socket = await this.hold(port, createRequest());
        const start = await readStart(socket);
        socket.destroy();
        if (/^HTTP\/1\.\d 50[02] /.test(start)) this.failures.add(`${name}: ${start}`);
        this.rounds.set(name, round);
      }
    };
    void run();
  }

  stop(): void {
    this.#isStopped = true;
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Returns the first bytes of a response, or "" if the connection closes first. */
function readStart(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    if (socket.destroyed) resolve("");
    socket.once("data", (bytes) => resolve(bytes.toString("latin1", 0, 30))).once("close", () => resolve(""));
  });
}
