/** The hovered or focused host, and the hosts that are selected for comparison. */
import { signal } from "@preact/signals";

export interface HoveredHost {
  /** The host's index in the cluster. */
  readonly host: number;
  /** Position of the card, in px from the corner of the carpet and its cells. */
  readonly leftPx: number;
  readonly topPx: number;
  /**
   * The input method. For "key", screen readers announce the card. For "touch", the card includes a link, because touch
   * screens have no hover.
   */
  readonly by: "pointer" | "key" | "touch";
}

export const hoveredHost = signal<HoveredHost | undefined>(undefined);

/** Names of the hosts that are selected for comparison. */
export const selectedHosts = signal<ReadonlySet<string>>(new Set());

/** Adds a host to the selection, or removes it if it is already selected. */
export function toggleHostSelection(host: string): void {
  const next = new Set(selectedHosts.peek());
  if (!next.delete(host)) next.add(host);
  selectedHosts.value = next;
}
