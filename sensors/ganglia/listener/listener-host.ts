/** A host on the channel and its metrics, as known from its packets. */
import type { GangliaPacket } from "../../../core/wire/ganglia/packets/packet-decoder.js";

/** A decoded packet that is waiting for its host's name. */
export interface HeldPacket {
  readonly packet: Readonly<GangliaPacket>;
  readonly timeMs: number;
}

export interface ListenerHost {
  /** Identifies the host: the source address of its packets, or the address given in spoofed ones. */
  readonly key: string;
  /** The source address of the first packet. The host and its new metrics count towards the share of that address. */
  readonly origin: string;
  /** Whether the key comes from a spoofed packet. */
  readonly spoofed: boolean;
  /** The name in the first spoofed packet with this key; "" if there was none. */
  claimedName: string;
  /** The display name; "" until it is known. */
  name: string;
  /** The host's row in the index; NONE until the name is known. */
  row: number;
  /** Time of the newest packet since the last frame, epoch ms; 0 if there was none. */
  seenMs: number;
  /** Packets received before the name was known, in order of arrival. */
  held: HeldPacket[];
  readonly metrics: Map<string, MetricSlot>;
  /**
   * The bytes that follow the ID in each of the host's packets, which encode its self-reported name. Undefined until a
   * packet has arrived, and for spoofed or legacy packets.
   */
  identity: Uint8Array | undefined;
  /** The host's metrics, indexed by packet shape; see packets/shapes.ts. Every slot is also in `metrics`. */
  readonly byShape: (MetricSlot | undefined)[];
  /** The port on which the host's node sensor sends packets and accepts requests; 0 if the host has no sensor. */
  sensorPort: number;
  /** Whether the name is provisional and may still be replaced by a name from an XML document. */
  provisional: boolean;
}

/** The value part of a packet, as decoded by PacketDecoder. */
export interface PacketValue {
  /** Whether the value was sent as a string. This does not imply that the metric has a string type. */
  readonly isText: boolean;
  readonly text: string;
  readonly value: number;
  readonly decimals: number;
}

/** A string and its numeric value, which is NaN if the string is not a number. */
export interface ParsedText {
  readonly text: string;
  readonly number: number;
  readonly decimals: number;
}

/** One metric of one host. */
export interface MetricSlot {
  readonly host: ListenerHost;
  readonly name: string;
  /** The metric's column in the index; NONE until its metadata is known. */
  column: number;
  /**
   * Value of the index's `releases` counter when the column was looked up. Used to detect that the column has been
   * reused.
   */
  releases: number;
  isNumber: boolean;
  /**
   * The last value received as a string, with its parsed number. It is cached because the next value is usually the
   * same.
   */
  text: ParsedText | undefined;
  /** The latest value, held while the metadata is missing. */
  waiting: (PacketValue & { readonly timeMs: number }) | undefined;
}
