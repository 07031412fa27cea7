import { expect, test } from "vitest";
import { StoredCluster } from "../../../../viewer/client/stored-cluster.js";
import { findSubjectColumn } from "../../../../viewer/http/views/subject-column.js";

const NAMES = ["load", 'temp{name="CPU1"}', 'temp{name="CPU2"}', 'watts{psu="1"}', "temperature"];
const metrics = NAMES.map((name, column) => ({ column, name, kind: "number" as const, meta: undefined, own: [] }));
const cluster = new StoredCluster({ name: "khab", hosts: [], metrics }, 1);

test.each<[string, Record<string, string>, string | undefined]>([
  ["load", { host: "n1" }, "load"],
  ["temp", { host: "n1", name: "CPU2" }, 'temp{name="CPU2"}'],
  ["temp", { host: "n1" }, undefined],
  ["watts", { host: "n1", psu: "1" }, 'watts{psu="1"}'],
  ["none", {}, undefined],
])("maps an alert on %s with labels %j to column %s", (metric, labels, name) => {
  expect(findSubjectColumn(cluster, metric, labels)?.name).toBe(name);
});
