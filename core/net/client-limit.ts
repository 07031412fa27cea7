/** Connection limits that are shared fairly between roles and clients. */
import type { Server } from "node:http";
import type { Sender } from "../base/sender.js";
import { groupBy } from "../model/util/group-by.js";
import { isLoopback, normalizeAddress } from "./access-list.js";

export interface ClientSlot {
  /** Whether the client is idle: it has not sent a request yet, or has already received its response. */
  isIdle: boolean;
  /** Who holds the slot. It changes when a client proves who it is. */
  sender: Sender;
  /** Frees the slot. Idempotent. */
  leave(): void;
}

interface OccupiedSlot extends ClientSlot {
  readonly drop: () => void;
}

/**
 * Maximum number of requests in progress on one HTTP connection. A client that pipelines more is disconnected, because
 * it would otherwise get around the limit on connections. Browsers and proxies do not pipeline at all.
 */
export const PIPELINED_REQUESTS_MAX = 4;

/**
 * Limits the number of connections to a port, so that no role or client can use them all. When the limit is reached, a
 * new connection evicts one from the role that has the most, and within that role from the client that has the most.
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
   * Acquires a slot on a port whose clients are all equal. An idle connection is evicted first. A busy one is evicted
   * only if its client has more connections than the new client would have.
   * @param drop disconnects this client if it is evicted
   * @returns a slot, initially idle; undefined if the limit is reached and no connection can be evicted
   */
  take(sender: Sender, drop: () => void): ClientSlot | undefined {
    if (this.#slots.size >= this.#max) {
      const all = [...this.#slots];
      const idle = all.filter(({ isIdle }) => isIdle);
      const busiest = findBusiestClient(idle.length > 0 ? idle : all);
      const own = all.filter((slot) => slot.sender.key === sender.key);
      if (idle.length === 0 && busiest.length <= own.length + 1) return undefined;
      evictOldest(busiest);
    }
    return this.#add(sender, drop);
  }

  /**
   * Acquires a slot on a port that cannot turn anyone away, because a new client may turn out to be an operator. Idle
   * connections are evicted first only while they are the majority. Otherwise, a flood of busy connections would evict
   * each new one before its request has arrived.
   * @param drop disconnects this client if it is evicted
   * @returns a slot, initially idle
   */
  admit(sender: Sender, drop: () => void): ClientSlot {
    if (this.#slots.size >= this.#max) {
      const role = findLargest(groupBy([...this.#slots], (slot) => slot.sender.role).values());
      const idle = role.filter(({ isIdle }) => isIdle);
      evictOldest(findBusiestClient(2 * idle.length > role.length ? idle : role));
    }
    return this.#add(sender, drop);
  }

  #add(sender: Sender, drop: () => void): ClientSlot {
    const slot: OccupiedSlot = { sender, drop, isIdle: true, leave: () => void this.#slots.delete(slot) };
    this.#slots.add(slot);
    return slot;
  }
}

/** Returns the slots of the client that has the most. */
function findBusiestClient(slots: readonly OccupiedSlot[]): readonly OccupiedSlot[] {
  return findLargest(groupBy(slots, ({ sender }) => sender.key).values());
}

function findLargest(groups: Iterable<readonly OccupiedSlot[]>): readonly OccupiedSlot[] {
  return [...groups].reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

function evictOldest([oldest]: readonly OccupiedSlot[]): void {
  oldest?.leave();
  oldest?.drop();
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

/** Returns the sender for a client of which only the address is known. */
export function toAnonymousSender(address: string | undefined): Sender {
  return { role: "anonymous", key: getClientKey(address) };
}

/**
 * Returns the sender for a client of the dump or query port. Nobody signs in there, but only the viewer and
 * administrators can reach the private socket.
 * @param key see getClientKey
 */
export function toPortSender(key: string): Sender {
  return { role: key === "" ? "operator" : "anonymous", key };
}

const slotsBySocket = new WeakMap<object, ClientSlot>();

/** Counts an HTTP connection towards the role of its latest request; see limitHttpClients. */
export function assignConnection(socket: object, sender: Sender): void {
  const slot = slotsBySocket.get(socket);
  if (slot !== undefined) slot.sender = sender;
}

/**
 * Applies a ClientLimit to an HTTP server. Node's maxConnections is not used, because it would let the first clients
 * occupy all connections indefinitely.
 */
export function limitHttpClients(server: Server, max: number): void {
  const limit = new ClientLimit(max);
  const requestCounts = new WeakMap<object, number>();
  server.on("connection", (socket) => {
    const slot = limit.admit(toAnonymousSender(socket.remoteAddress), () => socket.destroy());
    slotsBySocket.set(socket, slot);
    // Each pipelined request adds listeners, which would make Node warn of a leak.
    socket.setMaxListeners(0).once("close", slot.leave);
  });
  server.prependListener("request", ({ socket }, response) => {
    const slot = slotsBySocket.get(socket);
    if (slot === undefined) return;
    const count = (change: number) => {
      const requests = (requestCounts.get(socket) ?? 0) + change;
      requestCounts.set(socket, requests);
      slot.isIdle = requests === 0;
      if (requests > PIPELINED_REQUESTS_MAX) socket.destroy();
    };
    // A proxy uses one connection for many people, so a role lasts only until the next request.
    slot.sender = toAnonymousSender(socket.remoteAddress);
    count(1);
    response.once("close", () => count(-1));
  });
}
