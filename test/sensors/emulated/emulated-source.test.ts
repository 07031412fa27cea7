/** Checks the emulated source against the contract of sources, and what it reports about hosts that come and go. */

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

function made(sink: FrameSink, clock: VirtualClock): EmulatedSource {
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
  return { source: made(sink, clock), clock, feed: () => clock.advance(7_500) };
});

test("a dead host is listed with the time at which it was last seen; one that comes back sends everything", async () => {
  const sink = new RecordingSink();
  // The fourth rack gets its power back after 45 minutes.
  const outageMs = AS_OF_MS - 11.4 * 60 * MINUTE_MS;
  const clock = new VirtualClock(outageMs - MINUTE_MS);
  const source = made(sink, clock);
  await source.start();
  await clock.advance(10 * MINUTE_MS);
  const host = () => sink.recorded("khab").hosts["cn007"];
  expect(host()).toMatchObject({ reportedMs: outageMs, facts: { ip: "10.1.4.1", location: "4,1,0" } });
  sink.clearCells();
  await clock.advance(30 * MINUTE_MS);
  expect(host()?.cells).toEqual({});
  await clock.advance(15 * MINUTE_MS);
  expect(Object.keys(host()?.cells ?? {})).toHaveLength(METRICS.length);
  expect(host()?.cells["boottime"]?.value).toBe(Math.floor((outageMs + 45 * MINUTE_MS) / 1_000));
  await source.stop();
});
