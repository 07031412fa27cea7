/** Turns datagrams of the channel into frames. Uses no socket and no timer; the time comes with each datagram. */
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { Frame, type FrameSink } from "../../../core/model/hosts/frame.js";
import { parseNumber } from "../../../core/model/hosts/number-text.js";
import { SENSOR_VERSION } from "../../../core/model/jobs/host-processes.js";
import type { LegacySystem } from "../../../core/wire/ganglia/packets/legacy-metrics.js";
import { type GangliaPacket, PacketDecoder } from "../../../core/wire/ganglia/packets/packet-decoder.js";
import { addressKey } from "./addresses.js";
import type { HeldPacket, ListenerHost, MetricSlot } from "./listener-host.js";
import { DEFAULT_HOST_LIMITS, type HostLimits, ListenerHosts, type NameSource } from "./listener-hosts.js";
import { DEFAULT_METRIC_LIMITS, ListenerMetrics, type MetricLimits } from "./listener-metrics.js";

/** Counted since the start, except for the two that say how much is waiting now. */
export interface PacketCounters {
  readonly packets: number;
  /** Of those, messages of Ganglia 3.0 and 2.5. */
  readonly legacy: number;
  /** Datagrams that are not Ganglia packets, or are truncated. */
  readonly malformed: number;
  /** Packets or values dropped because of a limit or an invalid name. */
  readonly dropped: number;
  /** Packets that are now waiting for the name of their host. */
  readonly heldForName: number;
  /** Metrics that are now waiting for metadata. */
  readonly heldForMetadata: number;
}

export interface PacketReaderOptions {
  readonly index: ClusterIndex;
  readonly source: string;
  readonly sink: Pick<FrameSink, "accept">;
  readonly names: NameSource;
  /** Whether the sender may report the host with this address; default: always. */
  readonly mayReport?: (sender: string, host: string) => boolean;
  /** A datagram was skipped; called for each one, so it must not log each one. */
  readonly onRejected: (reason: string, senderIp: string) => void;
  /** Two names were sent with one address, which gmond and we treat as one host; called for each such packet. */
  readonly onSharedAddress?: (address: string, names: readonly [first: string, other: string]) => void;
  /** The first packet of a host's node sensor has arrived; absent if sensors take no requests. */
  readonly onSensor?: (host: ListenerHost) => void;
  /** Operating system of any gmond 2.5 among the senders. */
  readonly legacySystem?: LegacySystem;
  readonly limits?: Partial<HostLimits & MetricLimits>;
}

/**
 * gmond composes messages of at most 1,464 bytes and by default reads no more than 1,472. Nothing longer than this comes from a
 * gmond.
 */
export const DATAGRAM_BYTES_MAX = 4_096;

/** A frame with this many cells is handed over early: about three seconds at 20,000 packets a second. */
const FRAME_CELLS_MAX = 65_536;

interface Arrival {
  readonly sender: string;
  readonly port: number;
  readonly timeMs: number;
}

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
        onNamed: (host, held) => this.#takeHeld(host, held),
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
   * @param timeMs arrival, epoch ms
   * @param port of the sender
   * @returns whether it was a message of Ganglia
   */
  take(datagram: Uint8Array, senderIp: string, timeMs: number, port = 0): boolean {
    this.#packets++;
    if (datagram.length > DATAGRAM_BYTES_MAX) {
      return this.#reject(`it has ${datagram.length} bytes, at most ${DATAGRAM_BYTES_MAX} are allowed`, senderIp);
    }
    const sender = addressKey(senderIp);
    if (this.#takeKnown(datagram, sender, timeMs)) return true;
    const packet = this.#decoder.decode(datagram);
    switch (packet.kind) {
      case "value":
      case "metadata":
        if (packet.family === "legacy") this.#legacy++;
        this.#takePacket(packet, datagram, { sender, port, timeMs });
        return true;
      case "request":
        this.#takeRequest(sender, timeMs);
        return true;
      default:
        return this.#reject(packet.reason, senderIp);
    }
  }

  /** The hot path, for a value of a known host in a known shape. @returns false if the packet needs full decoding */
  #takeKnown(datagram: Uint8Array, sender: string, timeMs: number): boolean {
    const host = this.#hosts.find(sender);
    if (host === undefined || host.identity === undefined) return false;
    const { shapes } = this.#decoder;
    const shape = shapes.find(datagram, host.identity);
    const slot = shape === undefined ? undefined : host.byShape[shape.index];
    if (shape === undefined || slot === undefined) return false;
    if (!this.#metrics.knownValue(slot, shape, shapes, timeMs)) return false;
    this.#see(host, timeMs);
    if (this.#frame.count >= FRAME_CELLS_MAX) this.handOver(timeMs);
    return true;
  }

  /** Hands over everything received as one frame, if there is anything. */
  handOver(nowMs: number): void {
    const frame = this.#frame;
    frame.timeMs = nowMs;
    for (const host of this.#seen) {
      if (this.#index.host(host.row)?.name === host.name) frame.seen(host.row, host.seenMs);
      host.seenMs = 0;
    }
    this.#seen = [];
    this.#hosts.tick();
    try {
      if (frame.count > 0 || frame.seenCount > 0) this.#options.sink.accept(frame);
    } finally {
      // A frame that the sink rejects is dropped; otherwise it would grow until the sink accepts one.
      frame.clear();
    }
  }

  /** @returns the host if it has a node sensor */
  sensorOf(name: string): ListenerHost | undefined {
    return this.#hosts.sensorOf(name);
  }

  /** Metrics whose values wait for metadata. */
  waitingSlots(): Iterable<MetricSlot> {
    return this.#metrics.waitingSlots();
  }

  /** Call when the index may have learnt metadata that values are waiting for. */
  retryWaiting(): void {
    this.#metrics.retryWaiting();
  }

  #takePacket(packet: GangliaPacket, datagram: Uint8Array, { sender, port, timeMs }: Arrival): void {
    const key = packet.spoof ? addressKey(packet.spoofIp) : sender;
    if (this.#options.mayReport?.(sender, key) === false) return;
    const host = this.#hosts.find(key) ?? this.#admit(key, packet);
    if (host === undefined) return;
    if (packet.spoof) this.#compareNames(host, packet.spoofName);
    // A sensor with a configured name sends it like a spoofed packet, but with its own address.
    if (packet.metric === SENSOR_VERSION && key === sender) this.#noteSensor(host, port);
    if (host.row === NONE) {
      // The decoder reuses the object for the next datagram.
      this.#hosts.hold(host, { packet: { ...packet }, timeMs });
      return;
    }
    this.#see(host, timeMs);
    const slot = this.#apply(host, packet, timeMs);
    // Version packets are always decoded, because their port matters.
    if (slot !== undefined && packet.metric !== SENSOR_VERSION) this.#learn(host, slot, datagram);
    if (this.#frame.count >= FRAME_CELLS_MAX) this.handOver(timeMs);
  }

  #noteSensor(host: ListenerHost, port: number): void {
    const { onSensor } = this.#options;
    if (onSensor === undefined) return;
    const isNew = host.sensorPort === 0;
    // Any user of the host can send packets, but only root can use a privileged port.
    const isOfRoot = (one: number) => one > 0 && one < 1_024;
    if (!isOfRoot(host.sensorPort) || isOfRoot(port)) host.sensorPort = port;
    if (isNew) onSensor(host);
  }

  #compareNames(host: ListenerHost, name: string): void {
    if (host.claimedName === "") host.claimedName = name;
    else if (host.claimedName !== name) this.#options.onSharedAddress?.(host.key, [host.claimedName, name]);
  }

  /** Lets takeKnown handle the next packet like this one. */
  #learn(host: ListenerHost, slot: MetricSlot, datagram: Uint8Array): void {
    const shape = this.#decoder.learnShape(datagram);
    if (shape === undefined) return;
    host.identity = this.#decoder.identityOf(datagram);
    host.byShape[shape.index] = slot;
  }

  #admit(key: string, packet: GangliaPacket): ListenerHost | undefined {
    return packet.spoof ? this.#hosts.admitNamed(key, packet.spoofName) : this.#hosts.admit(key);
  }

  /**
   * A request for metadata shows that its sender is alive, but not the host that it names. A sender that has never sent
   * anything else is a listener like us, not a host of the cluster.
   */
  #takeRequest(sender: string, timeMs: number): void {
    const host = this.#hosts.find(sender);
    if (host !== undefined && host.row !== NONE) this.#see(host, timeMs);
  }

  #takeHeld(host: ListenerHost, held: readonly HeldPacket[]): void {
    for (const { packet, timeMs } of held) {
      this.#see(host, timeMs);
      this.#apply(host, packet, timeMs);
    }
  }

  /** @returns the slot of the metric if the packet contained a value */
  #apply(host: ListenerHost, packet: Readonly<GangliaPacket>, timeMs: number): MetricSlot | undefined {
    const special = specialName(packet.metric);
    if (special === undefined) {
      if (packet.meta !== undefined) this.#metrics.describe(host, packet.meta);
      return packet.kind === "value" ? this.#metrics.value(host, packet.metric, packet, timeMs) : undefined;
    }
    if (packet.kind !== "value") return undefined;
    if (special === "heartbeat") this.#setStarted(host, packet.isText ? parseNumber(packet.text) : packet.value);
    else if (packet.isText) this.#setLocation(host, packet.text);
    return undefined;
  }

  /** `gmetric -H` sends 0: alive, start unknown. */
  #setStarted(host: ListenerHost, startedS: number): void {
    const facts = this.#index.host(host.row);
    const isTime = Number.isInteger(startedS) && startedS > 0 && startedS < 2 ** 32;
    if (!isTime || facts === undefined || facts.startedS === startedS) return;
    this.#index.describeHost(host.row, { ...facts, startedS });
  }

  #setLocation(host: ListenerHost, location: string): void {
    const facts = this.#index.host(host.row);
    if (facts === undefined || facts.location === location) return;
    this.#index.describeHost(host.row, { ...facts, location });
  }

  #see(host: ListenerHost, timeMs: number): void {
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

/** These two describe the host and are not metrics. Like gmond, ignores upper and lower case. */
function specialName(metric: string): "heartbeat" | "location" | undefined {
  // Nearly all packets are told apart by the length alone.
  if (metric.length === 9 && metric.toLowerCase() === "heartbeat") return "heartbeat";
  if (metric.length === 8 && metric.toLowerCase() === "location") return "location";
  return undefined;
}
