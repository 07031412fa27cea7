import type { Socket } from "node:net";
import { getClientKey } from "../../../core/net/client-limit.js";
import { writeToClient } from "../../../core/net/client-writer.js";
import type { Outcome } from "../../../core/net/counters.js";
import { isAuthenticated, TcpServer, type TcpServerOptions } from "../../../core/net/tcp-server.js";
import type { GangliaPort } from "../ports.js";
import type { Documents } from "./documents.js";

export interface DumpOptions extends Omit<TcpServerOptions, "name" | "serveClient"> {
  readonly ganglia: GangliaPort;
  readonly documents: Documents;
  /** Whether `access.anonymous` currently permits reading; true if absent. */
  readonly isOpenToAnonymous?: () => boolean;
}

/**
 * Whether a client may read from the dump or query port. A client is anonymous unless it has a certificate or has
 * access to the collector's Unix socket. An address proves nothing, because a machine has many users.
 */
export function canRead({ isOpenToAnonymous }: DumpOptions, socket: Socket): boolean {
  return isOpenToAnonymous?.() !== false || isAuthenticated(socket);
}

/**
 * Creates the server for the dump port. Like gmetad's port 8651, it sends the whole document on connect and does not
 * read any input.
 */
export function createDumpServer(options: DumpOptions): TcpServer {
  const { ganglia, documents, clock } = options;
  const serveClient = async (socket: Socket): Promise<Outcome> => {
    if (!canRead(options, socket)) {
      socket.destroy();
      return "refused";
    }
    const client = getClientKey(socket.remoteAddress);
    const document = await documents.enqueue(client, () => {
      if (socket.destroyed) return undefined;
      const response = ganglia.handle({ path: [], summary: false });
      return documents.open(response.key, () => response.build(), client);
    });
    if (document === undefined) {
      socket.destroy();
      return "busy";
    }
    try {
      const onSent = (bytes: number) => {
        server.counters.sentBytes += bytes;
      };
      return await writeToClient(socket, document.chunks, clock, onSent);
    } finally {
      document.release();
    }
  };
  const server = new TcpServer({ name: "dump", ...options, serveClient });
  return server;
}
