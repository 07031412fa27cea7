import { expect, test } from "vitest";
import { type Filter, filterIncidents } from "../../../../../viewer/web/pages/alerts/filter.js";
import { makePageIncident } from "../../../../support/make-page-incident.js";

const ALL: Filter = { state: undefined, severity: undefined, text: "" };
const INCIDENTS = [
  makePageIncident({ id: "hot", hosts: ["cn117"], place: "cn117" }),
  makePageIncident({
    id: "disk",
    trigger: "disk-full",
    severity: "warning",
    state: "handled",
    hosts: ["cn014"],
    place: "cn014",
  }),
  makePageIncident({
    id: "rack",
    trigger: "host-down",
    state: "over",
    hosts: ["cn121", "CN122"],
    place: "2 hosts in rack 4",
  }),
  makePageIncident({ id: "source", trigger: "source-failing", hosts: [], cluster: "", place: "source lab" }),
];

test.each<[string, Partial<Filter>, string[]]>([
  ["nothing", {}, ["hot", "disk", "rack", "source"]],
  ["a state", { state: "handled" }, ["disk"]],
  ["a severity", { severity: "warning" }, ["disk"]],
  ["part of a trigger name", { text: " FULL " }, ["disk"]],
  ["part of a location", { text: "rack 4" }, ["rack"]],
  ["a cluster", { text: "khab" }, ["hot", "disk", "rack"]],
  ["part of a host name", { text: "cn12" }, ["rack"]],
  ["a list of hosts", { text: "cn[117-121]" }, ["hot", "rack"]],
  ["a pattern", { text: "cn*4" }, ["disk"]],
  ["two things", { severity: "critical", text: "cn" }, ["hot", "rack"]],
])("filters by %s", (_label, filter, ids) => {
  expect(filterIncidents(INCIDENTS, { ...ALL, ...filter }).shown.map(({ id }) => id)).toEqual(ids);
});

test("counts incidents in every state, regardless of the selected state", () => {
  const { counts } = filterIncidents(INCIDENTS, { ...ALL, state: "over", text: "cn" });
  expect(counts).toEqual({ firing: 1, handled: 1, over: 1 });
});
