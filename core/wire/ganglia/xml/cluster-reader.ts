/** Reads the hosts of a CLUSTER, in the expected order. */
import { quoteName } from "../../../model/hosts/names.js";
import { CUT, EMPTY_DOCUMENT, FAULT, GREATER, isTagAt, LESS, type XmlDocument } from "./characters.js";
import type { ClusterMemory, HostMemory } from "./cluster-memory.js";
import { FaultList } from "./error-list.js";
import { HostReader } from "./host-reader.js";
import type { ReaderLimits } from "./limits.js";
import type { SourceClock } from "./source-clock.js";

const HOST = "<HOST";
const END = "</CLUSTER";
/** These end the hosts of a cluster, whether or not it was closed. */
const ENDS = [END, "<CLUSTER", "</GRID", "<GRID", "</GANGLIA_XML"];

/** @returns position of the next host or of the end of the cluster, at or after `at`; CUT if there is neither */
export function findHostOrEnd(bytes: Uint8Array, at: number): number {
  for (let next = bytes.indexOf(LESS, at); next >= 0; next = bytes.indexOf(LESS, next + 1)) {
    if (isTagAt(bytes, next, HOST) || ENDS.some((word) => isTagAt(bytes, next, word))) return next;
  }
  return CUT;
}

export function isHostAt(bytes: Uint8Array, at: number): boolean {
  return isTagAt(bytes, at, HOST);
}

export class ClusterReader {
  /** Number of hosts read from this document. */
  hosts = 0;

  readonly #limits: ReaderLimits;
  readonly #host: HostReader;
  #document: XmlDocument = EMPTY_DOCUMENT;
  #faults: FaultList;

  constructor(limits: ReaderLimits) {
    this.#limits = limits;
    this.#faults = new FaultList(limits.faultsMax);
    this.#host = new HostReader(limits, this.#faults);
  }

  begin(document: XmlDocument, documentNumber: number, faults: FaultList): void {
    this.hosts = 0;
    this.#document = document;
    this.#faults = faults;
    this.#host.begin(document, documentNumber, faults);
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#host.release();
  }

  /**
   * Adds the hosts to the cluster's frame.
   * @param start position of the first host, or of the end of the cluster
   * @returns the position after the end of the cluster, or CUT
   */
  read(memory: ClusterMemory, start: number, clock: SourceClock): number {
    const { bytes } = this.#document;
    let expected = memory.first;
    let last: HostMemory | undefined;
    let at = start;
    while (at !== CUT && isHostAt(bytes, at)) {
      const next = this.#readHost(memory, expected, at, clock);
      if (next === CUT) return CUT;
      const { host } = this.#host;
      // An unknown host does not change which host is expected next.
      if (host !== undefined) expected = host.next ?? (host === expected ? undefined : expected);
      if (next === FAULT) {
        at = findHostOrEnd(bytes, at + HOST.length);
        continue;
      }
      if (host !== undefined) {
        if (last === undefined) memory.first = host;
        else last.next = host;
        last = host;
      }
      at = findHostOrEnd(bytes, next);
    }
    return at === CUT ? CUT : this.#end(memory, at);
  }

  #readHost(memory: ClusterMemory, expected: HostMemory | undefined, at: number, clock: SourceClock): number {
    if (this.hosts >= this.#limits.hostsMax) {
      this.#faults.add(`more than ${this.#limits.hostsMax} hosts in one document`);
      return FAULT;
    }
    const next = this.#host.read(memory, expected, at, clock);
    if (next === FAULT) this.#faults.add(this.#host.fault);
    if (next >= 0 && !this.#host.again) {
      this.hosts++;
      memory.hostsSeen++;
    }
    return next;
  }

  #end(memory: ClusterMemory, at: number): number {
    const { bytes } = this.#document;
    if (isTagAt(bytes, at, END)) {
      const close = bytes.indexOf(GREATER, at);
      return close < 0 ? CUT : close + 1;
    }
    if (memory.tagged) this.#faults.add(`cluster ${quoteName(memory.name)} is not closed`);
    return at;
  }
}
