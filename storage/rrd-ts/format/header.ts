/**
 * Pure functions that encode and decode the part of an RRD file that updates never change: version, data sources and
 * archives.
 */
import { RrdError } from "../rrd-error.js";
import {
  type DataSource,
  type DsType,
  isCf,
  isDsType,
  type RoundRobinArchive,
  type RrdDefinition,
} from "./definition.js";
import {
  computeHeaderBytes,
  computeLayout,
  computeLiveOffset,
  DS_DEF_BYTES,
  type Layout,
  RRA_DEF_BYTES,
  STAT_HEAD_BYTES,
} from "./layout.js";
import { getCount, getDouble, getText, putCount, putDouble, putText } from "./words.js";

/** Magic double used to detect files with a different byte order or alignment. */
const FLOAT_COOKIE = 8.642135e130;
const FLOAT_COOKIE_OFFSET = 16;
const VERSION_OFFSET = 4;
const DS_PAR_OFFSET = 40;
const RRA_PAR_OFFSET = 40;
const PAR_BYTES = 80;

/** Maximum header size; larger headers are rejected. For comparison, 1,000 data sources with 50 archives take 4 MB. */
const HEADER_BYTES_MAX = 64 * 1024 * 1024;

export interface RrdHeader {
  readonly version: string;
  readonly definition: RrdDefinition;
  readonly layout: Layout;
  /** The raw bytes that precede the live part. */
  readonly bytes: Uint8Array;
}

/** Number of leading bytes needed to determine the length of a header. */
export const HEADER_START_BYTES = STAT_HEAD_BYTES;

/**
 * Validates the start of a file and returns the length of its header up to the live part.
 * @param start the first HEADER_START_BYTES of the file, or the whole file if it is shorter
 * @throws RrdError if this is not a supported RRD file
 */
export function parseHeaderSize(start: Uint8Array, file: string, fileBytes: number): number {
  if (start.length < STAT_HEAD_BYTES) throw new RrdError(`'${file}' is too small (should be more than 128 bytes)`);
  const view = toDataView(start);
  if (getText(start, 0, 4) !== "RRD") throw new RrdError(`'${file}' is not an RRD file`);
  // 32-bit ARM uses the same cookie, but stores two 4-byte counts where our format has its first 8-byte count.
  const hasShortCounts = view.getUint32(24, true) > 0 && view.getUint32(28, true) > 0;
  if (getDouble(view, FLOAT_COOKIE_OFFSET) !== FLOAT_COOKIE || hasShortCounts) {
    throw new RrdError(
      `This RRD was created on another architecture: run "rrdtool dump" on '${file}' there and "rrdtool restore" here`,
    );
  }
  const version = getText(start, VERSION_OFFSET, 5);
  if (!/^000[1-5]$/.test(version)) throw new RrdError(`can't handle RRD file version ${version}`);
  const dsCount = getCount(view, 24);
  const rraCount = getCount(view, 32);
  const headerBytes = computeHeaderBytes(dsCount, rraCount, hasMicroseconds(version));
  if (!(headerBytes <= fileBytes)) {
    throw new RrdError(`'${file}' is too small (should be ${headerBytes} bytes)`);
  }
  if (headerBytes > HEADER_BYTES_MAX) {
    throw new RrdError(`'${file}' has a header of ${headerBytes} bytes, expected at most ${HEADER_BYTES_MAX}`);
  }
  return computeLiveOffset(dsCount, rraCount);
}

/**
 * Decodes the version, definition and layout from a header.
 * @param bytes the file up to liveOffset (see parseHeaderSize); retained, not copied
 * @throws RrdError if the definition is invalid
 */
export function decodeHeader(bytes: Uint8Array, file: string): RrdHeader {
  const view = toDataView(bytes);
  const version = getText(bytes, VERSION_OFFSET, 5);
  const dsCount = getCount(view, 24);
  const rraCount = getCount(view, 32);
  const createDamageError = (problem: string) => new RrdError(`'${file}' is damaged: ${problem}`);
  const stepS = getCount(view, 40);
  if (!isValidSize(stepS)) throw createDamageError(`its step is ${stepS} s`);
  if (dsCount === 0 || rraCount === 0)
    throw createDamageError(`it has ${dsCount} data sources and ${rraCount} archives`);
  const dataSources = Array.from({ length: dsCount }, (_, i): DataSource => {
    const offset = STAT_HEAD_BYTES + DS_DEF_BYTES * i;
    const type = getText(bytes, offset + 20, 20);
    if (!isDsType(type)) throw createDamageError(`data source ${i} has unknown type '${type}'`);
    return decodeDataSource(bytes, offset, type);
  });
  const archives = Array.from({ length: rraCount }, (_, i): RoundRobinArchive => {
    const offset = STAT_HEAD_BYTES + DS_DEF_BYTES * dsCount + RRA_DEF_BYTES * i;
    const cf = getText(bytes, offset, 20);
    if (!isCf(cf)) throw createDamageError(`archive ${i} has unknown consolidation function '${cf}'`);
    const rowCount = getCount(view, offset + 24);
    const pdpCount = getCount(view, offset + 32);
    if (!isValidSize(rowCount) || !isValidSize(pdpCount)) {
      throw createDamageError(`archive ${i} has ${rowCount} rows of ${pdpCount} steps`);
    }
    return { cf, rowCount, pdpCount, xff: getDouble(view, offset + RRA_PAR_OFFSET) };
  });
  return {
    version,
    definition: { stepS, dataSources, archives },
    layout: computeLayout(dsCount, archives, hasMicroseconds(version)),
    bytes,
  };
}

function decodeDataSource(bytes: Uint8Array, offset: number, type: DsType): DataSource {
  const view = toDataView(bytes);
  const name = getText(bytes, offset, 20);
  // The parameters of a computed data source hold its formula instead; see rpn.ts.
  if (type === "COMPUTE") return { name, type, heartbeatS: 0, min: Number.NaN, max: Number.NaN };
  return {
    name,
    type,
    heartbeatS: getCount(view, offset + DS_PAR_OFFSET),
    min: getDouble(view, offset + DS_PAR_OFFSET + 8),
    max: getDouble(view, offset + DS_PAR_OFFSET + 16),
  };
}

/** Returns the formula of a computed data source: 20 nodes of 4 bytes each. */
export function getFormulaBytes(header: RrdHeader, ds: number): Uint8Array {
  const offset = STAT_HEAD_BYTES + DS_DEF_BYTES * ds + DS_PAR_OFFSET;
  return header.bytes.subarray(offset, offset + PAR_BYTES);
}

/**
 * Returns the ten parameters of an archive. The consolidation function determines which are doubles and which are
 * counts.
 */
export function getArchiveParameters(header: RrdHeader, rra: number): DataView {
  const offset = STAT_HEAD_BYTES + DS_DEF_BYTES * header.layout.dsCount + RRA_DEF_BYTES * rra + RRA_PAR_OFFSET;
  return new DataView(header.bytes.buffer, header.bytes.byteOffset + offset, PAR_BYTES);
}

/** Encodes a definition as the bytes of a new file, up to the live part. */
export function encodeHeader({ stepS, dataSources, archives }: RrdDefinition): Uint8Array {
  const bytes = new Uint8Array(computeLiveOffset(dataSources.length, archives.length));
  const view = toDataView(bytes);
  putText(bytes, 0, 4, "RRD");
  const needsVersion5 = dataSources.some(({ type }) => type === "DCOUNTER" || type === "DDERIVE");
  putText(bytes, VERSION_OFFSET, 5, needsVersion5 ? "0005" : "0003");
  putDouble(view, FLOAT_COOKIE_OFFSET, FLOAT_COOKIE);
  putCount(view, 24, dataSources.length);
  putCount(view, 32, archives.length);
  putCount(view, 40, stepS);
  let offset = STAT_HEAD_BYTES;
  for (const { name, type, heartbeatS, min, max } of dataSources) {
    putText(bytes, offset, 20, name);
    putText(bytes, offset + 20, 20, type);
    putCount(view, offset + DS_PAR_OFFSET, heartbeatS);
    putDouble(view, offset + DS_PAR_OFFSET + 8, min);
    putDouble(view, offset + DS_PAR_OFFSET + 16, max);
    offset += DS_DEF_BYTES;
  }
  for (const { cf, rowCount, pdpCount, xff } of archives) {
    putText(bytes, offset, 20, cf);
    putCount(view, offset + 24, rowCount);
    putCount(view, offset + 32, pdpCount);
    putDouble(view, offset + RRA_PAR_OFFSET, xff);
    offset += RRA_DEF_BYTES;
  }
  return bytes;
}

function hasMicroseconds(version: string): boolean {
  return version >= "0003";
}

/** Whether a size is within the limit that keeps file offset calculations exact. */
function isValidSize(count: number): boolean {
  return count >= 1 && count <= 2 ** 32;
}

function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
