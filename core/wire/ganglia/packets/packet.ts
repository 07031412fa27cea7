/** A decoded datagram of any Ganglia version. */
import type { MetricMeta } from "../../../model/hosts/metric.js";

export type PacketKind =
  /** `meta` is set. */
  | "metadata"
  /**
   * `isText`, and either `value` and `decimals` or `text` are set; also `meta`, if the format includes it with each value.
   */
  | "value"
  /** Requests the metadata of `metric`. */
  | "request"
  /** Does not begin with a number that Ganglia uses. */
  | "junk"
  /** Begins like a message, but is invalid; see `reason`. */
  | "malformed";

/** The Ganglia version of a message: 3.1 and later, or 3.0 and 2.5, which are read in the same way. */
export type PacketFamily = "current" | "legacy";

/** The decoder reuses the object for the next datagram. */
export interface GangliaPacket {
  kind: PacketKind;
  family: PacketFamily;
  /** The first number of the datagram. */
  id: number;
  /** Why it is malformed or junk, for the log; otherwise "". */
  reason: string;
  /** As sent: the sender's own name, or "ip:name" if spoofed. "" in legacy messages. */
  host: string;
  /** The message is about another host than its sender: `spoofIp` and `spoofName`. */
  spoof: boolean;
  /** The part used as an address, which may be a name. "" unless spoofed. */
  spoofIp: string;
  spoofName: string;
  /**
   * As printed by gmond: the part before ":" for spoofed metrics, otherwise with ":" replaced by "_". The name is therefore
   * the same in packets and documents.
   */
  metric: string;
  /** The value was sent as text. Callers parse numbers sent as text, because they know the declared type. */
  isText: boolean;
  text: string;
  /** As printed by gmond; NaN if it is not finite. */
  value: number;
  /** Number of decimals, see number-text. */
  decimals: number;
  /** Extra pairs are in the order of documents, the reverse of the message. */
  meta: MetricMeta | undefined;
}

export function emptyPacket(): GangliaPacket {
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

/** gmond's messages have at most 1,464 bytes, so longer names are invalid. */
export const NAME_BYTES_MAX = 1_024;
