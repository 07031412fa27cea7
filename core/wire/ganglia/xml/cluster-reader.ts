import { quoteName } from "../../../model/hosts/names.js";
import {
  EMPTY_DOCUMENT,
  GREATER_THAN,
  isTagAt,
  LESS_THAN,
  MALFORMED,
  TRUNCATED,
  type XmlDocument,
} from "./characters.js";
import type { ClusterCache, HostCache } from "./cluster-cache.js";
import { ErrorList } from "./error-list.js";
import { HostReader } from "./host-reader.js";
import type { ReaderLimits } from "./limits.js";
import type { SourceClock } from "./source-clock.js";

const HOST_TAG = "<HOST";
const CLUSTER_END_TAG = "</CLUSTER";
/** Tags that end a cluster's host list, even if the cluster was not properly closed. */
const TERMINATORS = [CLUSTER_END_TAG, "<CLUSTER", "</GRID", "<GRID", "</GANGLIA_XML"];

/**
 * Returns the position of the next host or of the end of the cluster, at or after `at`; TRUNCATED if there is neither.
 */
export function findHostOrEnd(bytes: Uint8Array, at: number): number {
  for (let next = bytes.indexOf(LESS_THAN, at); next >= 0; next = bytes.indexOf(LESS_THAN, next + 1)) {
    if (isTagAt(bytes, next, HOST_TAG) || TERMINATORS.some((word) => isTagAt(bytes, next, word))) return next;
  }
  return TRUNCATED;
}

/** Whether a HOST tag begins at this position. */
export function isHostAt(bytes: Uint8Array, at: number): boolean {
  return isTagAt(bytes, at, HOST_TAG);
}

/** Reads the hosts of a CLUSTER, expecting them in the same order as in the previous document. */
export class ClusterReader {
  /** Number of hosts read from this document. */
  hosts = 0;

  readonly #limits: ReaderLimits;
  readonly #host: HostReader;
  #document: XmlDocument = EMPTY_DOCUMENT;
  #errors: ErrorList;

  constructor(limits: ReaderLimits) {
    this.#limits = limits;
    this.#errors = new ErrorList(limits.errorsMax);
    this.#host = new HostReader(limits, this.#errors);
  }

  begin(document: XmlDocument, documentNumber: number, errors: ErrorList): void {
    this.hosts = 0;
    this.#document = document;
    this.#errors = errors;
    this.#host.begin(document, documentNumber, errors);
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#host.release();
  }

  /**
   * Adds the hosts to the cluster's frame.
   * @param start position of the first host, or of the end of the cluster
   * @returns the position after the end of the cluster, or TRUNCATED
   */
  read(memory: ClusterCache, start: number, clock: SourceClock): number {
    const { bytes } = this.#document;
    let expected = memory.first;
    let last: HostCache | undefined;
    let at = start;
    while (at !== TRUNCATED && isHostAt(bytes, at)) {
      const next = this.#readHost(memory, expected, at, clock);
      if (next === TRUNCATED) return TRUNCATED;
      const { host } = this.#host;
      // An unknown host does not change which host is expected next.
      if (host !== undefined) expected = host.next ?? (host === expected ? undefined : expected);
      if (next === MALFORMED) {
        at = findHostOrEnd(bytes, at + HOST_TAG.length);
        continue;
      }
      if (host !== undefined) {
        if (last === undefined) memory.first = host;
        else last.next = host;
        last = host;
      }
      at = findHostOrEnd(bytes, next);
    }
    return at === TRUNCATED ? TRUNCATED : this.#readEnd(memory, at);
  }

  #readHost(memory: ClusterCache, expected: HostCache | undefined, at: number, clock: SourceClock): number {
    if (this.hosts >= this.#limits.hostsMax) {
      this.#errors.add(`more than ${this.#limits.hostsMax} hosts in one document`);
      return MALFORMED;
    }
    const next = this.#host.read(memory, expected, at, clock);
    if (next === MALFORMED) this.#errors.add(this.#host.error);
    if (next >= 0 && !this.#host.isDuplicate) {
      this.hosts++;
      memory.hostsSeen++;
    }
    return next;
  }

  #readEnd(memory: ClusterCache, at: number): number {
    const { bytes } = this.#document;
    if (isTagAt(bytes, at, CLUSTER_END_TAG)) {
      const close = bytes.indexOf(GREATER_THAN, at);
      return close < 0 ? TRUNCATED : close + 1;
    }
    if (memory.tagged) this.#errors.add(`cluster ${quoteName(memory.name)} is not closed`);
    return at;
  }
}
