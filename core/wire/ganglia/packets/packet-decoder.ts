import { XdrReader } from "../xdr.js";
import { CurrentReader, classifyCurrentPacket } from "./current.js";
import { classifyLegacyPacket, LegacyReader } from "./legacy.js";
import type { LegacySystem } from "./legacy-metrics.js";
import { createEmptyPacket, type GangliaPacket } from "./packet.js";
import { type ValueShape, ValueShapes } from "./shapes.js";

export {
  PACKET_DOUBLE,
  PACKET_FLOAT,
  PACKET_INT,
  PACKET_METADATA,
  PACKET_SHORT,
  PACKET_STRING,
  PACKET_U_INT,
  PACKET_U_SHORT,
} from "./current.js";
export type { GangliaPacket } from "./packet.js";
export type { ValueShape } from "./shapes.js";

const ID_BYTES = 4;

/**
 * Decodes datagrams from all Ganglia versions. Each datagram contains one message. The formats of 3.1 and later
 * (current.ts) and of 3.0 and 2.5 (legacy.ts) begin with different IDs, so one port can receive both.
 */
export class PacketDecoder {
  readonly #xdr = new XdrReader();
  readonly #current = new CurrentReader(this.#xdr);
  readonly #legacy: LegacyReader;
  readonly #packet = createEmptyPacket();
  /**
   * Cached layouts of previously seen value packets. A caller that already knows a packet's sender should try this
   * cache before decode().
   */
  readonly shapes = new ValueShapes(this.#xdr);

  /**
   * Creates a decoder.
   * @param legacySystem operating system of senders that run gmond 2.5; irrelevant for other versions
   */
  constructor(legacySystem: LegacySystem = "linux") {
    this.#legacy = new LegacyReader(this.#xdr, legacySystem);
  }

  /**
   * Decodes one datagram. Never throws. The result is valid until the next call. `kind`, `family`, `id` and `reason`
   * are always set; the other fields depend on the kind.
   */
  decode(datagram: Uint8Array): GangliaPacket {
    const packet = this.#packet;
    const xdr = this.#xdr;
    xdr.open(datagram);
    packet.reason = "";
    packet.meta = undefined;
    packet.family = "current";
    packet.id = xdr.u32();
    if (xdr.error !== "") {
      packet.kind = "junk";
      packet.reason = "datagram is shorter than 4 bytes";
      return packet;
    }
    packet.kind = classifyCurrentPacket(packet.id);
    if (packet.kind !== "junk") {
      this.#current.read(packet);
    } else {
      packet.kind = classifyLegacyPacket(packet.id);
      if (packet.kind === "junk") {
        packet.reason = "not a Ganglia message";
        return packet;
      }
      packet.family = "legacy";
      this.#legacy.read(packet);
    }
    if (xdr.error !== "") packet.reason = xdr.error;
    if (packet.reason !== "") {
      packet.kind = "malformed";
      packet.meta = undefined;
    }
    return packet;
  }

  /**
   * Caches the shape of the last decoded datagram, which must be a value packet that is not spoofed.
   * @returns undefined if the cache has no room, or if the message is from Ganglia 3.0 or 2.5
   */
  cacheShape(datagram: Uint8Array): ValueShape | undefined {
    const { kind, family, spoof, id } = this.#packet;
    if (kind !== "value" || family !== "current" || spoof) return undefined;
    const { tailAt, valueAt, format } = this.#current;
    return this.shapes.add(datagram, id, tailAt, valueAt, format);
  }

  /**
   * Returns the encoded host name from the last decoded datagram. These bytes follow the ID in every packet from that
   * sender.
   */
  getIdentity(datagram: Uint8Array): Uint8Array {
    return Uint8Array.from(datagram.subarray(ID_BYTES, this.#current.tailAt));
  }
}
