/** Tests that values measured by another machine, such as a BMC, are stored but do not mark the host as up. */
import { expect, test } from "vitest";
import type { Collector } from "../../collector/collector.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame } from "./support.js";

const clock = new VirtualClock();

function deliver(collector: Collector, host: string, metric: string, value: number, isExternal: boolean): void {
  const timeMs = clock.nowMs();
  const frame = makeFrame(getIndex(collector), { timeMs, cells: [[host, metric, value, timeMs]] });
  frame.fromOutside = isExternal;
  collector.accept(frame);
}

function readHost(collector: Collector, host: string) {
  const view = collector.view("c");
  const row = view?.index.findRow(host) ?? -1;
  const column = view?.column(view.index.findColumn("watts", "number"));
  return { reportedMs: view?.reportedMs[row], watts: column?.kind === "number" ? column.values[row] : undefined };
}

test.each<[string, (files: MemoryLogFiles) => void]>([
  ["every frame was logged", () => {}],
  [
    "frames were logged late because of a disk failure",
    (files) => {
      files.freeBytes = 0;
    },
  ],
])("a dead host whose BMC still responds stays down, even after a restart: %s", async (_what, fail) => {
  const files = new MemoryLogFiles();
  const collector = makeCollector({ clock, files });
  await collector.start();
  const diedMs = clock.nowMs();
  deliver(collector, "n1", "load", 1, false);
  await clock.advance(15_000);
  fail(files);
  for (let watts = 1; watts <= 20; watts++) {
    deliver(collector, "n1", "watts", watts, true);
    await clock.advance(15_000);
    if (watts === 10) files.freeBytes = Number.POSITIVE_INFINITY;
  }
  const expected = { reportedMs: diedMs, watts: 20 };
  expect(readHost(collector, "n1")).toEqual(expected);
  const next = makeCollector({ clock, files: files.afterKill() });
  await next.start();
  expect(readHost(next, "n1")).toEqual(expected);
  await next.stop();
  await collector.stop();
});

test("external values do not create a host that was never seen", async () => {
  const collector = makeCollector({ clock });
  await collector.start();
  deliver(collector, "n2", "watts", 1, true);
  expect(readHost(collector, "n2")).toEqual({ reportedMs: 0, watts: Number.NaN });
  await collector.stop();
});
