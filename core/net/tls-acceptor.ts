import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import type { Clock } from "../base/clock.js";
import type { TlsFiles } from "./tls-files.js";

/** Timeout for the TLS handshake, which normally takes two round trips and a few milliseconds of computation. */
const HANDSHAKE_TIMEOUT_MS = 10_000;

export interface TlsAcceptorOptions {
  /** Whether a client may use plain TCP. The address is undefined if the client has disconnected. */
  readonly isPlain: (remoteAddress: string | undefined) => boolean;
  readonly clock: Clock;
}

/** Callbacks for the result of a handshake. Exactly one of them is called. */
export interface TlsOutcome {
  /** Receives the socket to use: the original one, or a TLS socket on top of it. */
  accepted(socket: Socket): void;
  /** Called after the socket has been destroyed. */
  rejected(reason: string): void;
}

/**
 * Enforces mutual TLS on a port. Remote clients must complete a handshake with a certificate signed by our CA before
 * anything is served. Local clients use plain TCP, because ganglia-web, gstat and gmetad do not support TLS.
 */
export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  /** This server never listens; it is handed accepted connections, and holds the TLS context and sessions. */
  #server: Server | undefined;
  /**
   * Handshakes in progress, keyed by the peer's address and port. The key is the same for a raw socket and its TLS
   * socket.
   */
  readonly #handshakes = new Map<string, (tlsSocket: TLSSocket | undefined, reason: string) => void>();

  constructor(options: TlsAcceptorOptions) {
    this.#options = options;
  }

  /** Sets the certificates. Until then, only clients that may use plain TCP are accepted. */
  setFiles({ cert, key, ca }: Pick<TlsFiles, "cert" | "key" | "ca">): void {
    this.#server = createServer({
      cert,
      key,
      ca,
      requestCert: true,
      rejectUnauthorized: true,
      minVersion: "TLSv1.2",
      allowHalfOpen: true,
    });
    this.#server.on("secureConnection", (socket) => this.#handshakes.get(getPeerKey(socket))?.(socket, ""));
    this.#server.on("tlsClientError", (error, socket) => {
      this.#handshakes.get(getPeerKey(socket))?.(undefined, error.message);
      socket.destroy();
    });
  }

  /**
   * Performs the TLS handshake, unless the client may use plain TCP.
   * @param socket a newly accepted socket that has not been read from
   */
  accept(socket: Socket, outcome: TlsOutcome): void {
    const { isPlain, clock } = this.#options;
    if (isPlain(socket.remoteAddress)) {
      outcome.accepted(socket);
      return;
    }
    if (this.#server === undefined) {
      socket.destroy();
      outcome.rejected("our own certificate has not been loaded");
      return;
    }
    const peer = getPeerKey(socket);
    const finish = (tlsSocket: TLSSocket | undefined, reason: string) => {
      if (!this.#handshakes.delete(peer)) return;
      timer.cancel();
      if (tlsSocket === undefined) {
        socket.destroy();
        outcome.rejected(reason);
      } else {
        outcome.accepted(tlsSocket);
      }
    };
    const timer = clock.setTimer(
      () => finish(undefined, `no TLS handshake within ${HANDSHAKE_TIMEOUT_MS / 1_000} s`),
      HANDSHAKE_TIMEOUT_MS,
    );
    this.#handshakes.set(peer, finish);
    socket.once("close", () => finish(undefined, "the peer disconnected before the TLS handshake completed"));
    this.#server.emit("connection", socket);
  }
}

/** Returns a key that is unique among the open connections of one port. */
function getPeerKey(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}
