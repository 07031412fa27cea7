/** A decoded datagram of any Ganglia version. */
import type { MetricMeta } from "../../../model/hosts/metric.js";

export type PacketKind =
  /** A metadata packet. `meta` is set. */
  | "metadata"
  /**
   * A value packet. `isText` is set, along with either `text` or both `value` and `decimals`. `meta` is also set if the
   * format sends it with each value.
   */
  | "value"
  /** A request for the metadata of `metric`. */
  | "request"
  /** The datagram does not begin with a known Ganglia message ID. */
  | "junk"
  /** The datagram has a known message ID but is invalid; see `reason`. */
  | "malformed";

/** The protocol family of a message: Ganglia 3.1 and later, or 3.0 and 2.5, which are decoded identically. */
export type PacketFamily = "current" | "legacy";

/** A decoded packet. The decoder reuses this object for the next datagram. */
export interface GangliaPacket {
  kind: PacketKind;
  family: PacketFamily;
  /** The message ID, which is the first field of the datagram. */
  id: number;
  /** Why the packet is malformed or junk, for logging; "" for valid packets. */
  reason: string;
  /** The host as sent: the sender's own name, or "ip:name" if spoofed. "" in legacy messages. */
  host: string;
  /** Whether the message is about a host other than its sender; see `spoofIp` and `spoofName`. */
  spoof: boolean;
  /** The address part of a spoofed host, which may actually be a name; "" if the packet is not spoofed. */
  spoofIp: string;
  spoofName: string;
  /**
   * The metric name as printed by gmond, so that it is the same in packets and documents. For spoofed metrics, this is
   * the part before ":". For other metrics, ":" is replaced with "_".
   */
  metric: string;
  /**
   * Whether the value was sent as text. Parsing numbers sent as text is left to the caller, which knows the declared
   * type.
   */
  isText: boolean;
  text: string;
  /** The value as printed by gmond; NaN if it is not finite. */
  value: number;
  /** Number of decimal places; see number-text.ts. */
  decimals: number;
  /** The metadata. Its extra pairs are in document order, which is the reverse of their order in the message. */
  meta: MetricMeta | undefined;
}

/** Creates a blank packet of kind "junk" for the decoder to fill in. */
export function createEmptyPacket(): GangliaPacket {
  return {
    kind: "junk",
    family: "current",
    id: 0,
    reason: "",
    host: "",
    spoof: false,
    spoofIp: "",
    spoofName: "",
    metric: "",
    isText: false,
    text: "",
    value: Number.NaN,
    decimals: 0,
    meta: undefined,
  };
}

/** Maximum length of a name. gmond's messages are at most 1,464 bytes long, so longer names are invalid. */
export const NAME_BYTES_MAX = 1_024;
