import { type Alert, type AlertEvent, bySeverity, type Severity } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import { compareText } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { ALERT_LETTER, type AlertCounts } from "../api/responses.js";
import type { AlertsResult } from "./client.js";

/** Wildcard cluster name. No real cluster has an empty name. */
const ANY_CLUSTER = "";

/** The alerts from the latest response, with counts and an index by host. */
export class AlertBoard {
  /**
   * All alerts, sorted by state (firing, unknown, pending), then by severity, then newest first, and finally by name so
   * that the order is deterministic.
   */
  readonly alerts: readonly Alert[];
  readonly events: readonly AlertEvent[];
  readonly incidents: readonly IncidentStatus[];
  readonly silences: readonly SilenceStatus[];
  readonly notes: readonly Note[];
  readonly counts: AlertCounts;
  /**
   * Alerts indexed by host. An alert without a cluster, such as one from `avg by (host)`, applies to all hosts with
   * that name.
   */
  readonly #byHost: ReadonlyMap<string, readonly Alert[]>;

  constructor({ alerts = [], events = [], incidents = [], silences = [], notes = [] }: Partial<AlertsResult> = {}) {
    this.alerts = [...alerts].sort(compareByImportance);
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
    const hostAlerts = this.alerts.filter(({ labels }) => labels["host"] !== undefined);
    this.#byHost = groupBy(hostAlerts, ({ labels: { cluster = ANY_CLUSTER, host = "" } }) => getHostKey(cluster, host));
  }

  getHostAlerts(cluster: string, host: string): readonly Alert[] {
    const own = this.#byHost.get(getHostKey(cluster, host)) ?? [];
    const others = this.#byHost.get(getHostKey(ANY_CLUSTER, host)) ?? [];
    return others.length === 0 ? own : [...own, ...others].sort(compareByImportance);
  }

  /** Returns the ALERT_LETTER of the host's most severe firing alert. */
  getLetter(cluster: string, host: string): string {
    const mostSevere = this.getHostAlerts(cluster, host).find(isFiring);
    return ALERT_LETTER[mostSevere?.severity ?? "no"];
  }

  /** Checks whether both boards contain the same alerts. Used to skip unnecessary updates. */
  equals(other: AlertBoard): boolean {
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
      this.alerts.every((alert, i) => isSameAlert(alert, other.alerts[i]))
    );
  }
}

/** Checks whether an alert is firing, as opposed to pending or unknown. */
export function isFiring(alert: Alert): boolean {
  return alert.state === "firing";
}

const STATE_RANK: Readonly<Record<Alert["state"], number>> = Object.freeze({ firing: 2, unknown: 1, pending: 0 });

function compareByImportance(a: Alert, b: Alert): number {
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

function isSameAlert(a: Alert, b: Alert | undefined): boolean {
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

/** Builds a map key for a host. The separator is safe because names cannot contain NUL. */
function getHostKey(cluster: string, host: string): string {
  return `${cluster}\0${host}`;
}
