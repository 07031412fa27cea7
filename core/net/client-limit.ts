/** Connection limits that are shared fairly between clients. */
import type { Server } from "node:http";
import { isLoopback, normalizeAddress } from "./access-list.js";

export interface ClientSlot {
  /** Whether the client is idle: it has not sent a request yet, or has already received its response. */
  isIdle: boolean;
  /** Frees the slot. Idempotent. */
  leave(): void;
}

interface OccupiedSlot extends ClientSlot {
  readonly owner: string;
  readonly drop: () => void;
}

/**
 * Limits the number of connections to a port, so that no single client can use them all. When the limit is reached, a
 * new connection evicts the oldest idle connection of the client with the most connections. If no connection is idle,
 * it evicts that client's oldest connection, but only if that client has more connections than the new client would
 * have.
 */
export class ClientLimit {
  readonly #max: number;
  /** The occupied slots, oldest first. */
  readonly #slots = new Set<OccupiedSlot>();

  /** Creates a limit of `max` concurrent clients, which must be at least 1. */
  constructor(max: number) {
    this.#max = max;
  }

  get taken(): number {
    return this.#slots.size;
  }

  /**
   * Acquires a slot for a new client, evicting another client if necessary.
   * @param remoteAddress as reported by a socket
   * @param drop disconnects this client if it is evicted
   * @returns a slot, initially idle; undefined if the limit is reached and no connection can be evicted
   */
  take(remoteAddress: string | undefined, drop: () => void): ClientSlot | undefined {
    const owner = getClientKey(remoteAddress);
    if (this.#slots.size >= this.#max) {
      const victim = this.#findEvictionCandidate(owner);
      if (victim === undefined) return undefined;
      victim.leave();
      victim.drop();
    }
    const slot: OccupiedSlot = { owner, drop, isIdle: true, leave: () => void this.#slots.delete(slot) };
    this.#slots.add(slot);
    return slot;
  }

  #findEvictionCandidate(newClientKey: string): OccupiedSlot | undefined {
    const counts = new Map<string, number>();
    for (const { owner } of this.#slots) counts.set(owner, (counts.get(owner) ?? 0) + 1);
    const getConnectionCount = ({ owner }: OccupiedSlot) => counts.get(owner) ?? 0;
    const findOldestOfBusiest = (slots: readonly OccupiedSlot[]) =>
      slots.reduce<OccupiedSlot | undefined>(
        (busiest, candidate) =>
          busiest && getConnectionCount(busiest) >= getConnectionCount(candidate) ? busiest : candidate,
        undefined,
      );
    const occupied = [...this.#slots];
    const idle = findOldestOfBusiest(occupied.filter(({ isIdle }) => isIdle));
    if (idle !== undefined) return idle;
    const busiest = findOldestOfBusiest(occupied);
    return busiest !== undefined && getConnectionCount(busiest) > (counts.get(newClientKey) ?? 0) + 1
      ? busiest
      : undefined;
  }
}

/**
 * Returns the key that identifies a client for limits and fair scheduling. All addresses of this machine share one key,
 * as do all addresses in the same IPv6 /64.
 * @param remoteAddress as reported by a socket; undefined for a Unix socket, whose key is ""
 */
export function getClientKey(remoteAddress = ""): string {
  const address = normalizeAddress(remoteAddress);
  if (isLoopback(address)) return "loopback";
  if (!address.includes(":")) return address;
  const [start = ""] = address.split("::");
  return [...start.split(":"), "0", "0", "0"].slice(0, 4).join(":");
}

/**
 * Applies a ClientLimit to an HTTP server. Node's maxConnections is not used, because it would let the first clients
 * occupy all connections indefinitely.
 */
export function limitHttpClients(server: Server, max: number): void {
  const limit = new ClientLimit(max);
  const slots = new WeakMap<object, ClientSlot>();
  server.on("connection", (socket) => {
    const slot = limit.take(socket.remoteAddress, () => socket.destroy());
    if (slot === undefined) {
      socket.destroy();
      return;
    }
    slots.set(socket, slot);
    socket.once("close", slot.leave);
  });
  server.on("request", (request, response) => {
    const slot = slots.get(request.socket);
    if (slot === undefined) return;
    slot.isIdle = false;
    response.once("close", () => {
      slot.isIdle = true;
    });
  });
}
