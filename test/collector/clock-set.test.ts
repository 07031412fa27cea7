/** A host that dies after the machine's clock was set counts as down as soon as usual. */
import { expect, it } from "vitest";
import { OwnSeries } from "../../collector/ingest/own-series.js";
import { steadyClock } from "../../core/base/clock.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { ownHostName } from "../../core/promql/host-labels.js";
import { Labels } from "../../core/promql/labels.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame } from "./support.js";

const POLL_MS = 15_000;

/** @returns how many polls it takes until a host is down that died after the clock was set */
async function pollsUntilDown(setByMs: number): Promise<number> {
  const machine = new VirtualClock();
  const clock = steadyClock(machine);
  const collector = makeCollector({ clock });
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
  const own = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    answerOf: (view) => collector.answerOf(view),
    others: () => [],
    end: (names) => collector.endOwn(names),
    clock,
  });
  collector.onFrame(() => own.updateIfDue());
  await own.start();
  const poll = async (...hosts: readonly string[]) => {
    await machine.advance(POLL_MS);
    const timeMs = clock.nowMs();
    const seen = hosts.map((host) => [host, timeMs] as const);
    collector.accept(makeFrame(directoryOf(collector), { timeMs, source: "a", seen }));
    collector.endDocument("a");
  };
  const isDown = (host: string) => {
    const view = collector.allViews().find(({ index }) => index.name === SELF_CLUSTER);
    const column = view?.column(view.index.findColumn("up", "number"));
    const row = view?.index.findRow(ownHostName(Labels.of({ cluster: "c", host }))) ?? NONE;
    return column?.kind === "number" && column.values[row] === 0;
  };
  for (let i = 0; i < 4; i++) await poll("n1", "n2");
  machine.jumpWall(setByMs);
  for (let polls = 1; polls < 100; polls++) {
    await poll("n1");
    if (isDown("n1")) throw new Error(`n1 reports, and is down after ${polls} polls`);
    if (isDown("n2")) return polls;
  }
  return Number.POSITIVE_INFINITY;
}

it.each([-20_000, -45_000, -61_000, -200_000, -3_600_000, -86_400_000])("set by %i ms", async (byMs) => {
  expect((await pollsUntilDown(byMs)) - (await pollsUntilDown(0))).toBeLessThanOrEqual(1);
});
