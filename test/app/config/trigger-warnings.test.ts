/** Tests the `grate check` warnings about triggers that are valid but probably wrong. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { findRecordNameConflicts, findTriggerWarnings } from "../../../app/config/trigger-warnings.js";

function listWarnings(text: string): string[] {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const loaded = loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
  return findTriggerWarnings(loaded).map(({ line, column, message }) => `${line}:${column}: ${message}`);
}

const formatTrigger = (when: string, extraLines = "") => `triggers:\n  - name: t\n    when: ${when}\n${extraLines}`;

const GANGLIA = 'sources: [{ name: g, type: ganglia-xml, address: "n1:8649" }]\n';
const EXPORTERS = 'sources: [{ name: node, type: openmetrics, cluster: c, targets: "n1:9100" }]\n';

test.each<[string, string[]]>([
  [formatTrigger("bytes_in > 1e8"), []],
  [formatTrigger("rate(ib_bytes[5m]) > 1e8"), []],
  [
    formatTrigger("up == 1 and rate(bytes_in[5m]) > 1e8"),
    ["3:23: bytes_in is already per second, so rate() does not apply; use bytes_in directly, or avg_over_time()"],
  ],
  [
    formatTrigger("x > 1", "    recover: sum by (host) (increase(load_one[5m])) < 1"),
    ["4:29: load_one is not a counter, so increase() does not apply; use delta() or deriv()"],
  ],
  [
    "groups: [{ name: g, rules: [{ record: a, expr: 'irate(pkts_in[5m])' }] }]",
    ["1:49: pkts_in is already per second, so irate() does not apply; use pkts_in directly, or avg_over_time()"],
  ],
  [
    formatTrigger("up == 1 and cpu_temp > 90", '    description: "{{ host }} has {{ value }} degrees"'),
    [
      '4:18: the value shown is always 1, which comes from the first comparison in "when"; move the comparison you want to show to the front',
    ],
  ],
  [formatTrigger("cpu_temp > 90 and up == 1", '    description: "{{ value }} degrees"'), []],
  [formatTrigger("up == 1 and cpu_temp > 90", '    description: "{{ host }} is hot"'), []],
  [formatTrigger("x > 1", `    description: '{{ query "up" | first | value }}'`), []],
  [
    formatTrigger("x > 1", `    description: '{{ with query "rate(x[5m])" }}{{ . | first | value }}{{ end }}'`),
    [
      '4:18: this template cannot be evaluated: query "rate(x[5m])" needs history, but only current values are available here',
    ],
  ],
  [
    `groups: [{ name: g, rules: [{ alert: a, expr: x, annotations: { b: '{{ query "x >" }}' } }] }]`,
    ["1:68: this template cannot be evaluated: found the end of the query, expected a metric, a number or a function"],
  ],
  [
    formatTrigger("avg by (rack) (load_one)"),
    ["3:11: this fires for every series that has a value; add a comparison, as in load_one > 10"],
  ],
  [formatTrigger("absent(load_one)"), []],
  [
    formatTrigger("x > 1", "    description: 'at {{ $vlaue }} degrees'"),
    ["4:18: this template cannot be evaluated: undefined variable $vlaue"],
  ],
  ["trigger-packs: [cluster]\ninfra: head1", []],
  [
    formatTrigger(
      "x > $limit",
      '    limits: { "gpu[1-4]": 1, "n*": 2, "gpu[2-3],n1*": 3, "gpu*": 4, "gpu?": 5, default: 6 }',
    ),
    [
      "4:39: this limit never applies: earlier limits already match all of its hosts",
      "4:69: this limit never applies: earlier limits already match all of its hosts",
    ],
  ],
  [formatTrigger("x > $limit", '    limits: { "gpu?": 1, "gpu*": 2, "*": 3 }'), []],
  [
    `${GANGLIA}${formatTrigger("avg by (instance) (load_one) > 5")}`,
    ['4:11: by (instance): no series in the expression has the label "instance"; only exporters set this label, so use host to distinguish hosts'], // biome-ignore format: easier to read on one line
  ],
  [
    `${GANGLIA}${formatTrigger("load_one > 5 and on (hots) up == 1")}`,
    ['4:11: on (hots): no series in the expression has the label "hots"'],
  ],
  [
    `${GANGLIA}${formatTrigger("max by (host) (load_one) > 5", "    description: '{{ $labels.host }} in {{ $labels.rack }}'")}`,
    ['5:18: $labels.rack is empty: no series in the expression has the label "rack"'],
  ],
  [
    `${EXPORTERS}${formatTrigger("avg by (instance, device) (node_load1) > 5", "    description: '{{ $labels.instance }}'")}`,
    [],
  ],
  [
    `${EXPORTERS}${formatTrigger("node_load1 > 5 and on (instance) up == 1")}`,
    ['4:11: on (instance): no series in the expression has the label "instance"; only exporters set this label, so use host to distinguish hosts'], // biome-ignore format: easier to read on one line
  ],
  [
    `${EXPORTERS}${formatTrigger(`'up{job="node"} == 0'`)}`,
    ['4:12: this matches nothing: no series in the expression has the label "job"; only exporters set this label, so use host to distinguish hosts'], // biome-ignore format: easier to read on one line
  ],
  [`${GANGLIA}${formatTrigger(`'absent(load_one{job="node"})'`)}`, []],
])("produces the expected warnings for %s", (text, expected) => {
  expect(listWarnings(text)).toEqual(expected);
});

test("a recording rule must not reuse the name of a measured metric", () => {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const load = (record: string) => {
    const text = `groups: [{ name: g, rules: [{ record: ${record}, expr: x }] }]`;
    return loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
  };
  expect(findRecordNameConflicts(load("load_one")).map(({ column, message }) => [column, message])).toEqual([
    [39, expect.stringContaining("hosts already send a metric with that name")],
  ]);
  expect(findRecordNameConflicts(load("cpu_temp"))).toEqual([]);
  expect(findRecordNameConflicts(load("cpu_temp"), ["cpu_temp"])).toHaveLength(1);
  expect(() => load("up")).toThrow("up is reserved by Grate");
});
