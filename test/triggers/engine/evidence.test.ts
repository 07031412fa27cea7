import { expect, test, vi } from "vitest";
import { Labels } from "../../../core/promql/labels.js";
import { Harness } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const HOSTS = 300;

test("computes each alert's evidence without scanning all other firing hosts", async () => {
  const h = await Harness.started({
    triggers: [{ name: "hot", when: "x > 50 or y > 50" }],
    table: new TestTable("khab", 512),
  });
  const hosts = Array.from({ length: HOSTS }, (_, i) => `n${i}`);
  await h.frame(0, Object.fromEntries(hosts.flatMap((host, i) => [[host, 90], ...(i % 2 ? [[`${host}:y`, 60]] : [])])));
  const lookups = vi.spyOn(Labels.prototype, "entries");
  try {
    const evidence = h.alerting.alerts().map((alert) => alert.evidence);
    expect(evidence).toHaveLength(HOSTS);
    expect(new Set(evidence)).toEqual(new Set(["x = 90", "x = 90, y = 60"]));
    expect(lookups.mock.calls.length).toBeLessThan(10 * HOSTS);
  } finally {
    lookups.mockRestore();
  }
});

test.each([
  ["file-system-missing", "fs_mounted", "fs_missing", "/home, /scratch (read-only)"],
  ["file-system-hangs", "fs_responding", "fs_silent", "/work"],
  ["gpu-faulty", "gpu_ok", "gpu_faults", "gpu2: Xid 79"],
])("the evidence for %s describes what is wrong", async (name, metric, reason, text) => {
  const h = await Harness.started({ triggers: [{ name }] });
  for (let minute = 0; minute <= 11; minute++) {
    h.table.set("node1", reason, text, h.clock.nowMs());
    await h.frame(minute * 60, { [`node1:${metric}`]: 0 });
  }
  expect(h.alerting.alerts().map(({ state, evidence }) => [state, evidence])).toEqual([
    ["firing", `${metric} = 0: ${text}`],
  ]);
});
