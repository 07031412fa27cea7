import type { Clock } from "../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { toTlsPeer } from "../../core/config/tls.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import { GangliaXmlReader, type ReadReport } from "../../core/wire/ganglia/xml-reader.js";
import type { GangliaXmlConfig } from "../config.js";
import { createTcpFetch, createTlsFetch, type Fetch, type FetchResult } from "../connections/tcp.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";

/** Creates a TCP or TLS fetch function, as configured. */
function createFetch({ tls }: GangliaXmlConfig, clock: Clock): Fetch {
  const peer = toTlsPeer(tls);
  return peer === undefined ? createTcpFetch(clock) : createTlsFetch(clock, peer);
}

/** Polls a gmond, gmetad or collector, and produces one frame per cluster, or a summary if there are no hosts. */
export class GangliaXmlPoller extends PeriodicSource<GangliaXmlConfig> {
  readonly #wantsSummaries: boolean;
  readonly #limits: DocumentLimits;
  readonly #logger: Logger;
  readonly #fetch: Fetch;
  readonly #addresses: AddressList;
  readonly #reader: GangliaXmlReader;

  /**
   * Creates the poller.
   * @param fetch replaced in tests
   */
  constructor(config: GangliaXmlConfig, deps: SourceDeps, fetch: Fetch = createFetch(config, deps.clock)) {
    super(config, deps);
    this.#wantsSummaries = config.take === "summary";
    this.#limits = {
      connectTimeoutMs: config["connect-timeout"],
      timeoutMs: config.timeout,
      sizeLimitBytes: config["size-limit"],
    };
    this.#logger = deps.logger;
    this.#fetch = fetch;
    this.#addresses = new AddressList(config.address);
    this.record.address = formatAddress(this.#addresses.current);
    this.record.receivedBytes = 0;
    this.#reader = new GangliaXmlReader({
      source: config.name,
      sink: this.record,
      rename: new Map(Object.entries(config.rename ?? {})),
      only: this.config.clusters,
      detail: !this.#wantsSummaries,
      everyS: Math.ceil(config.every / 1_000),
    });
  }

  /** Tries the addresses in turn until one returns a complete document. */
  protected override async runRound(signal: AbortSignal): Promise<void> {
    const problems: string[] = [];
    for (const address of this.#addresses.listCandidates()) {
      const problem = await this.#pollAddress(address, signal);
      if (problem === undefined || signal.aborted) return;
      problems.push(problem);
      const peer = formatAddress(address);
      this.log.warn(`address ${peer}`, { source: this.config.name, address: peer, fault: problem }, "poll failed");
    }
    this.record.markFailed(problems.join("; "));
  }

  /**
   * Polls one address. The hosts in a truncated document are still used.
   * @returns the problem if another address should be tried, or undefined otherwise
   * @throws errors from our own sink, which trying another address would not fix
   */
  async #pollAddress(address: Address, signal: AbortSignal): Promise<string | undefined> {
    let document: FetchResult;
    try {
      const request = this.#wantsSummaries ? SUMMARY_REQUEST : undefined;
      document = await fetchDocument(this.#fetch, address, this.#limits, signal, request);
    } catch (error) {
      return getErrorMessage(error);
    }
    this.record.receivedBytes = (this.record.receivedBytes ?? 0) + document.receivedBytes;
    const report = this.#reader.read(document.bytes, document.receivedMs);
    this.#recordReport(report, address);
    const problem = findDocumentProblem(report, address, this.#wantsSummaries);
    if (problem === undefined) this.#recordSuccess(report, address);
    return problem;
  }

  /** Records the parse errors and clock skew of any document, complete or not. */
  #recordReport(report: ReadReport, address: Address): void {
    this.record.malformed += report.malformed;
    this.record.skewMs = report.skewMs;
    if (report.errors.length === 0) return;
    const { malformed, errors: faults } = report;
    const peer = formatAddress(address);
    const fields = { source: this.config.name, address: peer, malformed, faults };
    this.log.warn(`malformed ${peer}`, fields, "parts of a document were skipped");
  }

  #recordSuccess(report: ReadReport, address: Address): void {
    const peer = formatAddress(address);
    if (peer !== this.record.address || this.record.state !== "ok") {
      const { hosts, summaries } = report;
      this.#logger.info({ source: this.config.name, address: peer, hosts, summaries }, "polling");
    }
    this.#addresses.markSucceeded(address);
    this.record.address = peer;
    const note = explainEmptyDocument(report, address, this.config.clusters);
    if (note === undefined) this.record.markOk();
    else this.record.markPartial(note, 0);
  }
}

/** Number of polls of a fallback address (five minutes at 15 s) before the preferred address is tried again. */
const FAIL_BACK_POLLS = 20;

/**
 * Fails over between the addresses of one cluster. The last working address stays in use; if it fails, the others are
 * tried in the configured order. The first address is preferred and is retried periodically, so that restarting its
 * gmond does not permanently move the load to another node.
 */
export class AddressList {
  readonly #addresses: readonly [Address, ...Address[]];
  #currentIndex = 0;
  #pollsElsewhere = 0;

  /**
   * Creates a list that prefers the first address.
   * @throws RangeError if the list is empty
   */
  constructor(addresses: readonly Address[]) {
    const [first, ...others] = addresses;
    if (first === undefined) throw new RangeError("BUG: the address list is empty");
    this.#addresses = [first, ...others];
  }

  /** The address that last responded; initially the first. */
  get current(): Address {
    return this.#addresses[this.#currentIndex] ?? this.#addresses[0];
  }

  /** Returns each address once, in the order in which to try them. Call once per poll. */
  listCandidates(): Address[] {
    const failBack = this.#currentIndex !== 0 && ++this.#pollsElsewhere >= FAIL_BACK_POLLS;
    if (failBack) this.#pollsElsewhere = 0;
    const first = failBack ? this.#addresses[0] : this.current;
    return [...new Set([first, this.current, ...this.#addresses])];
  }

  /** Records that the address returned a complete document. */
  markSucceeded(address: Address): void {
    const index = this.#addresses.indexOf(address);
    if (index < 0) throw new Error("BUG: the address that succeeded is not in the list");
    if (index !== this.#currentIndex) this.#pollsElsewhere = 0;
    this.#currentIndex = index;
  }
}

export interface DocumentLimits {
  readonly connectTimeoutMs: number;
  /** Total timeout for a poll, including connecting and reading the response. */
  readonly timeoutMs: number;
  readonly sizeLimitBytes: number;
}

/** The request that makes a query port (gmetad 8652, collector 8662) return only summaries. */
const SUMMARY_REQUEST = "/?filter=summary\n";

/**
 * Receives the whole document before it is parsed, so that a peer never waits for our parser.
 * @param request the request line that a query port expects
 * @throws GrateError if nothing was received
 */
export async function fetchDocument(
  fetch: Fetch,
  address: Address,
  limits: DocumentLimits,
  signal: AbortSignal,
  request?: string,
): Promise<FetchResult> {
  const document = await fetch({ address, ...limits, signal, request });
  const peer = formatAddress(address);
  if (signal.aborted) throw new GrateError(`Cancelled while reading ${peer}`);
  if (document.bytes.length > 0) return document;
  throw new GrateError(
    `Cannot read ${peer}: it closed the connection without responding; ` +
      `does it accept requests from this machine (gmetad: trusted_hosts, gmond: acl, collector: serve.allow), ` +
      `and does it require TLS?`,
  );
}

/**
 * Returns why the document is unreadable, incomplete or not what was requested, or undefined if it is fine.
 * @param wantsSummaries whether summaries were requested
 */
export function findDocumentProblem(report: ReadReport, address: Address, wantsSummaries: boolean): string | undefined {
  const peer = formatAddress(address);
  const { error: problem, complete, hosts, summaries } = report;
  if (problem !== undefined) return `Cannot read ${peer}: ${problem}`;
  if (wantsSummaries && summaries === 0) {
    const summary = complete
      ? `${peer} did not send any summaries`
      : `Cannot read all of ${peer}: the response ended before the first summary`;
    return (
      `${summary}, although they were requested (take: summary); ` +
      `expected a query port: a gmetad's 8652, a collector's 8662`
    );
  }
  return complete ? undefined : `Cannot read all of ${peer}: the response ended after ${hosts} hosts`;
}

/**
 * Returns a troubleshooting hint for an empty document. Without the hint, a peer that responds but reports no hosts
 * would look healthy.
 * @param wanted the accepted clusters, if the source is restricted to certain clusters
 * @returns the hint; undefined if the document has hosts or summaries
 */
function explainEmptyDocument(
  { hosts, summaries, errors: faults, sourceKind }: ReadReport,
  address: Address,
  wanted?: readonly string[],
): string | undefined {
  if (hosts > 0 || summaries > 0) return undefined;
  if (wanted !== undefined)
    return `${formatAddress(address)} has none of the configured clusters: ${wanted.join(", ")}`;
  const [problem] = faults;
  const reason =
    problem ??
    (sourceKind === "gmond"
      ? "it is not receiving any packets, not even its own; does a udp_send_channel reach the udp_recv_channel in its gmond.conf?"
      : "its own sources have not sent any yet");
  return `${formatAddress(address)} reports no hosts: ${reason}`;
}
