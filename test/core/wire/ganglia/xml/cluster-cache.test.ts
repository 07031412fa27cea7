import { describe, expect, it } from "vitest";
import { ClusterIndex } from "../../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../../core/model/hosts/metric.js";
import { openDocument } from "../../../../../core/wire/ganglia/xml/characters.js";
import { ClusterCache, type ElementSpan } from "../../../../../core/wire/ganglia/xml/cluster-cache.js";

const META: MetricMeta = { name: "m", type: "float", units: "", slope: "both", tmaxS: 0, dmaxS: 0, extra: [] };

/** Creates an element from text in which "|" marks the positions of the variable values. */
function createElement(text: string): { document: ReturnType<typeof openDocument>; place: ElementSpan } {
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

const formatMetricElement = (units: string, value = "1") =>
  createElement(`<METRIC NAME="m" VAL="|${value}|" UNITS="${units}" TN="|5|">\n</METRIC>\n`);

function learn(memory: ClusterCache, units: string, value?: string) {
  const { document, place } = formatMetricElement(units, value);
  return memory.getOrCreateTemplate(document, place, 0, META);
}

const createMemory = (bytesMax: number) => new ClusterCache(new ClusterIndex("c"), "test", bytesMax);

describe("ClusterCache", () => {
  it("matches an element that differs from its template only in its values", () => {
    const memory = createMemory(10_000);
    const first = learn(memory, "C");
    expect(learn(memory, "C", "-22.5")).toBe(first);
    expect(learn(memory, "F")).not.toBe(first);
    const { document } = formatMetricElement("C", "7");
    expect(memory.findCandidates(document.bytes, 0)).toHaveLength(2);
    expect(memory.findCandidates(Buffer.from('<METRIC NAME="n" '), 0)).toBe(undefined);
  });

  it("stops learning templates when it is full", () => {
    const memory = createMemory(100);
    expect(learn(memory, "C")).toBeDefined();
    expect(learn(memory, "F")).toBe(undefined);
    expect(memory.store.used).toBeLessThanOrEqual(100);
  });

  it("does not fill up with strings that never recur", () => {
    const memory = createMemory(64 * 1_024 * 1_024);
    let peakBytes = 0;
    for (let document = 1; document <= 500; document++) {
      learn(memory, `${document}`.padEnd(16_000, "u"));
      memory.prune(document, 0);
      peakBytes = Math.max(peakBytes, memory.store.used);
    }
    // The bound is twice the size of one document, plus the 1 MB threshold below which the store is not cleared.
    expect(peakBytes).toBeLessThan(1_200_000);
    expect(peakBytes).toBeGreaterThan(1_000_000);
  });
});
