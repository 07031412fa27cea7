/** Reads and writes the recorded responses of a real Prometheus; see test/fixtures/prometheus/README.md. */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import type { SeriesData } from "../../../../core/promql/data.js";
import { toOpenMetrics } from "./generated-data.js";
import type { SeriesMap, TestQuery } from "./responses.js";

const RECORDING_PATH = resolve(import.meta.dirname, "../../../fixtures/prometheus/responses.json.br");

/** The seed of the recorded data and queries, and the number of generated queries. */
export const RECORDED = { seed: 1, queryCount: 1_500 } as const;

export const STALE_HINT = "the recording is stale; test/fixtures/prometheus/README.md explains how to update it";

/**
 * A query with its series, or with the error message if it was rejected. Values are stored as strings because JSON
 * cannot represent NaN.
 */
export interface Exchange {
  readonly query: TestQuery;
  readonly response: string | [labels: string, samples: [timeS: number, value: string][]][];
}

export interface Recording {
  /** The first line of `prometheus --version`. */
  readonly source: string;
  /** Hash of the series that were loaded into Prometheus; see hashData. */
  readonly dataHash: string;
  readonly generated: readonly Exchange[];
  readonly handwritten: readonly Exchange[];
}

/** Reads the fixture. */
export function readRecording(): Recording {
  return JSON.parse(brotliDecompressSync(readFileSync(RECORDING_PATH)).toString("utf8"));
}

/** Replaces the fixture. */
export function writeRecording(recording: Recording): void {
  writeFileSync(RECORDING_PATH, brotliCompressSync(JSON.stringify(recording)));
}

/** Computes the SHA-256 hash of the series in Prometheus's import format. */
export function hashData(series: readonly SeriesData[]): string {
  return createHash("sha256").update(toOpenMetrics(series)).digest("hex");
}

/** Converts a response to its stored form. Series are sorted, because their order varies between runs. */
export function encodeResponse(response: SeriesMap | Error): Exchange["response"] {
  if (response instanceof Error) return response.message;
  return [...response]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([labels, samples]) => [labels, samples.map(([timeS, value]) => [timeS, String(value)])]);
}

/** Converts a response from its stored form. */
export function decodeResponse(response: Exchange["response"]): SeriesMap | Error {
  if (typeof response === "string") return new Error(response);
  return new Map(
    response.map(([labels, samples]) => [labels, samples.map(([timeS, value]) => [timeS, Number(value)])]),
  );
}
