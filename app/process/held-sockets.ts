/**
 * Lets systemd or `grate start` hold a service's listening sockets, so that no other user can take its port while the
 * service restarts. Both pass the sockets in the way that sd_listen_fds(3) describes.
 */
import type { ChildProcess } from "node:child_process";
import type { Server } from "node:net";
import { type Address, formatAddress } from "../../core/net/address.js";

const FIRST_FD = 3;
const HOLD_MESSAGE = "hold";

/** Lists the file descriptors of the sockets that this process has inherited. */
export function listInheritedFds({ env, pid, channel }: Pick<NodeJS.Process, "env" | "pid" | "channel">): number[] {
  // `grate start` cannot know the ID of a process that it has not started yet.
  const count = channel || Number(env["LISTEN_PID"]) === pid ? Number(env["LISTEN_FDS"] ?? 0) : 0;
  return Array.from({ length: count }, (_, i) => FIRST_FD + i);
}

/** Sends listening sockets to `grate start`. In any other process, this does nothing. */
export function sendSocketsToParent(servers: readonly Server[], process: NodeJS.Process): void {
  if (!process.connected) return;
  // If it received a whole Server, the parent would accept connections too.
  for (const server of servers) process.send?.(HOLD_MESSAGE, Reflect.get(server, "_handle"));
}

/** The sockets that `grate start` holds for one service. It never accepts a connection on them. */
export class HeldSockets {
  readonly #handles: { readonly fd: number }[] = [];

  /** The descriptors to pass to the next process, directly after stderr. */
  get fds(): number[] {
    return this.#handles.map(({ fd }) => fd);
  }

  /** Holds every socket that the process sends, and returns the process. */
  collectFrom(child: ChildProcess): ChildProcess {
    return child.on("message", (message, handle: unknown) => {
      if (message === HOLD_MESSAGE && handle) this.#handles.push(handle as { readonly fd: number });
    });
  }
}

/** Formats a drop-in that makes a socket unit hold exactly these addresses. */
export function formatSocketDropIn(addresses: readonly Address[]): string {
  const lines = addresses.map((address) => `ListenStream=${formatAddress(address)}\n`);
  return `[Socket]\nListenStream=\n${lines.join("")}`;
}
