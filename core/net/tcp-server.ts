import { createServer, type Server, type Socket } from "node:net";
import type { Clock } from "../base/clock.js";
import type { Component } from "../base/component.js";
import { getErrorMessage } from "../base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../base/log.js";
import { type NetworkList, normalizeAddress } from "./access-list.js";
import type { Address } from "./address.js";
import { ClientLimit, type ClientSlot, toAnonymousSender } from "./client-limit.js";
import { createPortCounters, type Outcome } from "./counters.js";
import { listen } from "./listening.js";
import type { TlsAcceptor } from "./tls-acceptor.js";

/**
 * Maximum number of connections. By comparison, gmetad has 4 request threads, and a ganglia-web page sends one request.
 */
export const CLIENTS_MAX = 64;

const authenticatedSockets = new WeakSet<Socket>();

/** Whether a client came through the private Unix socket or has presented a valid certificate. */
export function isAuthenticated(socket: Socket): boolean {
  return authenticatedSockets.has(socket);
}

export interface TcpServerOptions {
  /** The port's key under `serve` in the configuration: dump or query. */
  readonly name: string;
  readonly address: Address;
  /** The addresses that may connect; unrestricted if absent. */
  readonly access?: NetworkList | undefined;
  /** Returns the current TLS settings for each new client. Without TLS settings, all clients use plain TCP. */
  readonly tls?: (() => TlsAcceptor | undefined) | undefined;
  readonly clientsMax?: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Serves one client until it disconnects, and marks its slot as idle while waiting for a request. The socket is
   * deliberately half-open, because a client may close its side after sending. Socket errors are already handled.
   */
  readonly serveClient: (socket: Socket, slot: Pick<ClientSlot, "isIdle">) => Promise<Outcome>;
}

/**
 * The TCP server behind the dump port and the query port. It handles access control, the connection limit and TLS, and
 * disconnects all clients when it stops.
 */
export class TcpServer implements Component {
  readonly counters = createPortCounters();
  readonly #options: TcpServerOptions;
  readonly #clientLimit: ClientLimit;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #log: RateLimitedLog;
  #port = 0;
  #stopped = false;

  constructor(options: TcpServerOptions) {
    this.#options = options;
    this.#clientLimit = new ClientLimit(options.clientsMax ?? CLIENTS_MAX);
    this.#log = createRateLimitedLog(options.logger, options.clock);
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
  }

  /** The bound port; 0 until the server has started. */
  get port(): number {
    return this.#port;
  }

  async start(): Promise<void> {
    const { address, name } = this.#options;
    this.#port = await listen(this.#server, address, `serve.${name}`);
    this.#server.on("error", (error) => {
      this.#log.warn("accept", { port: name, error: getErrorMessage(error) }, "cannot accept a connection");
    });
  }

  /** Stops listening and disconnects all clients immediately. */
  stop(): Promise<void> {
    this.#stopped = true;
    for (const socket of this.#sockets) socket.destroy();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #accept(socket: Socket): void {
    // Without a listener, a socket error would crash the process.
    socket.on("error", () => {});
    const { access, name } = this.#options;
    const peer = normalizeAddress(socket.remoteAddress ?? "");
    if (access?.has(peer) === false) {
      this.#log.warn("rejected", { port: name, peer }, "rejected a peer that is not in serve.allow");
      this.#reject(socket, "refused");
      return;
    }
    const drop = () => this.#reject(socket, "busy");
    const slot = this.#stopped ? undefined : this.#clientLimit.take(toAnonymousSender(peer), drop);
    if (slot === undefined) {
      const fields = { port: name, peer, clients: this.#clientLimit.taken };
      this.#log.warn("busy", fields, "rejected a connection: too many clients");
      this.#reject(socket, "busy");
      return;
    }
    socket.once("close", slot.leave);
    this.#serve(socket, slot);
  }

  /** Serves a client of the private Unix socket. These clients bypass both the access list and the connection limit. */
  serve(socket: Socket): void {
    authenticatedSockets.add(socket);
    socket.on("error", () => {});
    this.#track(socket);
    this.#handle(socket, { isIdle: false });
  }

  #reject(socket: Socket, outcome: Outcome): void {
    this.counters.connections[outcome]++;
    socket.destroy();
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    this.counters.clients = this.#sockets.size;
    socket.once("close", () => {
      this.#sockets.delete(socket);
      this.counters.clients = this.#sockets.size;
    });
  }

  #serve(socket: Socket, slot: ClientSlot): void {
    this.#track(socket);
    const acceptor = this.#options.tls?.();
    if (acceptor === undefined) {
      this.#handle(socket, slot);
      return;
    }
    const peer = normalizeAddress(socket.remoteAddress ?? "");
    acceptor.accept(socket, {
      accepted: (accepted) => {
        if (accepted !== socket) {
          accepted.on("error", () => {});
          authenticatedSockets.add(accepted);
        }
        this.#handle(accepted, slot);
      },
      rejected: (reason) => {
        this.counters.connections.refused++;
        const fields = { port: this.#options.name, peer, reason };
        this.#log.warn("tls", fields, "rejected a peer without a certificate signed by serve.tls.ca");
      },
    });
  }

  #handle(socket: Socket, slot: Pick<ClientSlot, "isIdle">): void {
    slot.isIdle = false;
    this.#options.serveClient(socket, slot).then(
      (outcome) => {
        this.counters.connections[outcome]++;
      },
      (error: unknown) => {
        this.#options.logger.error({ port: this.#options.name, error: getErrorMessage(error) }, "a request failed");
        socket.destroy();
      },
    );
  }
}
