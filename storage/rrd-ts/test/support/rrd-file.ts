/** Helpers for inspecting RRD files. They calculate offsets independently of rrd-ts. */
import { readFileSync, writeFileSync } from "node:fs";

const readUint64 = (bytes: Buffer, offset: number) => Number(bytes.readBigUInt64LE(offset));

/**
 * Sets the current row of all archives to 0 so that files can be compared, since rrdtool begins each archive at a
 * random row.
 */
export function zeroCurrentRows(file: string): void {
  const bytes = readFileSync(file);
  const [dsCount, rraCount] = [readUint64(bytes, 24), readUint64(bytes, 32)];
  const headerBytes = 144 + 232 * dsCount + 128 * rraCount + 80 * dsCount * rraCount;
  bytes.fill(0, headerBytes - 8 * rraCount, headerBytes);
  writeFileSync(file, bytes);
}

/** Returns the name of the field at an offset, for use in failure messages. */
export function getFieldName(bytes: Buffer, offset: number): string {
  const [dsCount, rraCount] = [readUint64(bytes, 24), readUint64(bytes, 32)];
  const parts: [name: string, count: number, size: number][] = [
    ["stat_head", 1, 128],
    ["ds_def", dsCount, 120],
    ["rra_def", rraCount, 120],
    ["live_head", 1, 16],
    ["pdp_prep", dsCount, 112],
    ["cdp_prep", dsCount * rraCount, 80],
    ["rra_ptr", rraCount, 8],
  ];
  let rest = offset;
  for (const [name, count, size] of parts) {
    if (rest < count * size) return `${name}[${Math.floor(rest / size)}]+${rest % size}`;
    rest -= count * size;
  }
  return `value ${Math.floor(rest / 8)} of the rows`;
}

/** Describes the first difference between two RRD files. Returns undefined if they are identical. */
export function findDifference(ours: Buffer, theirs: Buffer): string | undefined {
  if (ours.equals(theirs)) return undefined;
  if (ours.length !== theirs.length) return `${ours.length} bytes, expected ${theirs.length}`;
  const at = ours.findIndex((byte, i) => byte !== theirs[i]);
  const word = at - (at % 8);
  const formatHex = (bytes: Buffer) => bytes.toString("hex", word, word + 8);
  return `${getFieldName(theirs, at)} (offset ${at}): word ${formatHex(ours)}, expected ${formatHex(theirs)}`;
}
