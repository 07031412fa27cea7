/**
 * Offsets within an RRD file; see FORMAT.md for a diagram. The live part is read and written as a unit, so offsets
 * within it are relative to its start.
 */
import type { RoundRobinArchive } from "./definition.js";

export const STAT_HEAD_BYTES = 128;
export const DS_DEF_BYTES = 120;
export const RRA_DEF_BYTES = 120;
const PDP_PREP_BYTES = 112;
const CDP_PREP_BYTES = 80;
const WORD_BYTES = 8;

/** Size of the last reading field: 29 bytes plus a terminating NUL. */
export const LAST_DS_BYTES = 30;

export interface Layout {
  readonly dsCount: number;
  readonly rraCount: number;
  /** Whether the last update time includes microseconds. False for version 0001 files. */
  readonly hasMicroseconds: boolean;
  /** Offset of the live part in the file. It extends from the time of the last update to the last row pointer. */
  readonly liveOffset: number;
  readonly liveBytes: number;
  /** File offset of each archive's first row. */
  readonly dataOffsets: readonly number[];
  readonly fileBytes: number;
}

/** Computes the size of the header in bytes, including the live part but not the rows. */
export function computeHeaderBytes(dsCount: number, rraCount: number, hasMicroseconds: boolean): number {
  return computeLiveOffset(dsCount, rraCount) + computeLiveBytes(dsCount, rraCount, hasMicroseconds);
}

/** Computes the offset of the live part, which follows the definitions of the data sources and archives. */
export function computeLiveOffset(dsCount: number, rraCount: number): number {
  return STAT_HEAD_BYTES + DS_DEF_BYTES * dsCount + RRA_DEF_BYTES * rraCount;
}

function computeLiveBytes(dsCount: number, rraCount: number, hasMicroseconds: boolean): number {
  const headBytes = hasMicroseconds ? 2 * WORD_BYTES : WORD_BYTES;
  return headBytes + PDP_PREP_BYTES * dsCount + (CDP_PREP_BYTES * dsCount + WORD_BYTES) * rraCount;
}

/** Computes the offsets of all parts of a file, and its total size. */
export function computeLayout(dsCount: number, archives: readonly RoundRobinArchive[], hasMicroseconds = true): Layout {
  const rraCount = archives.length;
  let offset = computeHeaderBytes(dsCount, rraCount, hasMicroseconds);
  const dataOffsets = archives.map(({ rowCount }) => {
    const begin = offset;
    offset += WORD_BYTES * dsCount * rowCount;
    return begin;
  });
  return {
    dsCount,
    rraCount,
    hasMicroseconds,
    liveOffset: computeLiveOffset(dsCount, rraCount),
    liveBytes: computeLiveBytes(dsCount, rraCount, hasMicroseconds),
    dataOffsets,
    fileBytes: offset,
  };
}

/**
 * Returns the offset of a data source's state in the live part. The last reading is at +0, the unknown seconds at +32
 * and the value at +40.
 */
export function getPdpOffset(layout: Layout, ds: number): number {
  return (layout.hasMicroseconds ? 2 * WORD_BYTES : WORD_BYTES) + PDP_PREP_BYTES * ds;
}

/** Returns the offset in the live part of one of the ten state words that an archive keeps per data source. */
export function getCdpOffset(layout: Layout, rra: number, ds: number, slot: number): number {
  return getPdpOffset(layout, layout.dsCount) + CDP_PREP_BYTES * (rra * layout.dsCount + ds) + WORD_BYTES * slot;
}

/**
 * Returns the offset in the live part of an archive's row pointer, which is the index of its most recently written row.
 */
export function getRowPointerOffset(layout: Layout, rra: number): number {
  return getCdpOffset(layout, layout.rraCount, 0, 0) + WORD_BYTES * rra;
}

/** Returns the offset of an archive's row in the file. */
export function getRowOffset(layout: Layout, rra: number, row: number): number {
  return (layout.dataOffsets[rra] as number) + WORD_BYTES * layout.dsCount * row;
}
