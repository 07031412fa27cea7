/**
 * Pure functions that encode the body of a remote write request: a protobuf WriteRequest, compressed as a Snappy block.
 * Field numbers are from Prometheus's remote.proto and types.proto.
 */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { compress } from "snappyjs";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import { buildLabels, type Naming } from "./names.js";

const FIELD = {
  request: { timeseries: 1 },
  series: { label: 1, sample: 2 },
  label: { name: 1, value: 2 },
  sample: { value: 1, timestampMs: 2 },
} as const;

/**
 * The staleness marker: a special NaN that marks the end of a series. It is kept as a bigint, because converting a
 * signaling NaN to a number would change its bit pattern.
 */
const STALE_MARKER_BITS = 0x7ff0000000000002n;

/**
 * Encodes batches as a compressed WriteRequest, with NaN values as staleness markers.
 * @param batches numeric series with times in whole ms
 */
export function encodeWriteRequest(batches: readonly SeriesBatch[], naming: Naming): Uint8Array<ArrayBuffer> {
  const writer = new BinaryWriter();
  for (const batch of batches) writeSeries(writer, batch, naming);
  return compress(writer.finish());
}

function writeSeries(writer: BinaryWriter, { key, series, target }: SeriesBatch, naming: Naming): void {
  if (series.kind !== "number") throw new Error("BUG: strings cannot be written to a remote store");
  writer.tag(FIELD.request.timeseries, WireType.LengthDelimited).fork();
  for (const [name, value] of buildLabels(key, naming, target)) {
    writer.tag(FIELD.series.label, WireType.LengthDelimited).fork();
    writer.tag(FIELD.label.name, WireType.LengthDelimited).string(name);
    writer.tag(FIELD.label.value, WireType.LengthDelimited).string(value);
    writer.join();
  }
  for (let i = 0; i < series.timesMs.length; i++) {
    const value = series.values[i] as number;
    writer.tag(FIELD.series.sample, WireType.LengthDelimited).fork();
    writer.tag(FIELD.sample.value, WireType.Bit64);
    if (Number.isNaN(value)) writer.fixed64(STALE_MARKER_BITS);
    else writer.double(value);
    writer.tag(FIELD.sample.timestampMs, WireType.Varint).int64(series.timesMs[i] as number);
    writer.join();
  }
  writer.join();
}
