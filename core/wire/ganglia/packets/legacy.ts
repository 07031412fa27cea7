/**
 * The messages of Ganglia 3.0 and 2.5. They contain a host only if it is spoofed; otherwise, the sender is the host.
 *
 *   u32 1..50 | the value, in the type of the metric of that number
 *   u32 0     | string type, name, value, units | u32 slope, tmax, dmax          (gmetric)
 *   u32 4096  | string spoofed name, spoofed ip | as for 0
 *   u32 4097  | string spoofed name, spoofed ip                                 (heartbeat)
 *
 * 2.5 includes a NUL at the end of strings, 3.0 does not; apart from that, they are identical.
 */
import { isMetricType, type MetricMeta } from "../../../model/hosts/metric.js";
import { DECIMALS_SHORTEST } from "../../../model/hosts/number-text.js";
import { roundTo } from "../printf-format.js";
import { XDR_STRING_BYTES_MAX, type XdrReader } from "../xdr.js";
import { type LegacyMetric, type LegacySystem, listLegacyMetrics } from "./legacy-metrics.js";
import { type GangliaPacket, NAME_BYTES_MAX, type PacketKind } from "./packet.js";

const GMETRIC = 0;
const NUMBER_MAX = 50;
const SPOOFED_GMETRIC = 4_096;
const SPOOFED_HEARTBEAT = 4_097;

/** Classifies a packet from Ganglia 3.0 or 2.5 by its ID. Returns "junk" if the ID is not recognized. */
export function classifyLegacyPacket(id: number): PacketKind {
  return id <= NUMBER_MAX || id === SPOOFED_GMETRIC || id === SPOOFED_HEARTBEAT ? "value" : "junk";
}

/** Decodes the messages of Ganglia 3.0 and 2.5. */
export class LegacyReader {
  readonly #xdr: XdrReader;
  readonly #metrics: readonly (LegacyMetric | undefined)[];

  constructor(xdr: XdrReader, system: LegacySystem) {
    this.#xdr = xdr;
    this.#metrics = listLegacyMetrics(system);
  }

  /**
   * Reads the rest of a packet whose `kind` and `id` have already been set from its first field. Sets `reason` if the
   * packet is invalid.
   */
  read(packet: GangliaPacket): void {
    packet.host = "";
    packet.spoof = packet.id > NUMBER_MAX;
    packet.spoofIp = "";
    packet.spoofName = "";
    packet.text = "";
    packet.value = Number.NaN;
    packet.decimals = 0;
    packet.isText = false;
    if (packet.spoof) this.#readIdentity(packet);
    if (packet.id === GMETRIC || packet.id === SPOOFED_GMETRIC) this.#readGmetric(packet);
    else if (packet.id === SPOOFED_HEARTBEAT) readHeartbeat(packet);
    else this.#readNumbered(packet);
    // Require the exact length; otherwise, almost anything that begins with a small number would be accepted.
    const { left } = this.#xdr;
    if (packet.reason === "" && left > 0) packet.reason = `${left} unexpected trailing bytes`;
  }

  #readIdentity(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    packet.spoofName = xdr.stringWithoutNul(NAME_BYTES_MAX);
    packet.spoofIp = xdr.stringWithoutNul(NAME_BYTES_MAX);
    packet.host = `${packet.spoofIp}:${packet.spoofName}`;
    const isNamed = packet.spoofName !== "" && packet.spoofIp !== "";
    if (xdr.error === "" && !isNamed) packet.reason = "spoofed host is missing an address or a name";
  }

  #readGmetric(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    const type = xdr.stringWithoutNul(NAME_BYTES_MAX);
    const name = xdr.stringWithoutNul(NAME_BYTES_MAX);
    const value = xdr.stringWithoutNul(XDR_STRING_BYTES_MAX);
    const units = xdr.stringWithoutNul(XDR_STRING_BYTES_MAX);
    // gmond 3.0 reports every slope except zero as "both".
    const slope = xdr.u32() === 0 ? "zero" : "both";
    const tmaxS = xdr.u32();
    const dmaxS = xdr.u32();
    if (xdr.error !== "" || packet.reason !== "") return;
    if (!isMetricType(type)) {
      packet.reason = "unknown metric type";
      return;
    }
    setText(packet, { name, type, units, slope, tmaxS, dmaxS, extra: [] }, value);
  }

  #readNumbered(packet: GangliaPacket): void {
    const xdr = this.#xdr;
    const metric = this.#metrics[packet.id];
    if (metric === undefined) {
      packet.reason = `unknown metric ID ${packet.id}`;
      return;
    }
    const { meta, wire, decimals } = metric;
    if (wire === "string") {
      setText(packet, meta, xdr.stringWithoutNul(XDR_STRING_BYTES_MAX));
      return;
    }
    packet.metric = meta.name;
    packet.meta = meta;
    packet.decimals = decimals;
    if (wire === "u_short") packet.value = xdr.u32() & 0xffff;
    else if (wire === "u_int") packet.value = xdr.u32();
    else packet.value = roundAsPrinted(wire === "float" ? xdr.f32() : xdr.f64(), decimals);
  }
}

function roundAsPrinted(raw: number, decimals: number): number {
  return Number.isFinite(raw) ? roundTo(raw, decimals) : Number.NaN;
}

function setText(packet: GangliaPacket, meta: MetricMeta, text: string): void {
  packet.metric = meta.name;
  packet.meta = meta;
  packet.isText = true;
  packet.text = text;
  packet.decimals = DECIMALS_SHORTEST;
}

/** Fills in a heartbeat packet, which shows that the host is alive but does not include its start time. */
function readHeartbeat(packet: GangliaPacket): void {
  packet.metric = "heartbeat";
  packet.value = 0;
}
