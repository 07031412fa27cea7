/** Checks the emulated source against the source contract, and tests how it reports hosts that disappear and return. */

import { expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import type { FrameSink } from "../../../core/model/hosts/frame.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { emulatedSchema } from "../../../sensors/emulated/config.js";
import { EmulatedSource } from "../../../sensors/emulated/emulated-source.js";
import { METRICS } from "../../../sensors/emulated/metrics.js";
import { describeSource } from "../../contract/source-contract.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const AS_OF_MS = Date.parse("2026-12-17T15:35:00Z");

function createEmulatedSource(sink: FrameSink, clock: VirtualClock): EmulatedSource {
  const written = {
    name: "made",
    type: "emulated",
    cluster: "khab",
    hosts: 10,
    "as-of": new Date(AS_OF_MS).toISOString(),
  };
  return new EmulatedSource(emulatedSchema.parse(written), { sink, clock, logger: silentLogger });
}

describeSource("emulated", async (sink) => {
  const clock = new VirtualClock();
  return { source: createEmulatedSource(sink, clock), clock, feed: () => clock.advance(7_500) };
});

test("lists a dead host with its last-seen time and resends all its data when it comes back", async () => {
  const sink = new RecordingSink();
  // The fourth rack gets its power back after 45 minutes.
  const outageMs = AS_OF_MS - 11.4 * 60 * MINUTE_MS;
  const clock = new VirtualClock(outageMs - MINUTE_MS);
  const source = createEmulatedSource(sink, clock);
  await source.start();
  await clock.advance(10 * MINUTE_MS);
  const getRecordedHost = () => sink.recorded("khab").hosts["cn007"];
  expect(getRecordedHost()).toMatchObject({ reportedMs: outageMs, facts: { ip: "10.1.4.1", location: "4,1,0" } });
  sink.clearCells();
  await clock.advance(30 * MINUTE_MS);
  expect(getRecordedHost()?.cells).toEqual({});
  await clock.advance(15 * MINUTE_MS);
  expect(Object.keys(getRecordedHost()?.cells ?? {})).toHaveLength(METRICS.length);
  expect(getRecordedHost()?.cells["boottime"]?.value).toBe(Math.floor((outageMs + 45 * MINUTE_MS) / 1_000));
  await source.stop();
});
