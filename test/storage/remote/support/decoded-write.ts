import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { uncompress } from "snappyjs";
import { expect } from "vitest";

export interface DecodedSeries {
  labels: [string, string][];
  samples: [timeMs: number, bits: bigint][];
}

/**
 * Decodes a remote write request without relying on the encoder. Field numbers come from Prometheus's types.proto:
 * TimeSeries (labels = 1, samples = 2), Label (name = 1, value = 2) and Sample (value = 1, timestamp = 2).
 */
export function decode(body: Uint8Array): DecodedSeries[] {
  const list: DecodedSeries[] = [];
  forEachField(uncompress(body), (field, reader) => {
    expect(field).toBe(1);
    const series: DecodedSeries = { labels: [], samples: [] };
    forEachField(reader.bytes(), (part, inner) => {
      if (part === 1) series.labels.push(decodeLabel(inner.bytes()));
      else series.samples.push(decodeSample(inner.bytes()));
    });
    list.push(series);
  });
  return list;
}

function decodeLabel(bytes: Uint8Array): [string, string] {
  const label: [string, string] = ["", ""];
  forEachField(bytes, (field, reader) => {
    label[field - 1] = reader.string();
  });
  return label;
}

function decodeSample(bytes: Uint8Array): [number, bigint] {
  let bits = 0n;
  let timeMs = 0;
  forEachField(bytes, (field, reader, type) => {
    if (field === 1) {
      expect(type).toBe(WireType.Bit64);
      bits = BigInt(reader.fixed64());
    } else timeMs = Number(reader.int64());
  });
  return [timeMs, bits];
}

function forEachField(bytes: Uint8Array, visit: (field: number, reader: BinaryReader, type: WireType) => void): void {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag();
    visit(field, reader, type);
  }
}
