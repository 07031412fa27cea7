import { expect, test } from "vitest";
import { Spill } from "../../../../collector/samples/spill/spill.js";
import { silentLogger } from "../../../../core/base/log.js";
import type { Archive, SeriesBatch } from "../../../../core/model/history/archive.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const BATCH: SeriesBatch = {
  key: { cluster: "c", host: "h", metric: "load_one" },
  type: "float",
  units: "",
  series: { kind: "number", timesMs: Float64Array.of(1_000), values: Float64Array.of(1) },
};

test("keeps reporting an archive failure until an append succeeds, even after the rejected samples are evicted", async () => {
  const clock = new VirtualClock();
  let isFull = true;
  let waiting = [BATCH];
  const archive = {
    traits: { name: "sqlite", visibilityDelayMs: 0 },
    append: async () => {
      if (isFull) throw new Error("no space is left");
    },
  } as unknown as Archive;
  const spill = new Spill({
    archive,
    window: {
      needsSpill: false,
      batches: function* () {
        yield waiting;
      },
    },
    everyMs: 600_000,
    samplesPerPart: 100,
    clock,
    logger: silentLogger,
    endSegment: () => {},
    takeSummaries: () => [],
    onSummariesTaken: () => {},
    onArchived: () => {},
  });
  const advanceMinutes = async (count: number) => {
    for (let i = 0; i < count; i++) {
      spill.tick(1);
      await clock.advance(60_000);
    }
  };
  await advanceMinutes(11);
  expect(spill.failure?.message).toBe("archive sqlite: no space is left");
  waiting = [];
  await advanceMinutes(3);
  expect(spill.failure?.message).toBe("archive sqlite: no space is left");
  isFull = false;
  waiting = [BATCH];
  await advanceMinutes(2);
  expect([spill.failure, spill.samples]).toEqual([undefined, 1]);
});
