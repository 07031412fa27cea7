/** Encodes the XDR (RFC 4506) datagrams used by Ganglia 3.1 and later. */

const encodeUint32 = (value: number): Buffer => {
  const word = Buffer.alloc(4);
  word.writeUInt32BE(value);
  return word;
};

const encodeString = (value: string): Buffer => {
  const bytes = Buffer.from(value, "latin1");
  return Buffer.concat([encodeUint32(bytes.length), bytes, Buffer.alloc((4 - (bytes.length % 4)) % 4)]);
};

export interface Sender {
  /** The sender's own name, or "ip:name" if spoofed. */
  readonly host?: string;
  readonly spoof?: boolean;
}

const encodeHeader = (id: number, metric: string, { host = "sender", spoof = false }: Sender): Buffer =>
  Buffer.concat([encodeUint32(id), encodeString(host), encodeString(metric), encodeUint32(spoof ? 1 : 0)]);

/** Encodes a float value packet (id 134). */
export function floatPacket(metric: string, value: number, sender: Sender = {}, format = "%.2f"): Buffer {
  const word = Buffer.alloc(4);
  word.writeFloatBE(value);
  return Buffer.concat([encodeHeader(134, metric, sender), encodeString(format), word]);
}

/** Encodes an unsigned integer value packet (id 132). */
export function uintPacket(metric: string, value: number, sender: Sender = {}): Buffer {
  return Buffer.concat([encodeHeader(132, metric, sender), encodeString("%u"), encodeUint32(value)]);
}

/**
 * Encodes a string value packet (id 133). gmetric uses this packet type for every metric, whatever its declared type.
 */
export function textPacket(metric: string, value: string, sender: Sender = {}): Buffer {
  return Buffer.concat([encodeHeader(133, metric, sender), encodeString("%s"), encodeString(value)]);
}

export interface Metadata {
  readonly type: string;
  readonly units?: string;
  /** The slope as a number; 3 means "both". */
  readonly slope?: number;
  readonly tmaxS?: number;
  readonly dmaxS?: number;
  /** Extra key-value pairs, in packet order. */
  readonly extra?: readonly (readonly [string, string])[];
}

/** Encodes a metadata packet (id 128). */
export function metadataPacket(metric: string, metadata: Metadata, sender: Sender = {}): Buffer {
  const { type, units = "", slope = 3, tmaxS = 60, dmaxS = 0, extra = [] } = metadata;
  return Buffer.concat([
    encodeHeader(128, metric, sender),
    encodeString(type),
    encodeString(metric),
    encodeString(units),
    encodeUint32(slope),
    encodeUint32(tmaxS),
    encodeUint32(dmaxS),
    encodeUint32(extra.length),
    ...extra.flatMap(([key, value]) => [encodeString(key), encodeString(value)]),
  ]);
}

/** Encodes a metadata request (id 136). */
export function requestPacket(metric: string, sender: Sender = {}): Buffer {
  return encodeHeader(136, metric, sender);
}
