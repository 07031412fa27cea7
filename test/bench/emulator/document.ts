import type { EmulatedCluster } from "./cluster.js";
import type { Template } from "./template.js";

const EPOCH_DIGITS = 10;
const ZERO = 0x30;
const POINT = 0x2e;

/**
 * Generates the gmond XML document of an emulated cluster for each round. Constant parts are copied as bytes and only
 * changed values are calculated, so a document for 1,000 hosts (12 MB) takes about 10 ms.
 */
export class DocumentWriter {
  readonly #cluster: EmulatedCluster;
  readonly #opening: Buffer;
  /**
   * For each metric, the text between the previous metric's TN and this metric's value. The last entry closes the HOST
   * element.
   */
  readonly #beforeValue: readonly Buffer[];
  readonly #beforeTn: readonly Buffer[];
  /** The value of each string metric, indexed by metric. */
  readonly #texts: readonly Buffer[];
  /** Number of changes so far, indexed by host and metric. */
  readonly #changes: Int32Array;
  readonly #units: Int32Array;
  /** The output buffers. Two are needed because the previous document may still be in transit to a reader. */
  readonly #buffers: [Buffer, Buffer];
  #activeBuffer: 0 | 1 = 0;
  #written: Buffer = Buffer.alloc(0);
  /** Positions of all ten-digit timestamps, and how many seconds before LOCALTIME each one is. */
  readonly #timestampPositions: Int32Array;
  readonly #timestampOffsetsS: Int32Array;

  constructor(template: Template, cluster: EmulatedCluster) {
    this.#cluster = cluster;
    const { metrics, options } = cluster;
    this.#opening = encodeLatin1(
      `${template.prologue}<GANGLIA_XML VERSION="3.7.2" SOURCE="gmond">\n<CLUSTER NAME="${options.name}" LOCALTIME="`,
    );
    const open = (metric: number) =>
      metric < metrics.length ? `<METRIC NAME="${metrics[metric]?.name}" VAL="` : "</HOST>\n";
    this.#beforeValue = Array.from({ length: metrics.length + 1 }, (_, metric) =>
      encodeLatin1(`${metrics[metric - 1]?.afterTn ?? ""}${open(metric)}`),
    );
    this.#beforeTn = metrics.map(({ betweenValueAndTn }) => encodeLatin1(betweenValueAndTn));
    this.#texts = metrics.map(({ value }) => encodeLatin1(value));
    this.#changes = new Int32Array(options.hosts * metrics.length).fill(-1);
    this.#units = new Int32Array(options.hosts * metrics.length);
    this.#timestampPositions = new Int32Array(options.hosts + 1);
    this.#timestampOffsetsS = new Int32Array(options.hosts + 1);
    const hostBytes = metrics.reduce(
      (sum, { afterTn: behindTn, betweenValueAndTn }) => sum + behindTn.length + betweenValueAndTn.length + 120,
      1_000,
    );
    const capacity = this.#opening.length + 1_000 + options.hosts * hostBytes;
    this.#buffers = [Buffer.alloc(capacity), Buffer.alloc(capacity)];
  }

  /**
   * Writes the document of a round, without its timestamps.
   * @returns how many values differ from the previously written round
   */
  prepare(round: number): number {
    const cluster = this.#cluster;
    const { metrics, options } = cluster;
    this.#activeBuffer = this.#activeBuffer === 0 ? 1 : 0;
    const out = this.#buffers[this.#activeBuffer];
    let changed = 0;
    let at = writeBytes(out, this.#opening, 0);
    at = this.#reserveTimestamp(at, 0, 0);
    at += writeString(out, '" OWNER="unspecified" LATLONG="unspecified" URL="unspecified">\n', at);
    for (let host = 0; host < options.hosts; host++) {
      const tnS = cluster.hostTnAt(host, round);
      at += writeString(
        out,
        `<HOST NAME="${cluster.getHostName(host)}" IP="${cluster.getHostIp(host)}" TAGS="" REPORTED="`,
        at,
      );
      at = this.#reserveTimestamp(at, host + 1, tnS);
      at += writeString(
        out,
        `" TN="${tnS}" TMAX="20" DMAX="0" LOCATION="unspecified" GMOND_STARTED="1795288945">\n`,
        at,
      );
      for (let metric = 0; metric < metrics.length; metric++) {
        at = writeBytes(out, this.#beforeValue[metric] as Buffer, at);
        if (cluster.isText(metric)) {
          at = writeBytes(out, this.#texts[metric] as Buffer, at);
        } else {
          const cell = host * metrics.length + metric;
          const changes = cluster.changesAt(host, metric, round);
          if (this.#changes[cell] !== changes) {
            this.#changes[cell] = changes;
            this.#units[cell] = cluster.unitsAt(host, metric, changes);
            changed++;
          }
          at = writeFixed(out, this.#units[cell] as number, metrics[metric]?.decimals ?? 0, at);
        }
        at = writeBytes(out, this.#beforeTn[metric] as Buffer, at);
        at = writeFixed(out, cluster.tnAt(host, metric, round), 0, at);
      }
      at = writeBytes(out, this.#beforeValue[metrics.length] as Buffer, at);
    }
    at += writeString(out, "</CLUSTER>\n</GANGLIA_XML>\n", at);
    this.#written = out.subarray(0, at);
    return changed;
  }

  /**
   * Returns the most recently prepared document with current timestamps. The buffer remains valid until two more
   * documents have been prepared.
   */
  document(localtimeS: number): Buffer {
    for (let i = 0; i < this.#timestampPositions.length; i++) {
      let rest = localtimeS - (this.#timestampOffsetsS[i] as number);
      const start = this.#timestampPositions[i] as number;
      for (let digit = start + EPOCH_DIGITS - 1; digit >= start; digit--) {
        this.#written[digit] = ZERO + (rest % 10);
        rest = Math.floor(rest / 10);
      }
    }
    return this.#written;
  }

  /**
   * Reserves space for a timestamp.
   * @returns the position after the reserved space
   */
  #reserveTimestamp(at: number, index: number, beforeS: number): number {
    this.#timestampPositions[index] = at;
    this.#timestampOffsetsS[index] = beforeS;
    return at + EPOCH_DIGITS;
  }
}

function encodeLatin1(text: string): Buffer {
  return Buffer.from(text, "latin1");
}

function writeString(out: Buffer, text: string, at: number): number {
  return out.write(text, at, "latin1");
}

function writeBytes(out: Buffer, chunk: Buffer, at: number): number {
  out.set(chunk, at);
  return at + chunk.length;
}

/**
 * Writes units / 10^decimals with the given number of decimal places.
 * @returns the position after the number
 */
function writeFixed(out: Buffer, units: number, decimals: number, at: number): number {
  let digits = 1;
  for (let limit = 10; units >= limit && digits < EPOCH_DIGITS; limit *= 10) digits++;
  const digitsMin = decimals + 1;
  if (digits < digitsMin) digits = digitsMin;
  const length = digits + (decimals > 0 ? 1 : 0);
  let rest = units;
  for (let i = length - 1; i >= 0; i--) {
    if (decimals > 0 && i === length - 1 - decimals) {
      out[at + i] = POINT;
      continue;
    }
    const tenth = Math.floor(rest / 10);
    out[at + i] = ZERO + rest - tenth * 10;
    rest = tenth;
  }
  return at + length;
}
