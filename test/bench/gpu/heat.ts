/** Determines when each GPU in the emulated cluster is hot. Used by both the exporters and the alert check. */
import { SeededRandom } from "../../support/seeded-random.js";

export const GPUS_PER_HOST = 8;

export interface Heat {
  readonly seed: number;
  readonly hosts: number;
  /** The earliest time at which a GPU may become hot, in epoch ms. */
  readonly fromMs: number;
  /** The latest time at which a GPU may become hot, in epoch ms. */
  readonly toMs: number;
  readonly lastsMs: number;
}

/** Returns the time at which each GPU becomes hot, in epoch ms. Entries for GPUs of the same host are adjacent. */
export function computeOverheatTimes({ seed, hosts, fromMs, toMs }: Heat): number[] {
  const random = new SeededRandom(seed);
  return Array.from({ length: hosts * GPUS_PER_HOST }, () => fromMs + random.below(toMs - fromMs));
}

/** Returns a host's loopback address. The loopback interface accepts connections on every such address. */
export function getHostAddress(host: number): string {
  return `127.1.${Math.floor(host / 250)}.${1 + (host % 250)}`;
}

/** Returns the host number encoded in a loopback address, or NaN if the address does not have the expected form. */
export function parseHostNumber(address: string): number {
  const [, high, low] = /^127\.1\.(\d+)\.(\d+)$/.exec(address) ?? [];
  return Number(high) * 250 + Number(low) - 1;
}
