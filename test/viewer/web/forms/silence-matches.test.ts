import { expect, test } from "vitest";
import { findSilenceMatches } from "../../../../viewer/web/forms/silence-matches.js";
import { makeIncident } from "../../../support/alerts.js";
import { makePageIncident } from "../../../support/make-page-incident.js";

const CLUSTERS = [
  { name: "khab", hosts: ["cn1", "cn2", "cn3"] },
  { name: "lab", hosts: ["cn1"] },
];
const next = { receiver: "ops", kind: "reminder", atMs: 5_000 } as const;
const INCIDENTS = [
  makePageIncident({ id: "hot", hosts: ["cn2", "cn3"], status: makeIncident({ next }) }),
  makePageIncident({ id: "down", trigger: "host-down", hosts: ["cn1"] }),
  makePageIncident({ id: "over", state: "over", hosts: ["cn2"] }),
];

test.each([
  ["one host", { hosts: "cn3" }, [false, false, true, false], ["hot"]],
  ["a list", { hosts: "cn[1-2]" }, [true, true, false, true], ["hot", "down"]],
  ["a trigger", { trigger: "host-down" }, [true, true, true, true], ["down"]],
  ["a cluster", { cluster: "lab" }, [true], []],
  ["a trigger on other hosts", { hosts: "cn1", trigger: "cpu*", cluster: "khab" }, [true, false, false], []],
])("finds the matches of a silence for %s", (_label, fields, hosts, firing) => {
  const matches = findSilenceMatches({ hosts: "", cluster: "", trigger: "", ...fields }, CLUSTERS, INCIDENTS, 9_000);
  expect(matches.hosts).toEqual(hosts);
  expect(matches.count).toBe(hosts.filter(Boolean).length);
  expect(matches.firing.map(({ id }) => id)).toEqual(firing);
});

test.each([
  [9_000, [{ receiver: "ops", atMs: 5_000 }]],
  [4_000, []],
])("lists the notifications held back by a silence that lasts until %i", (untilMs, held) => {
  const fields = { hosts: "cn2", cluster: "", trigger: "" };
  expect(findSilenceMatches(fields, CLUSTERS, INCIDENTS, untilMs).held).toEqual(held);
});
