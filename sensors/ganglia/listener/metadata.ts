/**
 * Provides metadata that a late listener has missed, because a gmond by default sends it only when it starts. One document of
 * any gmond of the cluster contains all of it, and the names of the hosts. Asking on the channel instead makes this machine
 * appear as a host in every gmond, so that is optional.
 */

import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../../core/base/log.js";
import { keepNewest } from "../../../core/base/maps.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../../core/model/hosts/frame.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import { metadataRequest } from "../../../core/wire/ganglia/packets/request.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import type { Fetch } from "../../connections/tcp.js";
import type { SourceDeps } from "../../source.js";
import { type DocumentLimits, documentFault, fetchDocument } from "../xml-poller.js";
import type { ListenerHost, MetricSlot } from "./listener-host.js";

const LIMITS: DocumentLimits = Object.freeze({
  connectTimeoutMs: 5_000,
  timeoutMs: 30_000,
  sizeLimitBytes: 128 * 2 ** 20,
});

/** A gmond receives nothing while it writes its document; once a minute, that does no harm. */
const SEED_AGAIN_MS = 60_000;

export interface SeedOptions {
  readonly source: string;
  readonly cluster: string;
  readonly address: Address;
  readonly fetch: Fetch;
}

export class ListenerSeed {
  readonly #options: SeedOptions;
  readonly #deps: SourceDeps;
  readonly #log: RateLimitedLog;
  readonly #logger: Logger;
  readonly #sink: OneClusterSink;
  readonly #reader: GangliaXmlReader;
  #startedMs = Number.NEGATIVE_INFINITY;
  #running = false;

  constructor(options: SeedOptions, deps: SourceDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#logger = deps.logger;
    this.#log = rateLimited(deps.logger, deps.clock);
    this.#sink = new OneClusterSink(options.cluster, deps.sink);
    this.#reader = new GangliaXmlReader({ source: options.source, sink: this.#sink });
  }

  /** At most one poll a minute, one at a time. */
  get isDue(): boolean {
    return !this.#running && this.#deps.clock.monotonicMs() - this.#startedMs >= SEED_AGAIN_MS;
  }

  /** Polls once; values and metadata go into the sink. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { source, address, fetch, cluster } = this.#options;
    const fields = { source, address: formatAddress(address), cluster };
    this.#running = true;
    this.#startedMs = this.#deps.clock.monotonicMs();
    this.#sink.begin();
    try {
      const { bytes, receivedMs } = await fetchDocument(fetch, address, LIMITS, signal);
      const report = this.#reader.read(bytes, receivedMs);
      const fault = documentFault(report, address, false);
      if (fault !== undefined) this.#log.warn("failed", { ...fields, fault }, "metadata poll failed");
      else if (this.#sink.found) this.#logger.info({ ...fields, hosts: report.hosts }, "metadata read");
      else
        this.#log.warn("cluster", { ...fields, found: this.#sink.others }, "metadata-from does not have the cluster");
    } catch (error) {
      if (!signal.aborted) this.#log.warn("failed", { ...fields, fault: messageOf(error) }, "metadata poll failed");
    } finally {
      this.#running = false;
    }
  }
}

/** Names of clusters kept for the message. */
const OTHERS_MAX = 5;

/** Passes on only the cluster of this source; a gmetad may have others. */
class OneClusterSink implements FrameSink {
  found = false;
  others: string[] = [];
  readonly #cluster: string;
  readonly #sink: FrameSink;

  constructor(cluster: string, sink: FrameSink) {
    this.#cluster = cluster;
    this.#sink = sink;
  }

  /** Call before each document. */
  begin(): void {
    this.found = false;
    this.others = [];
  }

  index(clusterName: string): ClusterIndex | undefined {
    if (clusterName === this.#cluster) {
      this.found = true;
      return this.#sink.index(clusterName);
    }
    if (this.others.length < OTHERS_MAX && !this.others.includes(clusterName)) this.others.push(clusterName);
    return undefined;
  }

  accept(frame: Frame): void {
    this.#sink.accept(frame);
  }

  /** Ignored: a channel is one cluster, with its hosts. */
  acceptSummary(): void {}
}

/** Answers come with the gmonds' next collection, 20 to 40 s later. */
const AGAIN_MS = 60_000;
/** Each request on the channel makes every gmond of the cluster answer. */
const PER_SECOND_MAX = 5;
/** As many as may wait for metadata; beyond that, the oldest may be requested again early. */
const ASKED_MAX = 10_000;
/** gmond accepts more, but no name is that long. */
const TEXT_MAX = 512;

/** Only ASCII text can be sent back exactly as it arrived. */
const ASCII = /^[\x20-\x7e]+$/;

/** Makes a node sensor send everything it knows. */
const ALL = Buffer.from("grate1 all");
/** Sent by `grate-sensor install` to check that its packets arrive. */
const HELLO = Buffer.from("grate1 hello");

export interface AskerPorts {
  /** Sends to the channel; absent unless `request-metadata` is set. */
  readonly toChannel?: ((datagram: Uint8Array) => void) | undefined;
  readonly toSensor: (datagram: Uint8Array, sensor: Address) => void;
}

/**
 * Requests missing metadata: from a node sensor all that it has, and on the channel that of single metrics, if configured. On
 * the channel, every host that has a metric of this name answers. Nothing is requested twice in a minute.
 */
export class ListenerAsker {
  /** Requests sent since the start. */
  asked = 0;
  readonly #clock: Clock;
  readonly #ports: AskerPorts;
  /** When each metric name, or each sensor, was last asked for, monotonic ms. */
  readonly #askedMs = new Map<string, number>();

  constructor(clock: Clock, ports: AskerPorts) {
    this.#clock = clock;
    this.#ports = ports;
  }

  /** Call once a second, with the metrics that wait for metadata. */
  ask(waiting: Iterable<MetricSlot>): void {
    const { toChannel } = this.#ports;
    let left = PER_SECOND_MAX;
    for (const { host, name } of waiting) {
      if (host.sensorPort !== 0) {
        this.askSensor(host);
        continue;
      }
      if (toChannel === undefined || left === 0 || !this.#isDue(name)) continue;
      const text = host.spoofed ? `${host.key}:${host.name}` : host.name;
      if (!isSendable(name) || !isSendable(text)) continue;
      toChannel(metadataRequest(text, name, host.spoofed));
      this.asked++;
      left--;
    }
  }

  /** Also called for a new sensor, because constants are otherwise sent only every ten minutes. */
  askSensor({ key, sensorPort }: ListenerHost): void {
    if (!this.#isDue(`${key} ${sensorPort}`)) return;
    this.#ports.toSensor(ALL, { host: key, port: sensorPort });
    this.asked++;
  }

  /** Answers each hello, even from known hosts. @returns false if the datagram is something else */
  takeHello(datagram: Uint8Array, sensor: Address): boolean {
    if (datagram.length !== HELLO.length || !HELLO.equals(datagram)) return false;
    this.#ports.toSensor(ALL, sensor);
    return true;
  }

  #isDue(name: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const beforeMs = this.#askedMs.get(name);
    if (beforeMs !== undefined && nowMs - beforeMs < AGAIN_MS) return false;
    keepNewest(this.#askedMs, name, nowMs, ASKED_MAX);
    return true;
  }
}

function isSendable(text: string): boolean {
  return text.length <= TEXT_MAX && ASCII.test(text);
}
