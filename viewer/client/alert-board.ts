/** The alerts of the newest answer, with counts and an index by host. */
import { type Alert, type AlertEvent, bySeverity, type Severity } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-place.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import { compareText } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { ALERT_LETTER, type AlertCounts } from "../api/responses.js";
import type { AlertsResult } from "./client.js";

/** No cluster has this name. */
const ANY_CLUSTER = "";

export class AlertBoard {
  /** Firing, then unknown, then pending; most severe first, then newest, then by name, so the order is always the same. */
  readonly alerts: readonly Alert[];
  readonly events: readonly AlertEvent[];
  readonly incidents: readonly IncidentStatus[];
  readonly silences: readonly SilenceStatus[];
  readonly notes: readonly Note[];
  readonly counts: AlertCounts;
  /** An alert without a cluster, as from `avg by (host)`, applies to all hosts of that name. */
  readonly #byHost: ReadonlyMap<string, readonly Alert[]>;

  constructor({ alerts = [], events = [], incidents = [], silences = [], notes = [] }: Partial<AlertsResult> = {}) {
    this.alerts = [...alerts].sort(byImportance);
    this.events = events;
    this.incidents = incidents;
    this.silences = silences;
    this.notes = notes;
    const firing = this.alerts.filter(isFiring);
    const count = (severity: Severity) => firing.filter((alert) => alert.severity === severity).length;
    this.counts = {
      firing: firing.length,
      pending: this.alerts.filter(({ state }) => state === "pending").length,
      critical: count("critical"),
      warning: count("warning"),
      info: count("info"),
    };
    const ofHosts = this.alerts.filter(({ labels }) => labels["host"] !== undefined);
    this.#byHost = groupBy(ofHosts, ({ labels: { cluster = ANY_CLUSTER, host = "" } }) => hostKey(cluster, host));
  }

  ofHost(cluster: string, host: string): readonly Alert[] {
    const own = this.#byHost.get(hostKey(cluster, host)) ?? [];
    const others = this.#byHost.get(hostKey(ANY_CLUSTER, host)) ?? [];
    return others.length === 0 ? own : [...own, ...others].sort(byImportance);
  }

  /** @returns the ALERT_LETTER of the host's most severe firing alert */
  letter(cluster: string, host: string): string {
    const mostSevere = this.ofHost(cluster, host).find(isFiring);
    return ALERT_LETTER[mostSevere?.severity ?? "no"];
  }

  /** Whether both hold the same alerts, so that no update is needed. */
  sameAs(other: AlertBoard): boolean {
    return (
      this.events[0]?.sequence === other.events[0]?.sequence &&
      this.incidents.length === other.incidents.length &&
      this.incidents.every(
        ({ id, version }, i) => id === other.incidents[i]?.id && version === other.incidents[i].version,
      ) &&
      this.silences.length === other.silences.length &&
      this.notes.length === other.notes.length &&
      this.notes.every(({ id, text }, i) => id === other.notes[i]?.id && text === other.notes[i].text) &&
      this.alerts.length === other.alerts.length &&
      this.alerts.every((alert, i) => sameAlert(alert, other.alerts[i]))
    );
  }
}

export function isFiring(alert: Alert): boolean {
  return alert.state === "firing";
}

const STATE_RANK: Readonly<Record<Alert["state"], number>> = Object.freeze({ firing: 2, unknown: 1, pending: 0 });

function byImportance(a: Alert, b: Alert): number {
  return (
    STATE_RANK[b.state] - STATE_RANK[a.state] ||
    bySeverity(a, b) ||
    b.activeAtMs - a.activeAtMs ||
    compareText(a.labels["cluster"], b.labels["cluster"]) ||
    compareText(a.labels["host"], b.labels["host"]) ||
    compareText(a.trigger, b.trigger) ||
    compareText(alertKey(a.labels), alertKey(b.labels))
  );
}

function sameAlert(a: Alert, b: Alert | undefined): boolean {
  return (
    b !== undefined &&
    a.trigger === b.trigger &&
    alertKey(a.labels) === alertKey(b.labels) &&
    a.severity === b.severity &&
    a.state === b.state &&
    a.condition === b.condition &&
    a.evidence === b.evidence &&
    a.incident === b.incident
  );
}

/** No name contains a NUL. */
function hostKey(cluster: string, host: string): string {
  return `${cluster}\0${host}`;
}
