/** Ganglia 3.1 datagrams as gmond and gmetric send them, for tests and emulators. */
import { type ExtraPair, type MetricMeta, SLOPES } from "../../core/model/hosts/metric.js";
import {
  PACKET_DOUBLE,
  PACKET_FLOAT,
  PACKET_INT,
  PACKET_METADATA,
  PACKET_SHORT,
  PACKET_STRING,
  PACKET_U_INT,
  PACKET_U_SHORT,
} from "../../core/wire/ganglia/packets/packet-decoder.js";

/** Identifies the host and metric that a message refers to. */
export interface PacketIdentity {
  /** The host name, or "ip:name" if spoofed. */
  readonly host: string;
  readonly metric: string;
  readonly spoof?: boolean;
}

/**
 * Builds a metadata packet. `meta` lists the extra key-value pairs in document order. They are encoded in reverse
 * order.
 */
export function metadataPacket(identity: PacketIdentity, meta: Omit<MetricMeta, "name">): Buffer {
  const extra: ExtraPair[] = [...meta.extra].reverse();
  return Buffer.concat([
    encodeHeader(PACKET_METADATA, identity),
    encodeString(meta.type),
    encodeString(identity.metric),
    encodeString(meta.units),
    encodeUint32(SLOPES.indexOf(meta.slope)),
    encodeUint32(meta.tmaxS),
    encodeUint32(meta.dmaxS),
    encodeUint32(extra.length),
    ...extra.flatMap(([key, value]) => [encodeString(key), encodeString(value)]),
  ]);
}

/** Builds a packet with a string value. gmetric sends all values as strings. */
export function stringPacket(identity: PacketIdentity, value: string, format = "%s"): Buffer {
  return Buffer.concat([encodeHeader(PACKET_STRING, identity), encodeString(format), encodeString(value)]);
}

/** Builds a packet with an unsigned 16-bit value. */
export function uShortPacket(identity: PacketIdentity, value: number, format = "%hu"): Buffer {
  return Buffer.concat([encodeHeader(PACKET_U_SHORT, identity), encodeString(format), encodeUint32(value)]);
}

/** Builds a packet with a signed 16-bit value. */
export function shortPacket(identity: PacketIdentity, value: number, format = "%hi"): Buffer {
  return Buffer.concat([encodeHeader(PACKET_SHORT, identity), encodeString(format), encodeUint32(value >>> 0)]);
}

/** Builds a packet with a signed 32-bit value. */
export function intPacket(identity: PacketIdentity, value: number, format = "%i"): Buffer {
  return Buffer.concat([encodeHeader(PACKET_INT, identity), encodeString(format), encodeUint32(value >>> 0)]);
}

/** Builds a packet with an unsigned 32-bit value. */
export function uIntPacket(identity: PacketIdentity, value: number, format = "%u"): Buffer {
  return Buffer.concat([encodeHeader(PACKET_U_INT, identity), encodeString(format), encodeUint32(value)]);
}

/** Builds a packet with a single-precision value. */
export function floatPacket(identity: PacketIdentity, value: number, format = "%f"): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeFloatBE(value);
  return Buffer.concat([encodeHeader(PACKET_FLOAT, identity), encodeString(format), bytes]);
}

/** Builds a packet with a double-precision value. */
export function doublePacket(identity: PacketIdentity, value: number, format = "%f"): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(value);
  return Buffer.concat([encodeHeader(PACKET_DOUBLE, identity), encodeString(format), bytes]);
}

function encodeHeader(id: number, { host, metric, spoof = false }: PacketIdentity): Buffer {
  return Buffer.concat([encodeUint32(id), encodeString(host), encodeString(metric), encodeUint32(spoof ? 1 : 0)]);
}

function encodeUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function encodeString(value: string): Buffer {
  const bytes = Buffer.from(value, "utf8");
  return Buffer.concat([encodeUint32(bytes.length), bytes, Buffer.alloc((4 - (bytes.length % 4)) % 4)]);
}
