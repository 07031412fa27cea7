import { type Clock, type Timer, withDeadline } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../../core/base/log.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import { formatDuration, HOUR_MS } from "../../../core/model/util/duration.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import type { GangliaUdpConfig } from "../../config.js";
import { createTcpFetch, type Fetch } from "../../connections/tcp.js";
import { HealthRecord } from "../../health.js";
import type { Source, SourceDeps } from "../../source.js";
import { isMulticast, toAddressKey } from "./addresses.js";
import { HostNamer, type ReverseLookup, reverseDns } from "./host-namer.js";
import { ListenerSeed, MetadataRequester } from "./metadata.js";
import { type PacketCounters, PacketReader } from "./packet-reader.js";
import { ListenerSenders } from "./senders.js";
import { SensorProcesses } from "./sensor-processes.js";
import {
  type Channel,
  type ListenerOptions,
  type ListenerSender,
  type OpenChannel,
  type OpenSender,
  openChannel,
  openSender,
  UnusableAddressError,
} from "./socket.js";

/** The period covered by one frame. */
const FRAME_MS = 1_000;
/** How long to wait for a packet before rejoining the group: three heartbeats, as in gmond. */
const REJOIN_AFTER_MS = 60_000;
/**
 * Interval (half a heartbeat) between checks for other local processes that receive the group's packets as a side
 * effect of our membership.
 */
const NEIGHBOUR_CHECK_MS = 10_000;
/** How long to delay name lookups for the first metadata poll, which may provide the names without DNS. */
const SEED_HEAD_START_MS = 5_000;
/**
 * Default receive buffer size. A 100-byte packet takes about 768 bytes in the kernel, including overhead, so 4 MB holds
 * a quarter of a second of traffic at 20,000 packets per second.
 */
const RECEIVE_BUFFER_DEFAULT_BYTES = 4 * 2 ** 20;

/** The listener's I/O dependencies, which tests replace. */
export interface ListenerPorts {
  readonly open: OpenChannel;
  readonly fetch: Fetch;
  readonly lookup: ReverseLookup;
  readonly openSender: OpenSender;
}

export interface ListenerCounters extends PacketCounters {
  /** Number of datagrams from untrusted senders; see ListenerSenders. */
  readonly rejected: number;
  /** Number of metadata requests sent. */
  readonly requested: number;
  /** Number of unsolicited process lists received. */
  readonly unexpected: number;
}

/**
 * How long the shared-address warning stays in the health message. The affected hosts may send only every few minutes.
 */
const SHARED_ADDRESS_WARNING_MS = HOUR_MS;

/**
 * Listens on the UDP channel of a cluster's gmonds. It never sends to them unless `request-metadata` allows it to
 * request missing metadata. Metadata is always requested from node sensors that send only to us.
 *
 * Each second's packets are delivered as one frame. After a minute without packets, the listener rejoins the group,
 * because a restarted switch or interface may have dropped our membership.
 */
export class GangliaMulticastListener implements Source {
  readonly #config: GangliaUdpConfig;
  /** Whether the address is a multicast group, in which case no requests are sent to individual hosts. */
  readonly #isGroup: boolean;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #log: RateLimitedLog;
  readonly #ports: ListenerPorts;
  readonly #health: HealthRecord;
  readonly #namer: HostNamer;
  readonly #seed: ListenerSeed | undefined;
  readonly #senders: ListenerSenders;
  readonly #abort = new AbortController();
  /** Resolves after the first metadata poll. */
  #seeded: Promise<void> = Promise.resolve();
  #reader: PacketReader | undefined;
  #channel: Channel | undefined;
  #opening: Promise<void> | undefined;
  #sender: ListenerSender | undefined;
  readonly #requester: MetadataRequester;
  readonly #processes: SensorProcesses;
  #timer: Timer | undefined;
  /** A note that the receive buffer is too small, shown if there is no other problem. Usually empty. */
  #bufferNote = "";
  /** The latest warning about two names sent with one address; atMs is monotonic. */
  #sharedAddressWarning: { readonly text: string; readonly atMs: number } | undefined;
  /**
   * When the last packet arrived, epoch ms; 0 if no packet has arrived since the last tick. This avoids reading a
   * second clock for each packet.
   */
  #seenWallMs = 0;
  /** When the last packet arrived, and when the group was last joined, monotonic ms. */
  #seenMs = 0;
  #joinAttemptMs = 0;
  #neighbourCheckMs = 0;

  constructor(config: GangliaUdpConfig, deps: SourceDeps, ports: Partial<ListenerPorts> = {}) {
    this.#config = config;
    this.#isGroup = isMulticast(config.listen.host);
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#log = createRateLimitedLog(deps.logger, deps.clock);
    // Create a new fetch function for each request. Fetches are rare here, so its buffer is not worth retaining.
    const fetch: Fetch = (request) => createTcpFetch(deps.clock)(request);
    this.#ports = { open: openChannel, fetch, lookup: reverseDns, openSender, ...ports };
    this.#health = new HealthRecord(config.name, config.type, deps);
    this.#health.address = formatAddress(config.listen);
    this.#namer = new HostNamer(deps.clock, this.#ports.lookup);
    this.#senders = new ListenerSenders(config, deps.clock);
    const toSensor = (bytes: Uint8Array, sensor: Address) => this.#channel?.send(bytes, sensor);
    this.#requester = new MetadataRequester(deps.clock, {
      toSensor,
      ...(config["request-metadata"] && { toChannel: (bytes) => this.#sender?.send(bytes) }),
    });
    this.#processes = new SensorProcesses(deps.clock, (text, sensor) => toSensor(Buffer.from(text), sensor));
    const from = config["metadata-from"];
    if (from !== undefined) {
      const options = { source: config.name, cluster: config.cluster, address: from, fetch: this.#ports.fetch };
      this.#seed = new ListenerSeed(options, { ...deps, sink: this.#health });
    }
  }

  health(): SourceHealth {
    const health = this.#health.snapshot();
    const isShared =
      this.#sharedAddressWarning !== undefined &&
      this.#clock.monotonicMs() - this.#sharedAddressWarning.atMs < SHARED_ADDRESS_WARNING_MS;
    const note = isShared ? (this.#sharedAddressWarning?.text ?? "") : this.#bufferNote;
    const ownMessage = health.state === "ok" && health.message === "" ? note : health.message;
    const message = [ownMessage, this.#senders.formatNote()].filter((text) => text !== "").join("; ");
    return { ...health, message, malformed: this.counters()?.malformed ?? 0 };
  }

  /** Returns the counters, or undefined before the source has started. */
  counters(): ListenerCounters | undefined {
    const state = this.#reader?.counters();
    const { requested } = this.#requester;
    return state && { ...state, rejected: this.#senders.rejected, requested, unexpected: this.#processes.rejected };
  }

  fetchProcesses(cluster: string, host: string): Promise<HostProcesses> | undefined {
    const sensor = cluster === this.#config.cluster ? this.#reader?.findSensor(host) : undefined;
    return sensor && this.#processes.fetch({ host: sensor.key, port: sensor.sensorPort });
  }

  /**
   * Opens the channel and starts delivering frames.
   * @throws GrateError if another process is using the unicast address, or there is no room for the cluster
   */
  async start(): Promise<void> {
    const { cluster, name } = this.#config;
    const index = this.#health.requireIndex(cluster);
    this.#reader = new PacketReader({
      index,
      source: name,
      sink: this.#health,
      names: {
        ready: () => this.#waitForFirstSeed(),
        lookUp: async (ip) => (this.#config.resolve ? this.#namer.name(ip) : undefined),
      },
      mayReport: (sender, host) => this.#senders.mayReport(sender, host),
      onRejected: (reason, from) => this.#warn("malformed", { from, reason }, "malformed datagram"),
      onSharedAddress: (address, names) => this.#warnSharedAddress(address, names),
      ...(!this.#isGroup && { onSensor: (host) => this.#requester.requestFromSensor(host) }),
      legacySystem: this.#config["legacy-os"],
    });
    await this.#open();
    if (this.#config["request-metadata"]) this.#openSender();
    if (this.#seed !== undefined) this.#seeded = this.#runSeed(this.#seed);
    this.#seenMs = this.#clock.monotonicMs();
    this.#scheduleTick();
  }

  async stop(): Promise<void> {
    this.#health.markStopped();
    this.#abort.abort();
    this.#timer?.cancel();
    this.#namer.stop();
    await this.#opening;
    await this.#channel?.close();
    await this.#sender?.close();
    this.#channel = undefined;
  }

  async #open(): Promise<void> {
    const options = this.#getOptions();
    this.#joinAttemptMs = this.#clock.monotonicMs();
    try {
      const channel = await this.#ports.open(options, {
        onDatagram: (bytes, from, port) => this.#handleDatagram(bytes, from, port),
        onError: (error) => this.#handleSocketError(error),
      });
      this.#channel = channel;
      this.#health.address = formatAddress(channel.local);
      this.#checkBuffer(channel.receiveBufferBytes, options.receiveBufferBytes);
      channel.join();
    } catch (error) {
      if (error instanceof UnusableAddressError) throw error;
      this.#reportFailure(getErrorMessage(error));
    }
  }

  #getOptions(): ListenerOptions {
    const receiveBufferBytes = this.#config["receive-buffer"] ?? RECEIVE_BUFFER_DEFAULT_BYTES;
    return { listen: this.#config.listen, interface: this.#config.interface, receiveBufferBytes };
  }

  #openSender(): void {
    this.#sender = this.#ports.openSender(this.#getOptions(), (error) =>
      this.#warn("asking", { fault: getErrorMessage(error) }, "cannot request metadata on the channel"),
    );
  }

  /**
   * Reports that the receive buffer is smaller than requested. Few kernels grant the default size, so the health
   * message includes the warning only if a size was configured explicitly.
   */
  #checkBuffer(grantedBytes: number, wantedBytes: number): void {
    this.#bufferNote = "";
    if (grantedBytes >= wantedBytes) return;
    const fields = { source: this.#config.name, wantedBytes, gotBytes: grantedBytes };
    const message = "the kernel granted a smaller receive buffer than requested; raise net.core.rmem_max";
    if (this.#config["receive-buffer"] === undefined) {
      this.#logger.info(fields, message);
    } else {
      this.#logger.warn(fields, message);
      this.#bufferNote =
        `The receive buffer is ${grantedBytes} bytes, but ${wantedBytes} were requested: ` +
        "raise net.core.rmem_max, or packets may be lost";
    }
  }

  #handleDatagram(bytes: Uint8Array, from: string, port: number): void {
    if (this.#abort.signal.aborted) return;
    const problem = this.#senders.findRejectionReason(from, port);
    if (problem !== undefined) {
      this.#warn("rejected", { from, port }, problem);
      return;
    }
    const sensor = { host: toAddressKey(from), port };
    if (this.#processes.handleResponse(bytes, sensor)) return;
    if (!this.#isGroup && this.#requester.handleHello(bytes, sensor)) return;
    this.#runAndReportErrors(() => {
      const nowMs = this.#clock.nowMs();
      if (this.#reader?.receive(bytes, from, nowMs, port) !== true) return;
      this.#seenWallMs = nowMs;
      if (this.#health.state !== "ok") this.#health.markOk();
    });
  }

  /** Delivers the frame and does the periodic work. Runs once a second. */
  #tick(): void {
    this.#recordSeen();
    this.#runAndReportErrors(() => this.#reader?.flush(this.#clock.nowMs()));
    this.#seedIfNeeded();
    if (this.#reader !== undefined) this.#requester.request(this.#reader.getWaitingSlots());
    this.#checkNeighbours();
    this.#retryIfSilent();
    this.#scheduleTick();
  }

  #checkNeighbours(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#neighbourCheckMs < NEIGHBOUR_CHECK_MS) return;
    this.#neighbourCheckMs = nowMs;
    this.#runAndReportErrors(() => this.#channel?.checkNeighbours());
  }

  #runAndReportErrors(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#reportFailure(getErrorMessage(error));
    }
  }

  #recordSeen(): void {
    if (this.#seenWallMs === 0) return;
    // The wall clock may have jumped in the meantime.
    const agoMs = Math.min(Math.max(this.#clock.nowMs() - this.#seenWallMs, 0), FRAME_MS);
    this.#seenMs = this.#clock.monotonicMs() - agoMs;
    this.#seenWallMs = 0;
  }

  #scheduleTick(): void {
    if (this.#abort.signal.aborted) return;
    this.#timer = this.#clock.setTimer(() => this.#tick(), FRAME_MS);
  }

  #seedIfNeeded(): void {
    const waiting = this.#reader?.counters().heldForMetadata ?? 0;
    if (waiting > 0 && this.#seed?.isDue === true) void this.#runSeed(this.#seed);
  }

  async #runSeed(seed: ListenerSeed): Promise<void> {
    await seed.run(this.#abort.signal);
    if (!this.#abort.signal.aborted) this.#reader?.retryMetadataLookups();
  }

  #retryIfSilent(): void {
    const nowMs = this.#clock.monotonicMs();
    const silentMs = nowMs - this.#seenMs;
    if (silentMs < REJOIN_AFTER_MS || nowMs - this.#joinAttemptMs < REJOIN_AFTER_MS || this.#opening !== undefined)
      return;
    this.#reportFailure(`No Ganglia packets received on ${this.#health.address} for ${formatDuration(silentMs)}`);
    this.#opening = this.#reopen().finally(() => {
      this.#opening = undefined;
    });
  }

  async #reopen(): Promise<void> {
    const channel = this.#channel;
    if (channel === undefined)
      return this.#open().catch((error: unknown) => this.#reportFailure(getErrorMessage(error)));
    this.#joinAttemptMs = this.#clock.monotonicMs();
    this.#runAndReportErrors(() => channel.join());
  }

  /** Closes a broken socket. A new socket is opened after REJOIN_AFTER_MS. */
  #handleSocketError(error: Error): void {
    this.#reportFailure(`The channel ${this.#health.address} failed: ${getErrorMessage(error)}`);
    const channel = this.#channel;
    this.#channel = undefined;
    void channel?.close();
  }

  #reportFailure(message: string): void {
    this.#health.markFailed(message);
    this.#log.warn("failed", { source: this.#config.name, fault: message }, "channel failed");
  }

  /**
   * Warns that two hosts share an address. Called for every packet from those hosts, so the warning is updated at most
   * once a second.
   */
  #warnSharedAddress(address: string, names: readonly string[]): void {
    const atMs = this.#clock.monotonicMs();
    if (this.#sharedAddressWarning !== undefined && atMs - this.#sharedAddressWarning.atMs < 1_000) return;
    const [first = "", other = ""] = names.map(quoteName);
    const text =
      `hosts ${first} and ${other} have the same address, ${quoteName(address)}, and are treated as one host; ` +
      "give each its own address (gmetric --spoof ADDRESS:NAME, or override_ip of gmond)";
    this.#sharedAddressWarning = { text, atMs };
    this.#warn("shared address", {}, text);
  }

  async #waitForFirstSeed(): Promise<void> {
    const createTimeoutError = () => new GrateError("the first metadata poll timed out");
    await withDeadline(this.#clock, this.#seeded, SEED_HEAD_START_MS, createTimeoutError).catch(() => {});
  }

  /** Logs a warning, at most once a minute for each kind. */
  #warn(kind: string, fields: Record<string, unknown>, message: string): void {
    this.#log.warn(kind, { source: this.#config.name, ...fields }, message);
  }
}
