import type { Incident } from "../../viewer/api/incidents.js";

/** Creates an incident for the alerts page, with default fields that can be overridden. */
export function makePageIncident(fields: Partial<Incident> = {}): Incident {
  return {
    id: "7-run",
    state: "firing",
    trigger: "cpu-too-hot",
    severity: "critical",
    condition: "cpu_temp > 80",
    forMs: 300_000,
    evidence: "cpu_temp = 95 Celsius",
    cluster: "khab",
    hosts: ["cn117"],
    place: "cn117",
    count: 1,
    fromMs: 1_700_000_000_000,
    toMs: 0,
    spans: [],
    notified: [],
    ...fields,
  };
}
