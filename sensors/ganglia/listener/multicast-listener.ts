/**
 * Listens on the UDP channel of a cluster's gmonds. Sends them nothing, unless `request-metadata` allows it to ask for missing
 * metadata. Node sensors that send only to us are always asked for it.
 *
 * The packets of a second are handed on as one frame. After a minute without any packet the group is joined again, because a
 * switch or an interface that was restarted may have forgotten us.
 */

import { type Clock, type Timer, withDeadline } from "../../../core/base/clock.js";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../../core/base/log.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import { formatDuration, HOUR_MS } from "../../../core/model/util/duration.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import type { GangliaUdpConfig } from "../../config.js";
import { createTcpFetch, type Fetch } from "../../connections/tcp.js";
import { HealthRecord } from "../../health.js";
import type { Source, SourceDeps } from "../../source.js";
import { addressKey, isMulticast } from "./addresses.js";
import { HostNamer, type ReverseLookup, reverseDns } from "./host-namer.js";
import { ListenerAsker, ListenerSeed } from "./metadata.js";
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
/** Three heartbeats; gmond also joins again after this long without a packet. */
const SILENCE_MS = 60_000;
/** How often to look for new programs that hear the group because of us: half a heartbeat. */
const NEIGHBOURS_MS = 10_000;
/** How long host names wait for the first metadata poll, which may provide them without DNS. */
const SEED_HEAD_START_MS = 5_000;
/**
 * A packet of a hundred bytes costs the kernel some 768 with its own overhead:
 * 4 MB hold a quarter of a second at 20,000 packets a second.
 */
const RECEIVE_BUFFER_DEFAULT_BYTES = 4 * 2 ** 20;

/** Replaced in tests. */
export interface ListenerPorts {
  readonly open: OpenChannel;
  readonly fetch: Fetch;
  readonly lookup: ReverseLookup;
  readonly openSender: OpenSender;
}

export interface ListenerCounters extends PacketCounters {
  /** Datagrams of senders that are not trusted, see ListenerSenders. */
  readonly rejected: number;
  /** Requests for metadata that were sent. */
  readonly asked: number;
  /** Lists of processes that were not requested. */
  readonly unexpected: number;
}

/** How long the health mentions a shared address: such hosts may send only every few minutes. */
const SHARED_SHOWN_MS = HOUR_MS;

export class GangliaMulticastListener implements Source {
  readonly #config: GangliaUdpConfig;
  /** A multicast group, where no requests are sent to single hosts. */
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
  #state: PacketReader | undefined;
  #channel: Channel | undefined;
  #opening: Promise<void> | undefined;
  #sender: ListenerSender | undefined;
  readonly #asker: ListenerAsker;
  readonly #processes: SensorProcesses;
  #timer: Timer | undefined;
  /** Note about a receive buffer that is too small, shown if there is no other fault; usually empty. */
  #bufferNote = "";
  /** The latest warning about two names sent with one address; atMs is monotonic. */
  #shared: { readonly text: string; readonly atMs: number } | undefined;
  /** When the last packet came, epoch ms; 0 if none since the last tick. Saves reading a second clock for each packet. */
  #seenWallMs = 0;
  /** When the last packet came, and when the group was last joined, monotonic ms. */
  #seenMs = 0;
  #triedMs = 0;
  #neighboursMs = 0;

  constructor(config: GangliaUdpConfig, deps: SourceDeps, ports: Partial<ListenerPorts> = {}) {
    this.#config = config;
    this.#isGroup = isMulticast(config.listen.host);
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#log = rateLimited(deps.logger, deps.clock);
    // Documents are rare here, so no buffer is kept between them.
    const fetch: Fetch = (request) => createTcpFetch(deps.clock)(request);
    this.#ports = { open: openChannel, fetch, lookup: reverseDns, openSender, ...ports };
    this.#health = new HealthRecord(config.name, config.type, deps);
    this.#health.address = formatAddress(config.listen);
    this.#namer = new HostNamer(deps.clock, this.#ports.lookup);
    this.#senders = new ListenerSenders(config, deps.clock);
    const toSensor = (bytes: Uint8Array, sensor: Address) => this.#channel?.send(bytes, sensor);
    this.#asker = new ListenerAsker(deps.clock, {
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
    const isShared = this.#shared !== undefined && this.#clock.monotonicMs() - this.#shared.atMs < SHARED_SHOWN_MS;
    const note = isShared ? (this.#shared?.text ?? "") : this.#bufferNote;
    const own = health.state === "ok" && health.message === "" ? note : health.message;
    const message = [own, this.#senders.note()].filter((text) => text !== "").join("; ");
    return { ...health, message, malformed: this.counters()?.malformed ?? 0 };
  }

  /** undefined before start */
  counters(): ListenerCounters | undefined {
    const state = this.#state?.counters();
    const { asked } = this.#asker;
    return state && { ...state, rejected: this.#senders.rejected, asked, unexpected: this.#processes.rejected };
  }

  processesOf(cluster: string, host: string): Promise<HostProcesses> | undefined {
    const sensor = cluster === this.#config.cluster ? this.#state?.sensorOf(host) : undefined;
    return sensor && this.#processes.of({ host: sensor.key, port: sensor.sensorPort });
  }

  /** @throws GrateError if another program has the unicast address, or there is no room for the cluster */
  async start(): Promise<void> {
    const { cluster, name } = this.#config;
    const index = this.#health.requiredIndex(cluster);
    this.#state = new PacketReader({
      index,
      source: name,
      sink: this.#health,
      names: {
        ready: () => this.#waitForFirstSeed(),
        nameOf: async (ip) => (this.#config.resolve ? this.#namer.name(ip) : undefined),
      },
      mayReport: (sender, host) => this.#senders.mayReport(sender, host),
      onRejected: (reason, from) => this.#warn("malformed", { from, reason }, "malformed datagram"),
      onSharedAddress: (address, names) => this.#noteShared(address, names),
      ...(!this.#isGroup && { onSensor: (host) => this.#asker.askSensor(host) }),
      legacySystem: this.#config["legacy-os"],
    });
    await this.#open();
    if (this.#config["request-metadata"]) this.#openSender();
    if (this.#seed !== undefined) this.#seeded = this.#runSeed(this.#seed);
    this.#seenMs = this.#clock.monotonicMs();
    this.#nextTick();
  }

  async stop(): Promise<void> {
    this.#health.stopped();
    this.#abort.abort();
    this.#timer?.cancel();
    this.#namer.stop();
    await this.#opening;
    await this.#channel?.close();
    await this.#sender?.close();
    this.#channel = undefined;
  }

  async #open(): Promise<void> {
    const options = this.#options();
    this.#triedMs = this.#clock.monotonicMs();
    try {
      const channel = await this.#ports.open(options, {
        onDatagram: (bytes, from, port) => this.#take(bytes, from, port),
        onError: (error) => this.#lost(error),
      });
      this.#channel = channel;
      this.#health.address = formatAddress(channel.local);
      this.#checkBuffer(channel.receiveBufferBytes, options.receiveBufferBytes);
      channel.join();
    } catch (error) {
      if (error instanceof UnusableAddressError) throw error;
      this.#failed(messageOf(error));
    }
  }

  #options(): ListenerOptions {
    const receiveBufferBytes = this.#config["receive-buffer"] ?? RECEIVE_BUFFER_DEFAULT_BYTES;
    return { listen: this.#config.listen, interface: this.#config.interface, receiveBufferBytes };
  }

  #openSender(): void {
    this.#sender = this.#ports.openSender(this.#options(), (error) =>
      this.#warn("asking", { fault: messageOf(error) }, "cannot ask the channel for metadata"),
    );
  }

  /** Few kernels grant the default, so the health mentions only a size that is configured. */
  #checkBuffer(gotBytes: number, wantedBytes: number): void {
    this.#bufferNote = "";
    if (gotBytes >= wantedBytes) return;
    const fields = { source: this.#config.name, wantedBytes, gotBytes };
    const message = "the kernel grants a smaller receive buffer than requested; raise net.core.rmem_max";
    if (this.#config["receive-buffer"] === undefined) {
      this.#logger.info(fields, message);
    } else {
      this.#logger.warn(fields, message);
      this.#bufferNote =
        `The receive buffer has ${gotBytes} bytes, ${wantedBytes} were requested: ` +
        "raise net.core.rmem_max, or packets may be lost";
    }
  }

  #take(bytes: Uint8Array, from: string, port: number): void {
    if (this.#abort.signal.aborted) return;
    const fault = this.#senders.faultOf(from, port);
    if (fault !== undefined) {
      this.#warn("rejected", { from, port }, fault);
      return;
    }
    const sensor = { host: addressKey(from), port };
    if (this.#processes.take(bytes, sensor)) return;
    if (!this.#isGroup && this.#asker.takeHello(bytes, sensor)) return;
    this.#try(() => {
      const nowMs = this.#clock.nowMs();
      if (this.#state?.take(bytes, from, nowMs, port) !== true) return;
      this.#seenWallMs = nowMs;
      if (this.#health.state !== "ok") this.#health.ok();
    });
  }

  /** Once a second. */
  #tick(): void {
    this.#noteSeen();
    this.#try(() => this.#state?.handOver(this.#clock.nowMs()));
    this.#seedIfWanted();
    if (this.#state !== undefined) this.#asker.ask(this.#state.waitingSlots());
    this.#checkNeighbours();
    this.#tryAgainIfSilent();
    this.#nextTick();
  }

  #checkNeighbours(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#neighboursMs < NEIGHBOURS_MS) return;
    this.#neighboursMs = nowMs;
    this.#try(() => this.#channel?.checkNeighbours());
  }

  #try(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#failed(messageOf(error));
    }
  }

  #noteSeen(): void {
    if (this.#seenWallMs === 0) return;
    // The wall clock may have jumped meanwhile.
    const agoMs = Math.min(Math.max(this.#clock.nowMs() - this.#seenWallMs, 0), FRAME_MS);
    this.#seenMs = this.#clock.monotonicMs() - agoMs;
    this.#seenWallMs = 0;
  }

  #nextTick(): void {
    if (this.#abort.signal.aborted) return;
    this.#timer = this.#clock.setTimer(() => this.#tick(), FRAME_MS);
  }

  #seedIfWanted(): void {
    const waiting = this.#state?.counters().heldForMetadata ?? 0;
    if (waiting > 0 && this.#seed?.isDue === true) void this.#runSeed(this.#seed);
  }

  async #runSeed(seed: ListenerSeed): Promise<void> {
    await seed.run(this.#abort.signal);
    if (!this.#abort.signal.aborted) this.#state?.retryWaiting();
  }

  #tryAgainIfSilent(): void {
    const nowMs = this.#clock.monotonicMs();
    const silentMs = nowMs - this.#seenMs;
    if (silentMs < SILENCE_MS || nowMs - this.#triedMs < SILENCE_MS || this.#opening !== undefined) return;
    this.#failed(`No Ganglia packets received on ${this.#health.address} for ${formatDuration(silentMs)}`);
    this.#opening = this.#reopen().finally(() => {
      this.#opening = undefined;
    });
  }

  async #reopen(): Promise<void> {
    const channel = this.#channel;
    if (channel === undefined) return this.#open().catch((error: unknown) => this.#failed(messageOf(error)));
    this.#triedMs = this.#clock.monotonicMs();
    this.#try(() => channel.join());
  }

  /** Closes a broken socket; a new one is opened after SILENCE_MS. */
  #lost(error: Error): void {
    this.#failed(`The channel ${this.#health.address} broke: ${messageOf(error)}`);
    const channel = this.#channel;
    this.#channel = undefined;
    void channel?.close();
  }

  #failed(message: string): void {
    this.#health.failed(message);
    this.#log.warn("failed", { source: this.#config.name, fault: message }, "channel failed");
  }

  /** Called for each packet of such hosts, but acts at most once a second. */
  #noteShared(address: string, names: readonly string[]): void {
    const atMs = this.#clock.monotonicMs();
    if (this.#shared !== undefined && atMs - this.#shared.atMs < 1_000) return;
    const [first = "", other = ""] = names.map(quoteName);
    const text =
      `hosts ${first} and ${other} have the same address, ${quoteName(address)}, and are treated as one host; ` +
      "give each its own address (gmetric --spoof ADDRESS:NAME, or override_ip of gmond)";
    this.#shared = { text, atMs };
    this.#warn("shared address", {}, text);
  }

  async #waitForFirstSeed(): Promise<void> {
    const late = () => new GrateError("the first metadata poll takes long");
    await withDeadline(this.#clock, this.#seeded, SEED_HEAD_START_MS, late).catch(() => {});
  }

  /** Logs at most one line a minute of each kind. */
  #warn(kind: string, fields: Record<string, unknown>, message: string): void {
    this.#log.warn(kind, { source: this.#config.name, ...fields }, message);
  }
}
