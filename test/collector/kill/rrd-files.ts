import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { withRrdFile } from "rrd-ts";
import { expect } from "vitest";
import { readSeries } from "../../../storage/gmetad/archive/read-series.js";
import { CLUSTER, computeNumber, getFrameNumber, RRD_ROWS, SERIES } from "./samples.js";

/**
 * Checks that no RRD file is corrupt or has gaps or wrong values after a kill.
 * @param frames the last accepted frame number plus one
 * @returns the number of samples compared
 */
export function checkRrdFiles(root: string, frames: number): number {
  if (!existsSync(join(root, CLUSTER))) return 0;
  const others = readdirSync(root).filter((name) => name !== CLUSTER && !name.startsWith("."));
  expect(others, "files beside the cluster's").toEqual([]);
  let compared = 0;
  for (const [series, { key, isText }] of SERIES.entries()) {
    const path = join(root, key.cluster, key.host, `${key.metric}.rrd`);
    if (isText) expect(existsSync(path), path).toBe(false);
    else if (existsSync(path)) compared += checkFile(path, series, frames);
  }
  return compared;
}

function checkFile(path: string, series: number, frames: number): number {
  const storedSeries = withRrdFile(path, "r", path, (file) => readSeries(file, 0, Number.MAX_SAFE_INTEGER));
  // The process was killed after creating the file, before the first row was complete.
  if (storedSeries === undefined) return 0;
  if (storedSeries.kind === "text") throw new Error("BUG: an RRD file holds text");
  const { timesMs, values } = storedSeries;
  // The process was killed after creating the file but before the first update, so the last reading is unknown.
  if (values.length === 1 && Number.isNaN(values[0])) return 0;
  const first = getFrameNumber(timesMs[0] as number);
  // If the process was killed after writing the rows but before writing the state, the oldest rows already belong to a
  // later lap of the ring buffer, which the next spill will record. After many kills without a completed spill, one
  // update covers several laps.
  const isAhead = (row: number) => {
    for (let frame = first + row + RRD_ROWS; frame < frames; frame += RRD_ROWS) {
      if (isExpectedValue(values[row] as number, series, frame)) return true;
    }
    return false;
  };
  let aheadRowCount = 0;
  while (aheadRowCount < values.length && isAhead(aheadRowCount)) aheadRowCount++;
  // The process was killed between writing the first rows of a new file and their state, so there are no other rows
  // yet.
  if (first < 1 && aheadRowCount === values.length) return 0;
  // On the first pass through the ring buffer, the rows between the newer-lap rows and the very first frame are still
  // empty.
  const start =
    first < 1 && aheadRowCount > 0 ? getFrameNumber(timesMs[aheadRowCount] as number) - aheadRowCount : first;
  expect(start + aheadRowCount, path).toBeGreaterThan(0);
  for (let i = aheadRowCount; i < values.length; i++) {
    const [frame, value] = [getFrameNumber(timesMs[i] as number), values[i] as number];
    if (frame !== start + i || !isExpectedValue(value, series, frame)) {
      expect([frame, value], path).toEqual([start + i, computeNumber(series, frame)]);
    }
  }
  return values.length - aheadRowCount;
}

/**
 * Checks a value against the expected sample. A small tolerance is allowed because an RRD row is a time-weighted
 * average.
 */
function isExpectedValue(value: number, series: number, frame: number): boolean {
  const expected = computeNumber(series, frame);
  return Math.abs(value - expected) <= 1e-9 * Math.max(1, Math.abs(expected));
}
