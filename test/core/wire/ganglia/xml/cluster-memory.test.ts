import { describe, expect, it } from "vitest";
import { ClusterIndex } from "../../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../../core/model/hosts/metric.js";
import { openDocument } from "../../../../../core/wire/ganglia/xml/characters.js";
import { ClusterMemory, type ElementPlace } from "../../../../../core/wire/ganglia/xml/cluster-memory.js";

const META: MetricMeta = { name: "m", type: "float", units: "", slope: "both", tmaxS: 0, dmaxS: 0, extra: [] };

/** Creates an element; "|" marks the positions of its changing values. */
function element(text: string): { document: ReturnType<typeof openDocument>; place: ElementPlace } {
  const [prefix = "", first = "", middle = "", second = ""] = text.split("|");
  const bytes = Buffer.from(text.replaceAll("|", ""));
  const firstEnd = prefix.length + first.length;
  const secondEnd = firstEnd + middle.length + second.length;
  return {
    document: openDocument(bytes),
    place: {
      start: 0,
      firstStart: prefix.length,
      firstEnd,
      secondStart: firstEnd + middle.length,
      secondEnd,
      end: bytes.length,
    },
  };
}

const metricElement = (units: string, value = "1") =>
  element(`<METRIC NAME="m" VAL="|${value}|" UNITS="${units}" TN="|5|">\n</METRIC>\n`);

function learn(memory: ClusterMemory, units: string, value?: string) {
  const { document, place } = metricElement(units, value);
  return memory.learn(document, place, 0, META);
}

const memoryOf = (bytesMax: number) => new ClusterMemory(new ClusterIndex("c"), "test", bytesMax);

describe("ClusterMemory", () => {
  it("recognizes a template with any value, and distinguishes others", () => {
    const memory = memoryOf(10_000);
    const first = learn(memory, "C");
    expect(learn(memory, "C", "-22.5")).toBe(first);
    expect(learn(memory, "F")).not.toBe(first);
    const { document } = metricElement("C", "7");
    expect(memory.candidates(document.bytes, 0)).toHaveLength(2);
    expect(memory.candidates(Buffer.from('<METRIC NAME="n" '), 0)).toBe(undefined);
  });

  it("learns nothing more if there is no space", () => {
    const memory = memoryOf(100);
    expect(learn(memory, "C")).toBeDefined();
    expect(learn(memory, "F")).toBe(undefined);
    expect(memory.store.used).toBeLessThanOrEqual(100);
  });

  it("does not fill up with text that never returns", () => {
    const memory = memoryOf(64 * 1_024 * 1_024);
    let most = 0;
    for (let document = 1; document <= 500; document++) {
      learn(memory, `${document}`.padEnd(16_000, "u"));
      memory.tidy(document, 0);
      most = Math.max(most, memory.store.used);
    }
    // Twice the size of one document, and the megabyte below which the store is not cleared.
    expect(most).toBeLessThan(1_200_000);
    expect(most).toBeGreaterThan(1_000_000);
  });
});
