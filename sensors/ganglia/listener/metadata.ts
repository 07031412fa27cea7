/**
 * Recovers metadata that a listener missed because it started after the gmonds, which by default send metadata only at
 * startup. A single document from any gmond in the cluster contains all the metadata and host names. Requesting
 * metadata on the channel is optional, because it makes this machine appear as a host in every gmond.
 */

import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../../core/base/log.js";
import { setAndEvictOldest } from "../../../core/base/maps.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../../core/model/hosts/frame.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import { encodeMetadataRequest } from "../../../core/wire/ganglia/packets/request.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import type { Fetch } from "../../connections/tcp.js";
import type { SourceDeps } from "../../source.js";
import { type DocumentLimits, fetchDocument, findDocumentProblem } from "../xml-poller.js";
import type { ListenerHost, MetricSlot } from "./listener-host.js";

const LIMITS: DocumentLimits = Object.freeze({
  connectTimeoutMs: 5_000,
  timeoutMs: 30_000,
  sizeLimitBytes: 128 * 2 ** 20,
});

/**
 * Minimum interval between polls. gmond cannot receive packets while it writes its document, but one such pause per
 * minute is harmless.
 */
const SEED_INTERVAL_MS = 60_000;

export interface SeedOptions {
  readonly source: string;
  readonly cluster: string;
  readonly address: Address;
  readonly fetch: Fetch;
}

/** Polls the gmond given by `metadata-from` to seed the cluster's index with metadata and host names. */
export class ListenerSeed {
  readonly #options: SeedOptions;
  readonly #deps: SourceDeps;
  readonly #log: RateLimitedLog;
  readonly #logger: Logger;
  readonly #sink: SingleClusterSink;
  readonly #reader: GangliaXmlReader;
  #startedMs = Number.NEGATIVE_INFINITY;
  #running = false;

  constructor(options: SeedOptions, deps: SourceDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#logger = deps.logger;
    this.#log = createRateLimitedLog(deps.logger, deps.clock);
    this.#sink = new SingleClusterSink(options.cluster, deps.sink);
    this.#reader = new GangliaXmlReader({ source: options.source, sink: this.#sink });
  }

  /** Whether a poll may start. Polls run at most once a minute and never concurrently. */
  get isDue(): boolean {
    return !this.#running && this.#deps.clock.monotonicMs() - this.#startedMs >= SEED_INTERVAL_MS;
  }

  /** Polls once, and passes the values and metadata to the sink. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { source, address, fetch, cluster } = this.#options;
    const fields = { source, address: formatAddress(address), cluster };
    this.#running = true;
    this.#startedMs = this.#deps.clock.monotonicMs();
    this.#sink.begin();
    try {
      const { bytes, receivedMs } = await fetchDocument(fetch, address, LIMITS, signal);
      const report = this.#reader.read(bytes, receivedMs);
      const problem = findDocumentProblem(report, address, false);
      if (problem !== undefined) this.#log.warn("failed", { ...fields, fault: problem }, "metadata poll failed");
      else if (this.#sink.found) this.#logger.info({ ...fields, hosts: report.hosts }, "metadata read");
      else
        this.#log.warn(
          "cluster",
          { ...fields, found: this.#sink.others },
          "cluster not found in the response from metadata-from",
        );
    } catch (error) {
      if (!signal.aborted)
        this.#log.warn("failed", { ...fields, fault: getErrorMessage(error) }, "metadata poll failed");
    } finally {
      this.#running = false;
    }
  }
}

/** Maximum number of other cluster names to keep for the log message. */
const OTHER_CLUSTERS_MAX = 5;

/** Forwards only this source's cluster, since a gmetad may report other clusters too. */
class SingleClusterSink implements FrameSink {
  found = false;
  others: string[] = [];
  readonly #cluster: string;
  readonly #sink: FrameSink;

  constructor(cluster: string, sink: FrameSink) {
    this.#cluster = cluster;
    this.#sink = sink;
  }

  /** Resets the state. Call before each document. */
  begin(): void {
    this.found = false;
    this.others = [];
  }

  index(clusterName: string): ClusterIndex | undefined {
    if (clusterName === this.#cluster) {
      this.found = true;
      return this.#sink.index(clusterName);
    }
    if (this.others.length < OTHER_CLUSTERS_MAX && !this.others.includes(clusterName)) this.others.push(clusterName);
    return undefined;
  }

  accept(frame: Frame): void {
    this.#sink.accept(frame);
  }

  /** Ignores summaries, because a channel only carries the hosts of a single cluster. */
  acceptSummary(): void {}
}

/** Delay before a request is repeated. Responses arrive with each gmond's next collection, 20 to 40 s later. */
const RETRY_MS = 60_000;
/** Rate limit for requests on the channel. Each request triggers a response from every gmond in the cluster. */
const REQUESTS_PER_SECOND_MAX = 5;
/**
 * Maximum number of tracked requests, equal to the number of metrics that may wait for metadata. Beyond this limit, the
 * oldest requests may be repeated early.
 */
const REQUESTED_MAX = 10_000;
/** Maximum length of a name in a request. gmond accepts longer names, but they do not occur in practice. */
const NAME_CHARS_MAX = 512;

/** Matches printable ASCII, the only text that can be sent back exactly as it arrived. */
const ASCII = /^[\x20-\x7e]+$/;

/** The request that makes a node sensor resend all its metadata and values. */
const RESEND_ALL_REQUEST = Buffer.from("grate1 all");
/** The probe datagram that `grate-sensor install` sends to check that the collector is reachable. */
const HELLO = Buffer.from("grate1 hello");

export interface RequesterPorts {
  /** Sends a datagram to the channel; absent unless `request-metadata` is set. */
  readonly toChannel?: ((datagram: Uint8Array) => void) | undefined;
  readonly toSensor: (datagram: Uint8Array, sensor: Address) => void;
}

/**
 * Requests missing metadata, either in full from a node sensor or, if configured, per metric on the channel. A request
 * on the channel is answered by every host that has a metric with that name. No request is repeated within a minute.
 */
export class MetadataRequester {
  /** Number of requests sent since startup. */
  requested = 0;
  readonly #clock: Clock;
  readonly #ports: RequesterPorts;
  /** When a request was last sent for each metric name or sensor, monotonic ms. */
  readonly #requestedMs = new Map<string, number>();

  constructor(clock: Clock, ports: RequesterPorts) {
    this.#clock = clock;
    this.#ports = ports;
  }

  /** Requests metadata for the metrics that are waiting for it. Call once a second. */
  request(waiting: Iterable<MetricSlot>): void {
    const { toChannel } = this.#ports;
    let remaining = REQUESTS_PER_SECOND_MAX;
    for (const { host, name } of waiting) {
      if (host.sensorPort !== 0) {
        this.requestFromSensor(host);
        continue;
      }
      if (toChannel === undefined || remaining === 0 || !this.#isDue(name)) continue;
      const text = host.spoofed ? `${host.key}:${host.name}` : host.name;
      if (!isSendable(name) || !isSendable(text)) continue;
      toChannel(encodeMetadataRequest(text, name, host.spoofed));
      this.requested++;
      remaining--;
    }
  }

  /**
   * Requests all metadata and values from a node sensor. This is also called for a new sensor, because constants are
   * otherwise sent only every ten minutes.
   */
  requestFromSensor({ key, sensorPort }: ListenerHost): void {
    if (!this.#isDue(`${key} ${sensorPort}`)) return;
    this.#ports.toSensor(RESEND_ALL_REQUEST, { host: key, port: sensorPort });
    this.requested++;
  }

  /**
   * Responds to every hello, even from known hosts.
   * @returns false if the datagram is not a hello
   */
  handleHello(datagram: Uint8Array, sensor: Address): boolean {
    if (datagram.length !== HELLO.length || !HELLO.equals(datagram)) return false;
    this.#ports.toSensor(RESEND_ALL_REQUEST, sensor);
    return true;
  }

  #isDue(name: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const previousMs = this.#requestedMs.get(name);
    if (previousMs !== undefined && nowMs - previousMs < RETRY_MS) return false;
    setAndEvictOldest(this.#requestedMs, name, nowMs, REQUESTED_MAX);
    return true;
  }
}

function isSendable(text: string): boolean {
  return text.length <= NAME_CHARS_MAX && ASCII.test(text);
}
