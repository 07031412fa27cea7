/** Warnings of `grate check` about triggers that are valid but probably wrong. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { takenRecords, triggerWarnings } from "../../../app/config/trigger-warnings.js";

function warningsOf(text: string): string[] {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const loaded = loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
  return triggerWarnings(loaded).map(({ line, column, message }) => `${line}:${column}: ${message}`);
}

const trigger = (when: string, more = "") => `triggers:\n  - name: t\n    when: ${when}\n${more}`;

const GANGLIA = 'sources: [{ name: g, type: ganglia-xml, address: "n1:8649" }]\n';
const EXPORTERS = 'sources: [{ name: node, type: openmetrics, cluster: c, targets: "n1:9100" }]\n';

test.each<[string, string[]]>([
  [trigger("bytes_in > 1e8"), []],
  [trigger("rate(ib_bytes[5m]) > 1e8"), []],
  [
    trigger("up == 1 and rate(bytes_in[5m]) > 1e8"),
    ["3:23: bytes_in is per second already, so rate() of it is wrong; use bytes_in itself, or avg_over_time()"],
  ],
  [
    trigger("x > 1", "    recover: sum by (host) (increase(load_one[5m])) < 1"),
    ["4:29: load_one goes up and down, so increase() of it is wrong; use delta() or deriv()"],
  ],
  [
    "groups: [{ name: g, rules: [{ record: a, expr: 'irate(pkts_in[5m])' }] }]",
    ["1:49: pkts_in is per second already, so irate() of it is wrong; use pkts_in itself, or avg_over_time()"],
  ],
  [
    trigger("up == 1 and cpu_temp > 90", '    description: "{{ host }} has {{ value }} degrees"'),
    ['4:18: the value shown is always 1, that of the first comparison in "when"; put the one to be shown first'],
  ],
  [trigger("cpu_temp > 90 and up == 1", '    description: "{{ value }} degrees"'), []],
  [trigger("up == 1 and cpu_temp > 90", '    description: "{{ host }} is hot"'), []],
  [trigger("x > 1", `    description: '{{ query "up" | first | value }}'`), []],
  [
    trigger("x > 1", `    description: '{{ with query "rate(x[5m])" }}{{ . | first | value }}{{ end }}'`),
    [
      '4:18: this template cannot be evaluated: query "rate(x[5m])" reads the past, but only current values are available here',
    ],
  ],
  [
    `groups: [{ name: g, rules: [{ alert: a, expr: x, annotations: { b: '{{ query "x >" }}' } }] }]`,
    ["1:68: this template cannot be evaluated: found the end of the query, expected a metric, a number or a function"],
  ],
  [
    trigger("avg by (rack) (load_one)"),
    ["3:11: this fires wherever there is a value; compare it, as in load_one > 10"],
  ],
  [trigger("absent(load_one)"), []],
  [
    trigger("x > 1", "    description: 'at {{ $vlaue }} degrees'"),
    ["4:18: this template cannot be evaluated: undefined variable $vlaue"],
  ],
  ["trigger-packs: [cluster]\ninfra: head1", []],
  [
    trigger(
      "x > $limit",
      '    limits: { "gpu[1-4]": 1, "n*": 2, "gpu[2-3],n1*": 3, "gpu*": 4, "gpu?": 5, default: 6 }',
    ),
    [
      "4:39: this limit never applies: earlier ones match all of its hosts",
      "4:69: this limit never applies: earlier ones match all of its hosts",
    ],
  ],
  [trigger("x > $limit", '    limits: { "gpu?": 1, "gpu*": 2, "*": 3 }'), []],
  [
    `${GANGLIA}${trigger("avg by (instance) (load_one) > 5")}`,
    ['4:11: by (instance): no series there has the label "instance"; only exporters send it; use host to tell hosts apart'], // biome-ignore format: one glance
  ],
  [
    `${GANGLIA}${trigger("load_one > 5 and on (hots) up == 1")}`,
    ['4:11: on (hots): no series there has the label "hots"'],
  ],
  [
    `${GANGLIA}${trigger("max by (host) (load_one) > 5", "    description: '{{ $labels.host }} in {{ $labels.rack }}'")}`,
    ['5:18: $labels.rack is empty: no series there has the label "rack"'],
  ],
  [
    `${EXPORTERS}${trigger("avg by (instance, device) (node_load1) > 5", "    description: '{{ $labels.instance }}'")}`,
    [],
  ],
  [
    `${EXPORTERS}${trigger("node_load1 > 5 and on (instance) up == 1")}`,
    ['4:11: on (instance): no series there has the label "instance"; only exporters send it; use host to tell hosts apart'], // biome-ignore format: one glance
  ],
  [
    `${EXPORTERS}${trigger(`'up{job="node"} == 0'`)}`,
    ['4:12: this matches nothing: no series there has the label "job"; only exporters send it; use host to tell hosts apart'], // biome-ignore format: one glance
  ],
  [`${GANGLIA}${trigger(`'absent(load_one{job="node"})'`)}`, []],
])("%s", (text, expected) => {
  expect(warningsOf(text)).toEqual(expected);
});

test("a recording rule must not have the name of a measured metric", () => {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const load = (record: string) => {
    const text = `groups: [{ name: g, rules: [{ record: ${record}, expr: x }] }]`;
    return loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
  };
  expect(takenRecords(load("load_one")).map(({ column, message }) => [column, message])).toEqual([
    [39, expect.stringContaining("hosts send a metric of that name")],
  ]);
  expect(takenRecords(load("cpu_temp"))).toEqual([]);
  expect(takenRecords(load("cpu_temp"), ["cpu_temp"])).toHaveLength(1);
  expect(() => load("up")).toThrow("up has a meaning for Grate itself");
});
