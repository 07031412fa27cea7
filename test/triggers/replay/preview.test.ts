import { expect, test } from "vitest";
import { formatTriggers } from "../../../cli/commands/set-up/triggers-output.js";
import { systemClock } from "../../../core/base/clock.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { triggersSchema } from "../../../triggers/config.js";
import { type InstantQuery, previewTrigger } from "../../../triggers/replay/preview.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";

const hosts = ["gpu1", "node1", "node2", "node3"];
const createHostLabels = (host: string) => ({ cluster: "khab", host });
const data = createMemoryQueryData([
  ...hosts.map((host) => createFakeSeries("up", createHostLabels(host), [host === "node3" ? 0 : 1])),
  ...["gpu1", "node1", "node2"].map((host, i) => createFakeSeries("cpu_temp", createHostLabels(host), [80 + i])),
]);

const queryNow: InstantQuery = async (query) => {
  const times = { startMs: 0, endMs: 0, stepMs: 1 };
  const { value } = await runQuery({ expression: parseQuery(query), ...times }, { data, clock: systemClock });
  if (value.kind !== "vector") throw new Error("no vector");
  return value.rows.labels.flatMap((labels, row) =>
    value.present[row] === 1 ? [{ labels, value: value.values[row] as number }] : [],
  );
};

test.each<[object, string]>([
  [{ name: "host-down" }, "host-down 4 4 node3"],
  [{ name: "cluster-down" }, "cluster-down 4 4 -"],
  [{ when: "cpu_temp > 80" }, "t 4 3 2 hosts: node[1-2]"],
  [{ when: "cpu_temp > 80", on: { host: "node*", except: "node1" } }, "t 2 1 node2"],
  [{ when: "cpu_temp > $limit", limits: { "gpu*": 70, node1: 90 } }, "t 2 2 gpu1"],
  [{ when: "count by (cluster) (cpu_temp > 90) > 1" }, "t - 1 -"],
  [{ when: "cpu_tmep > 90" }, 't 4 0 - trigger t: no metric named "cpu_tmep"; did you mean cpu_temp?'],
  [{ when: 'cpu_temp > 80 or gpu_temp{gpu="0"} > 80' }, "t 4 3 2 hosts: node[1-2]"],
  [{ when: "cpu_temp > 80 unless fan_ok" }, "t 4 3 2 hosts: node[1-2]"],
  [{ when: "fan > 1 or pump > 1" }, 't 4 0 - trigger t: no metric named "fan" trigger t: no metric named "pump"'],
  [{ when: "(cpu_temp > 80 or fan > 1) and pump" }, 't 4 0 - trigger t: no metric named "pump"'],
  [{ when: 'cpu_temp{hots="node1"} > 90' }, 't 4 0 - trigger t: cpu_temp has no label "hots"'],
  [{ when: 'cpu_temp{host="node01"} > 90' }, 't 4 0 - trigger t: host="node01" matches no host'],
  [{ when: 'absent(cpu_temp{host="node01"})' }, "t 4 1 node01"],
  [{ when: "cpu_temp > 90", on: { host: "login*" } }, "t 0 0 -"],
  [
    { when: "cpu_temp > on (cluster) up" },
    't 4 0 - trigger t: ">" found more than one match on the right: {cluster="khab", host="node1"} and {cluster="khab", host="gpu1"}; ' +
      "use on(...) to choose the labels that must match",
  ],
])("previews %j", async (words, expected) => {
  const [trigger] = triggersSchema.parse([{ name: "t", ...words }]);
  if (trigger === undefined) throw new Error("no trigger");
  const preview = await previewTrigger(trigger, ["up", "host_silence_seconds", "cpu_temp"], queryNow);
  const [, ...lines] = formatTriggers([preview], { json: false, header: true, color: false, width: 200 });
  expect(lines.join(" ").replace(/\s+/g, " ")).toBe(expected);
});
