import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { Frame, type FrameSink } from "../../../core/model/hosts/frame.js";
import { parseNumber } from "../../../core/model/hosts/number-text.js";
import { SENSOR_VERSION } from "../../../core/model/jobs/host-processes.js";
import type { LegacySystem } from "../../../core/wire/ganglia/packets/legacy-metrics.js";
import { type GangliaPacket, PacketDecoder } from "../../../core/wire/ganglia/packets/packet-decoder.js";
import { toAddressKey } from "./addresses.js";
import type { HeldPacket, ListenerHost, MetricSlot } from "./listener-host.js";
import { DEFAULT_HOST_LIMITS, type HostLimits, ListenerHosts, type NameSource } from "./listener-hosts.js";
import { DEFAULT_METRIC_LIMITS, ListenerMetrics, type MetricLimits } from "./listener-metrics.js";

/** Packet statistics. All are totals since startup, except the two `held` counts, which are current values. */
export interface PacketCounters {
  readonly packets: number;
  /** Number of packets in the Ganglia 3.0 and 2.5 formats; included in `packets`. */
  readonly legacy: number;
  /** Number of datagrams that were truncated or were not Ganglia packets. */
  readonly malformed: number;
  /** Number of packets or values dropped because of a limit or an invalid name. */
  readonly dropped: number;
  /** Number of packets currently waiting for their host's name. */
  readonly heldForName: number;
  /** Number of metrics currently waiting for metadata. */
  readonly heldForMetadata: number;
}

export interface PacketReaderOptions {
  readonly index: ClusterIndex;
  readonly source: string;
  readonly sink: Pick<FrameSink, "accept">;
  readonly names: NameSource;
  /** Whether the sender may report on the host with this address. By default, any sender may. */
  readonly mayReport?: (sender: string, host: string) => boolean;
  /** Called for every skipped datagram, so it must not log on every call. */
  readonly onRejected: (reason: string, senderIp: string) => void;
  /** Called for each packet when two names share one address. Both gmond and Grate treat them as one host. */
  readonly onSharedAddress?: (address: string, names: readonly [first: string, other: string]) => void;
  /** Called for the first packet from a host's node sensor; absent if sensors do not accept requests. */
  readonly onSensor?: (host: ListenerHost) => void;
  /** The operating system to assume for senders that run gmond 2.5. */
  readonly legacySystem?: LegacySystem;
  readonly limits?: Partial<HostLimits & MetricLimits>;
}

/**
 * Maximum datagram size. No gmond exceeds it: its messages are at most 1,464 bytes, and by default it reads at most
 * 1,472.
 */
export const DATAGRAM_BYTES_MAX = 4_096;

/** Number of cells at which a frame is flushed early: about three seconds' worth at 20,000 packets per second. */
const FRAME_CELLS_MAX = 65_536;

interface Arrival {
  readonly sender: string;
  readonly port: number;
  readonly timeMs: number;
}

/**
 * Converts datagrams from the channel into frames. It does not use sockets or timers; the time is passed in with each
 * datagram.
 */
export class PacketReader {
  readonly #options: PacketReaderOptions;
  readonly #index: ClusterIndex;
  readonly #decoder: PacketDecoder;
  readonly #frame: Frame;
  readonly #hosts: ListenerHosts;
  readonly #metrics: ListenerMetrics;
  /** Hosts with a row that were seen since the last frame. */
  #seen: ListenerHost[] = [];
  #packets = 0;
  #malformed = 0;
  #legacy = 0;

  constructor(options: PacketReaderOptions) {
    this.#options = options;
    this.#index = options.index;
    this.#decoder = new PacketDecoder(options.legacySystem);
    this.#frame = new Frame(options.index, options.source);
    this.#metrics = new ListenerMetrics(options.index, this.#frame, { ...DEFAULT_METRIC_LIMITS, ...options.limits });
    this.#hosts = new ListenerHosts(
      options.index,
      options.source,
      options.names,
      {
        onNamed: (host, held) => this.#handleHeld(host, held),
        onForgotten: (host) => this.#forget(host),
      },
      { ...DEFAULT_HOST_LIMITS, ...options.limits },
    );
  }

  counters(): PacketCounters {
    return {
      packets: this.#packets,
      legacy: this.#legacy,
      malformed: this.#malformed,
      dropped: this.#hosts.dropped + this.#metrics.dropped,
      heldForName: this.#hosts.held,
      heldForMetadata: this.#metrics.waiting,
    };
  }

  /**
   * Processes one datagram.
   * @param timeMs arrival time, epoch ms
   * @param port the sender's port
   * @returns whether it was a Ganglia message
   */
  receive(datagram: Uint8Array, senderIp: string, timeMs: number, port = 0): boolean {
    this.#packets++;
    if (datagram.length > DATAGRAM_BYTES_MAX) {
      return this.#reject(`datagram of ${datagram.length} bytes exceeds the limit of ${DATAGRAM_BYTES_MAX}`, senderIp);
    }
    const sender = toAddressKey(senderIp);
    if (this.#handleKnown(datagram, sender, timeMs)) return true;
    const packet = this.#decoder.decode(datagram);
    switch (packet.kind) {
      case "value":
      case "metadata":
        if (packet.family === "legacy") this.#legacy++;
        this.#handlePacket(packet, datagram, { sender, port, timeMs });
        return true;
      case "request":
        this.#handleRequest(sender, timeMs);
        return true;
      default:
        return this.#reject(packet.reason, senderIp);
    }
  }

  /**
   * Handles a value from a known host in a known shape. This is the hot path.
   * @returns false if the packet needs full decoding
   */
  #handleKnown(datagram: Uint8Array, sender: string, timeMs: number): boolean {
    const host = this.#hosts.find(sender);
    if (host === undefined || host.identity === undefined) return false;
    const { shapes } = this.#decoder;
    const shape = shapes.find(datagram, host.identity);
    const slot = shape === undefined ? undefined : host.byShape[shape.index];
    if (shape === undefined || slot === undefined) return false;
    if (!this.#metrics.addKnownValue(slot, shape, shapes, timeMs)) return false;
    this.#markSeen(host, timeMs);
    if (this.#frame.count >= FRAME_CELLS_MAX) this.flush(timeMs);
    return true;
  }

  /** Delivers everything received so far as one frame. Does nothing if nothing was received. */
  flush(nowMs: number): void {
    const frame = this.#frame;
    frame.timeMs = nowMs;
    for (const host of this.#seen) {
      if (this.#index.host(host.row)?.name === host.name) frame.markSeen(host.row, host.seenMs);
      host.seenMs = 0;
    }
    this.#seen = [];
    this.#hosts.tick();
    try {
      if (frame.count > 0 || frame.seenCount > 0) this.#options.sink.accept(frame);
    } finally {
      // Clear the frame even if the sink rejects it, so that a rejected frame cannot grow without limit.
      frame.clear();
    }
  }

  /** Returns the host with this name, if it has a node sensor. */
  findSensor(name: string): ListenerHost | undefined {
    return this.#hosts.findSensor(name);
  }

  /** Returns the metrics whose values are waiting for metadata. */
  getWaitingSlots(): Iterable<MetricSlot> {
    return this.#metrics.getWaitingSlots();
  }

  /** Retries values that are waiting for metadata. Call this when the index may have gained new metadata. */
  retryMetadataLookups(): void {
    this.#metrics.retryMetadataLookups();
  }

  #handlePacket(packet: GangliaPacket, datagram: Uint8Array, { sender, port, timeMs }: Arrival): void {
    const key = packet.spoof ? toAddressKey(packet.spoofIp) : sender;
    if (this.#options.mayReport?.(sender, key) === false) return;
    const host = this.#hosts.find(key) ?? this.#addHost(key, sender, packet);
    if (host === undefined) return;
    if (packet.spoof) this.#detectSharedAddress(host, packet.spoofName);
    // A sensor with a configured host name uses the spoofed packet format, but gives its own address.
    if (packet.metric === SENSOR_VERSION && key === sender) this.#recordSensor(host, port);
    if (host.row === NONE) {
      // The decoder reuses the object for the next datagram.
      this.#hosts.hold(host, { packet: { ...packet }, timeMs });
      return;
    }
    this.#markSeen(host, timeMs);
    const slot = this.#apply(host, packet, timeMs);
    // Version packets are always fully decoded, because their source port is needed.
    if (slot !== undefined && packet.metric !== SENSOR_VERSION) this.#cacheShape(host, slot, datagram);
    if (this.#frame.count >= FRAME_CELLS_MAX) this.flush(timeMs);
  }

  #recordSensor(host: ListenerHost, port: number): void {
    const { onSensor } = this.#options;
    if (onSensor === undefined) return;
    const isNew = host.sensorPort === 0;
    // Prefer a privileged port. Any user on the host can send packets, but only root can send from such a port.
    const isPrivileged = (candidate: number) => candidate > 0 && candidate < 1_024;
    if (!isPrivileged(host.sensorPort) || isPrivileged(port)) host.sensorPort = port;
    if (isNew) onSensor(host);
  }

  #detectSharedAddress(host: ListenerHost, name: string): void {
    if (host.claimedName === "") host.claimedName = name;
    else if (host.claimedName !== name) this.#options.onSharedAddress?.(host.key, [host.claimedName, name]);
  }

  /** Caches the packet's shape, so that #handleKnown can process later packets of the same shape. */
  #cacheShape(host: ListenerHost, slot: MetricSlot, datagram: Uint8Array): void {
    const shape = this.#decoder.cacheShape(datagram);
    if (shape === undefined) return;
    host.identity = this.#decoder.getIdentity(datagram);
    host.byShape[shape.index] = slot;
  }

  #addHost(key: string, sender: string, packet: GangliaPacket): ListenerHost | undefined {
    return packet.spoof ? this.#hosts.addNamed(key, packet.spoofName, sender) : this.#hosts.addByAddress(key);
  }

  /**
   * Handles a metadata request by marking the sender as alive. The host named in the request is not affected. Unknown
   * senders are ignored, because they are other listeners rather than cluster hosts.
   */
  #handleRequest(sender: string, timeMs: number): void {
    const host = this.#hosts.find(sender);
    if (host !== undefined && host.row !== NONE) this.#markSeen(host, timeMs);
  }

  #handleHeld(host: ListenerHost, held: readonly HeldPacket[]): void {
    for (const { packet, timeMs } of held) {
      this.#markSeen(host, timeMs);
      this.#apply(host, packet, timeMs);
    }
  }

  /**
   * Applies a packet to its host.
   * @returns the metric's slot if the packet contained a value
   */
  #apply(host: ListenerHost, packet: Readonly<GangliaPacket>, timeMs: number): MetricSlot | undefined {
    const special = matchSpecialName(packet.metric);
    if (special === undefined) {
      if (packet.meta !== undefined) this.#metrics.recordMetadata(host, packet.meta);
      return packet.kind === "value" ? this.#metrics.recordValue(host, packet.metric, packet, timeMs) : undefined;
    }
    if (packet.kind !== "value") return undefined;
    if (special === "heartbeat") this.#setStarted(host, packet.isText ? parseNumber(packet.text) : packet.value);
    else if (packet.isText) this.#setLocation(host, packet.text);
    return undefined;
  }

  /** Records the host's start time. `gmetric -H` sends 0, which means alive with an unknown start time. */
  #setStarted(host: ListenerHost, startedS: number): void {
    const facts = this.#index.host(host.row);
    const isTime = Number.isInteger(startedS) && startedS > 0 && startedS < 2 ** 32;
    if (!isTime || facts === undefined || facts.startedS === startedS) return;
    this.#index.setHostFacts(host.row, { ...facts, startedS });
  }

  #setLocation(host: ListenerHost, location: string): void {
    const facts = this.#index.host(host.row);
    if (facts === undefined || facts.location === location) return;
    this.#index.setHostFacts(host.row, { ...facts, location });
  }

  #markSeen(host: ListenerHost, timeMs: number): void {
    if (host.seenMs === 0) this.#seen.push(host);
    host.seenMs = timeMs;
  }

  #forget(host: ListenerHost): void {
    this.#metrics.forget(host);
    if (host.seenMs !== 0) this.#seen = this.#seen.filter((other) => other !== host);
    host.seenMs = 0;
  }

  #reject(reason: string, senderIp: string): false {
    this.#malformed++;
    this.#options.onRejected(reason, senderIp);
    return false;
  }
}

/**
 * Matches "heartbeat" and "location", which describe the host and are not metrics. The match is case-insensitive, as in
 * gmond.
 */
function matchSpecialName(metric: string): "heartbeat" | "location" | undefined {
  // The length alone rules out nearly all packets.
  if (metric.length === 9 && metric.toLowerCase() === "heartbeat") return "heartbeat";
  if (metric.length === 8 && metric.toLowerCase() === "location") return "location";
  return undefined;
}
