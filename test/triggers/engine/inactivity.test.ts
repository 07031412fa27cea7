import { expect, test } from "vitest";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { listEnabledTriggers } from "../../../triggers/config.js";
import { detectsInactivity } from "../../../triggers/engine/inactivity.js";
import { prepareTrigger } from "../../../triggers/engine/trigger.js";
import { HOST_LOSS_TRIGGERS } from "../../../triggers/policy/suppression.js";

test.each([
  "up == 0",
  'up{host=~"gpu.*"} != 1',
  "avg_over_time(up[10m]) < 0.5",
  "up == 1 and host_silence_seconds > 60",
  'absent(load_one{host="cn1"})',
  "load_one < 0.1 and on (cluster, host) node_allocated == 0",
  "cpu_idle > 95 unless gpu_util > 0",
])("%s detects silence or idleness", (condition) => {
  expect(detectsInactivity(parseQuery(condition))).toBe(true);
});

test.each([
  "cpu_idle > 90 and load_one > 20",
  "up == 0 or gpu_ok == 0",
  "up == 1 unless fs_mounted == 1",
  "up == 0 and bmc_temp > 90",
  "cpu_idle < 5",
  "delta(load_one[5m]) < 0",
  'node_state{state="drained"} == 1 and up == 1',
])("%s detects a fault", (condition) => {
  expect(detectsInactivity(parseQuery(condition))).toBe(false);
});

test("a drain can explain no built-in trigger other than those for lost hosts and idleness", () => {
  const triggers = listEnabledTriggers({ triggers: [], "trigger-packs": ["cluster", "machine"], infra: ["head"] });
  const names = triggers.map(prepareTrigger).flatMap(({ name, isAboutInactivity }) => (isAboutInactivity ? name : []));
  expect(names.filter((name) => !HOST_LOSS_TRIGGERS.includes(name))).toEqual(["idle-node", "allocated-but-idle"]);
});
