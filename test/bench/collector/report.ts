/** Formats the results for one cluster size as a table. */
import type { Usage } from "../../support/rig/usage.js";

export interface Figures {
  readonly name: string;
  readonly cpuPercent: number;
  readonly kernelPercent: number;
  readonly rssBytes: number;
  readonly pssBytes: number;
  /** Bytes read from disk per second. */
  readonly fromDisk: number;
  readonly dirtied: number;
  readonly toDisk: number | undefined;
  readonly requests: number | undefined;
  readonly written: number;
  readonly calls: number;
}

export interface Reading {
  readonly atMs: number;
  /** Resource usage of each process. */
  readonly usages: readonly Usage[];
  readonly disk: { readonly bytes: number; readonly requests: number } | undefined;
}

/** Computes a program's memory use and per-second rates from two readings. */
export function computeFigures(name: string, before: Reading, after: Reading): Figures {
  const seconds = (after.atMs - before.atMs) / 1_000;
  const sumUsage = (reading: Reading, key: keyof Usage) => reading.usages.reduce((sum, usage) => sum + usage[key], 0);
  const computeRate = (key: keyof Usage) => (sumUsage(after, key) - sumUsage(before, key)) / seconds;
  const disk = before.disk === undefined || after.disk === undefined ? undefined : [before.disk, after.disk];
  return {
    name,
    cpuPercent: computeRate("cpuMs") / 10,
    kernelPercent: computeRate("kernelMs") / 10,
    fromDisk: computeRate("uncachedBytes"),
    rssBytes: sumUsage(after, "rssBytes"),
    pssBytes: sumUsage(after, "pssBytes"),
    dirtied: computeRate("dirtiedBytes"),
    toDisk: disk && ((disk[1]?.bytes ?? 0) - (disk[0]?.bytes ?? 0)) / seconds,
    requests: disk && ((disk[1]?.requests ?? 0) - (disk[0]?.requests ?? 0)) / seconds,
    written: computeRate("writtenBytes"),
    calls: computeRate("writeCalls"),
  };
}

const HEADINGS = [
  "",
  "CPU %",
  "in kernel %",
  "RSS MB",
  "PSS MB",
  "read kB/s",
  "dirtied kB/s",
  "to disk kB/s",
  "requests/s",
  "wchar kB/s",
  "syscw/s",
];
const NAME_WIDTH = 34;

/** Prints a table with one row per program. */
export function printTable(rows: readonly Figures[]): void {
  printRow(HEADINGS);
  for (const row of rows) {
    printRow([
      row.name,
      row.cpuPercent.toFixed(3),
      row.kernelPercent.toFixed(3),
      (row.rssBytes / 1e6).toFixed(1),
      (row.pssBytes / 1e6).toFixed(1),
      formatKilobytes(row.fromDisk),
      formatKilobytes(row.dirtied),
      formatKilobytes(row.toDisk),
      row.requests?.toFixed(2) ?? "-",
      formatKilobytes(row.written),
      row.calls.toFixed(1),
    ]);
  }
}

function formatKilobytes(bytes: number | undefined): string {
  return bytes === undefined ? "-" : (bytes / 1_000).toFixed(1);
}

function printRow(cells: readonly string[]): void {
  process.stdout.write(`${cells.map((cell, i) => (i === 0 ? cell.padEnd(NAME_WIDTH) : cell.padStart(14))).join("")}\n`);
}
