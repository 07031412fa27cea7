/** The messages about outages of Grate's own services. */
import { formatDuration } from "../../core/model/util/duration.js";
import { formatTimestamp, type Site } from "../../triggers/notify/facts.js";
import type { IncidentReport, PlainMessage } from "../../triggers/state/incident.js";
import type { Outage } from "./outages.js";

export interface MessageContext {
  readonly host: string;
  /** Path of the configuration file. */
  readonly file: string;
  readonly site: Site;
}

/** Returns the alert that routes are matched against. It has the same label as the collector's own alerts. */
export function toAlert({ service, problem }: Outage, host: string) {
  const severity = service === "collector" ? ("critical" as const) : ("warning" as const);
  return { trigger: `${service}-${problem}`, severity, labels: { collector: host } };
}

function describeProblem({ problem }: Outage): string {
  return problem === "down" ? "is not running" : "keeps restarting";
}

function describeEffect({ service, problem }: Outage): string {
  if (service === "viewer") return "The web pages are unavailable. Monitoring and alerts do not depend on them.";
  return problem === "down"
    ? "The cluster is not being monitored, and no alerts are sent."
    : "The history has gaps, and alerts may be late or missing.";
}

/** Formats the message for people. It has no links and no way to acknowledge, because both need the collector. */
export function formatOutage(outage: Outage, kind: IncidentReport["kind"], context: MessageContext): PlainMessage {
  const { service, problem, sinceMs, endedMs, restarts, cause, log } = outage;
  const { host, file, site } = context;
  const unit = `grate-${service}`;
  const since = formatTimestamp(sinceMs, site);
  const { severity } = toAlert(outage, host);
  const logLines = log.length === 0 ? [] : ["The last errors in its log:", ...log.map((line) => `  ${line}`)];
  const join = (...paragraphs: readonly (readonly string[])[]) =>
    `${paragraphs.flatMap((lines) => lines.filter((line) => line !== "").join("\n") || []).join("\n\n")}\n`;
  if (endedMs !== undefined) {
    const duration = formatDuration(Math.max(1, Math.round((endedMs - sinceMs) / 60_000)) * 60_000);
    const what = problem === "down" ? "was down" : "kept restarting";
    return {
      subject: `[grate] RESOLVED ${severity}: the ${service} on ${host} is running again`,
      body: join(
        [`Grate's ${service} on ${host} is running again.`, `It ${what} for about ${duration} from ${since}.`, cause],
        logLines,
      ),
    };
  }
  const status = kind === "reminder" ? "STILL FIRING" : "FIRING";
  const what = problem === "down" ? "has not been running" : `has restarted at least ${restarts} times`;
  return {
    subject: `[grate] ${status} ${severity}: the ${service} on ${host} ${describeProblem(outage)}`,
    body: join(
      [`Grate's ${service} on ${host} ${what} since ${since}.`, cause, describeEffect(outage)],
      logLines,
      [
        `To find the cause, run as root on ${host}:`,
        `  journalctl -u ${unit} -n 50`,
        `  grate check ${file}`,
        ...(service === "collector" ? ["  df -h /var/lib/grate/"] : []),
      ],
      [
        `Once the cause is fixed: systemctl restart ${unit}`,
        `This message is repeated daily until the ${service} runs again, or until you run: systemctl stop ${unit}`,
      ],
    ),
  };
}

/** Describes the outage as an incident, for receivers that track incidents or read the severity. */
export function toReport(outage: Outage, kind: IncidentReport["kind"], host: string): IncidentReport {
  const { service, sinceMs, endedMs, cause, log } = outage;
  const { labels, ...alert } = toAlert(outage, host);
  const item = {
    labels,
    added: {},
    evidence: `grate-${service} ${endedMs === undefined ? describeProblem(outage) : "is running again"}`,
    description: [cause, describeEffect(outage), ...log].filter((text) => text !== "").join(" "),
    activeAtMs: sinceMs,
    firedAtMs: sinceMs,
    endedAtMs: endedMs ?? 0,
    ...(endedMs !== undefined && { ending: "resolved" as const }),
  };
  return {
    ...alert,
    kind,
    incident: `${service}-${host}-${sinceMs.toString(36)}`,
    condition: `systemd: grate-${service} ${describeProblem(outage)}`,
    forMs: 0,
    openedMs: sinceMs,
    version: 1,
    cluster: "",
    place: host,
    total: 1,
    count: 1,
    returns: 0,
    items: [item],
    alerts: [1],
    suppressed: [],
  };
}
