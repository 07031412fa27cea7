/** Factories for alerts, incidents and events. Callers can override any default field. */
import type { AlertsPort } from "../../collector/serve/ports.js";
import type { Alert, AlertEvent } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Alerts } from "../../core/wire/query-port/json-responses.js";
import type { FiredAlert } from "../../triggers/state/incident.js";

/** Creates a critical, firing alert for node001. */
export function makeAlert(fields: Partial<Alert> = {}): Alert {
  return {
    trigger: "cpu-too-hot",
    labels: { cluster: "khab", host: "node001" },
    severity: "critical",
    state: "firing",
    condition: "cpu_temp > 70",
    evidence: "cpu_temp = 85 Celsius",
    activeAtMs: 1_700_000_000_000,
    firedAtMs: 1_700_000_060_000,
    incident: "e1",
    ...fields,
  };
}

/** Creates a "fired" event for the default alert. */
export function makeEvent(fields: Partial<AlertEvent> = {}): AlertEvent {
  return {
    sequence: 1,
    timeMs: 1_700_000_060_000,
    kind: "fired",
    trigger: "cpu-too-hot",
    labels: { cluster: "khab", host: "node001" },
    severity: "critical",
    incident: "e1",
    message: "cpu_temp = 85 Celsius",
    details: {},
    ...fields,
  };
}

/** The alerts port of a collector that has no triggers, for use by its servers. */
export const NO_ALERTS: AlertsPort = Object.freeze({
  alerts: () => [],
  incidents: () => [],
  silences: () => [],
  notes: () => [],
  triggers: () => ({ triggers: [], receivers: 0 }),
  events: () => [],
});

/** The alerts response of a collector that has no triggers. */
export const EMPTY_ALERTS: Alerts = Object.freeze({ alerts: [], incidents: [], silences: [], notes: [], events: [] });

/** Creates a critical incident with one firing alert. */
export function makeIncident(fields: Partial<IncidentStatus> = {}): IncidentStatus {
  return {
    id: "i1-run",
    version: 1,
    trigger: "cpu-too-hot",
    severity: "critical",
    condition: "cpu_temp > 90",
    forMs: 300_000,
    cluster: "khab",
    place: "node1",
    firing: 1,
    total: 1,
    returns: 0,
    openedMs: 1_000,
    clearedMs: 0,
    sending: "at-once",
    notified: [],
    suppressed: [],
    ...fields,
  };
}

/** Creates a two-hour silence for 40 hosts. */
export function makeSilence(fields: Partial<SilenceStatus> = {}): SilenceStatus {
  return {
    id: "s1-run",
    kind: "silence",
    what: "node[01-40] in cluster khab",
    fromMs: 1_000,
    untilMs: 7_201_000,
    by: "eva",
    why: "BIOS update",
    firing: 0,
    ...fields,
  };
}

/** Creates a fired alert in the form that the engine stores. */
export function makeFiredAlert(fields: Partial<FiredAlert> = {}): FiredAlert {
  return {
    id: "i1-run-1",
    incident: "i1-run",
    sequence: 1,
    joined: 1,
    returns: 0,
    isFlapping: false,
    trigger: "hot",
    labels: { cluster: "khab", host: "a" },
    severity: "critical",
    condition: "x > 70",
    evidence: "x = 85",
    description: "",
    activeAtMs: 1_000,
    firedAtMs: 2_000,
    ...fields,
  };
}
