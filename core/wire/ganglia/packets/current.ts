/**
 * The messages of Ganglia 3.1 and later:
 *
 *   u32 id | string host | string metric | u32 spoof | rest by id
 *   128 metadata: string type, string metric, string units, u32 slope, u32 tmax, u32 dmax, {string key, string value}[]
 *   129..135 value: string printf format, then the value in the type of the id
 *   136 request for metadata: nothing more
 */
import { type ExtraPair, isMetricType, SLOPES } from "../../../model/hosts/metric.js";
import { DECIMALS_SHORTEST } from "../../../model/hosts/number-text.js";
import { parseFloatFormat, UNFORMATTED, type ValueFormat } from "../printf-format.js";
import type { XdrReader } from "../xdr.js";
import { type GangliaPacket, NAME_BYTES_MAX, type PacketKind } from "./packet.js";

export const PACKET_METADATA = 128;
export const PACKET_U_SHORT = 129;
export const PACKET_SHORT = 130;
export const PACKET_INT = 131;
export const PACKET_U_INT = 132;
export const PACKET_STRING = 133;
export const PACKET_FLOAT = 134;
export const PACKET_DOUBLE = 135;
export const PACKET_REQUEST = 136;

const FORMAT_BYTES_MAX = 64;
/** Maximum number of extra key-value pairs. gmetad keeps 32 per metric. */
const EXTRA_PAIRS_MAX = 64;
/** Minimum size of an extra pair: a 4-byte length field each for the key and the value. */
const EXTRA_PAIR_BYTES_MIN = 8;
/** Maximum number of cached formats. A cluster uses about a dozen, so only a malicious sender would exceed this. */
const FORMATS_MAX = 256;

/** Classifies a packet from Ganglia 3.1 or later by its ID. Returns "junk" if the ID is not recognized. */
export function classifyCurrentPacket(id: number): PacketKind {
  if (id === PACKET_METADATA) return "metadata";
  if (id >= PACKET_U_SHORT && id <= PACKET_DOUBLE) return "value";
  return id === PACKET_REQUEST ? "request" : "junk";
}

/** Decodes the messages of Ganglia 3.1 and later. */
export class CurrentReader {
  /** Details of the last packet: the offset after the host field, the offset of the value, and the value's format. */
  tailAt = 0;
  valueAt = 0;
  format: ValueFormat = UNFORMATTED;

  readonly #xdr: XdrReader;
  readonly #formats = new Map<string, ValueFormat>();

  constructor(xdr: XdrReader) {
    this.#xdr = xdr;
  }

  /**
   * Reads the rest of a packet whose `kind` and `id` have already been set from its first field. Sets `reason` if the
   * packet is invalid.
   */
  read(packet: GangliaPacket): void {
    this.#readIdentity(packet);
    if (packet.kind === "value") this.#readValue(packet);
    else if (packet.kind === "metadata") this.#readMetadata(packet);
  }

  #readIdentity(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    packet.host = xdr.string(NAME_BYTES_MAX);
    this.tailAt = xdr.at;
    packet.metric = xdr.string(NAME_BYTES_MAX);
    packet.spoof = xdr.u32() !== 0;
    packet.spoofIp = "";
    packet.spoofName = "";
    if (xdr.error !== "") return;
    if (packet.spoof) {
      // The host field is split at the first ":" after its first character, so a spoofed address cannot be IPv6.
      const separator = packet.host.indexOf(":", 1);
      if (separator < 0 || separator === packet.host.length - 1) {
        packet.reason = 'spoofed host is not in the form "ip:name"';
        return;
      }
      packet.spoofIp = packet.host.slice(0, separator);
      packet.spoofName = packet.host.slice(separator + 1);
    }
    const colon = packet.metric.indexOf(":");
    if (colon < 0) return;
    if (!packet.spoof) packet.metric = packet.metric.replaceAll(":", "_");
    else if (colon > 0) packet.metric = packet.metric.slice(0, colon);
  }

  #readValue(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    const format = this.#getFormat(xdr.string(FORMAT_BYTES_MAX));
    this.format = format;
    this.valueAt = xdr.at;
    packet.isText = packet.id === PACKET_STRING;
    packet.text = "";
    if (packet.isText) {
      packet.text = xdr.string();
      packet.value = Number.NaN;
      packet.decimals = DECIMALS_SHORTEST;
    } else {
      packet.value = readNumber(xdr, packet.id, format);
      packet.decimals = getPrintedDecimals(packet.id, format);
    }
  }

  #readMetadata(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    const type = xdr.string(NAME_BYTES_MAX);
    // Skip the second copy of the name; gmond uses the first.
    xdr.string(NAME_BYTES_MAX);
    const units = xdr.string();
    const slope = SLOPES[xdr.u32()] ?? "unspecified";
    const tmaxS = xdr.u32();
    const dmaxS = xdr.u32();
    const pairs = xdr.count(EXTRA_PAIR_BYTES_MIN, EXTRA_PAIRS_MAX);
    const extra: ExtraPair[] = [];
    for (let i = 0; i < pairs && xdr.error === ""; i++) extra.push([xdr.string(), xdr.string()]);
    if (xdr.error !== "") return;
    if (!isMetricType(type)) {
      packet.reason = "unknown metric type";
      return;
    }
    packet.meta = { name: packet.metric, type, units, slope, tmaxS, dmaxS, extra: extra.reverse() };
  }

  #getFormat(text: string): ValueFormat {
    const cached = this.#formats.get(text);
    if (cached !== undefined) return cached;
    if (this.#formats.size >= FORMATS_MAX) this.#formats.clear();
    const format = parseFloatFormat(text);
    this.#formats.set(text, format);
    return format;
  }
}

/** Reads the number in a value packet. Returns it as gmond would print it, or NaN if it is not finite. */
export function readNumber(xdr: XdrReader, id: number, format: ValueFormat): number {
  switch (id) {
    case PACKET_U_SHORT:
      return xdr.u32() & 0xffff;
    case PACKET_SHORT:
      return (xdr.u32() << 16) >> 16;
    case PACKET_INT:
      return xdr.i32();
    case PACKET_U_INT:
      return xdr.u32();
    default: {
      const raw = id === PACKET_FLOAT ? xdr.f32() : xdr.f64();
      return Number.isFinite(raw) ? format.printed(raw) : Number.NaN;
    }
  }
}

/** Returns the number of decimal places that gmond prints for a value with this packet ID and format. */
export function getPrintedDecimals(id: number, format: ValueFormat): number {
  return id === PACKET_FLOAT || id === PACKET_DOUBLE ? format.decimals : 0;
}
