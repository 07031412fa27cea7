/** An alert of a host, who was notified, and what to do about it. */
import "./alert-box.css";
import { formatValue } from "../../../core/chart/units.js";
import type { Audience } from "../../../core/model/alerts/alert.js";
import { acknowledgementText, isQuiet } from "../../../core/model/alerts/incident.js";
import type { HostAlert, HostAnswer } from "../../api/responses.js";
import { now } from "../data/clock.js";
import { Withdraw } from "../forms/withdraw.jsx";
import { linkTo } from "../frame/address.js";
import { hostsField } from "../text/commands.js";
import { formatAge, formatTime } from "../time/format.js";
import { QuietAlerts } from "./quiet-alerts.jsx";
import { RunbookLink } from "./runbook-link.jsx";
import { toneOf } from "./strip-row.jsx";

/** A box for each urgent alert of the host, and one line for the others. */
export function HostAlerts({ host }: { host: HostAnswer }) {
  const canWait = ({ severity, incident }: HostAlert) =>
    isQuiet(
      severity,
      host.incidents.find(({ id }) => id === incident),
    );
  const boxOf = (alert: HostAlert) => (
    <AlertBox key={alert.trigger + JSON.stringify(alert.labels)} alert={alert} host={host} />
  );
  const quiet = host.alerts.filter(canWait);
  return (
    <>
      {host.alerts.filter((alert) => !canWait(alert)).map(boxOf)}
      <QuietAlerts alerts={quiet}>{quiet.map(boxOf)}</QuietAlerts>
    </>
  );
}

function AlertBox({ alert, host }: { alert: HostAlert; host: HostAnswer }) {
  const { trigger, severity, state, incident } = alert;
  const status = host.incidents.find(({ id }) => id === incident);
  const { held } = alert.audience ?? {};
  const acknowledged = status?.acknowledgement && acknowledgementText(status.acknowledgement);
  const isAcknowledged = acknowledged !== undefined && held?.endsWith(acknowledged) === true;
  const { name } = host.facts;
  return (
    <section class="flow alert-box" data-tone={toneOf(alert)} data-testid="host-alert" data-trigger={trigger}>
      <span class="alert-sign tone" aria-hidden="true">
        {state === "pending" ? "△" : "▲"}
      </span>
      <div class="alert-text">
        <p>
          <b>{trigger}</b> <span class="tone">{severity}</span> · <Finding alert={alert} host={host} />,{" "}
          {STATES[state](formatAge(now.value - (alert.firedAtMs || alert.activeAtMs)))}
          {alert.runbook !== undefined && (
            <>
              {" "}
              · <RunbookLink runbook={alert.runbook} host={name} />
            </>
          )}
        </p>
        {alert.audience !== undefined && (
          <p class="quiet">
            {host.hasReceivers ? notifiedText(alert.audience) : "Nobody is notified: no receivers are configured"}{" "}
            {isAcknowledged && status !== undefined && <Withdraw status={status} />}
          </p>
        )}
      </div>
      {state !== "pending" && (held === undefined || held === acknowledged) && (
        <div class="alert-answers">
          {/* Alerts in the weekly report send no reminders that could be stopped. */}
          {status?.sending === "at-once" && held === undefined && (
            <a class="button main" href={linkTo("/alerts", { id: incident, do: "ack" })} data-key="a" title="a">
              Acknowledge
            </a>
          )}
          <a
            class="button"
            href={linkTo("/alerts", { id: incident, do: "silence", hosts: hostsField([name]) })}
            data-key="s"
            title="s"
          >
            Silence
          </a>
        </div>
      )}
    </section>
  );
}

const STATES = {
  firing: (age: string) => `firing for ${age}`,
  pending: (age: string) => `for ${age}, not firing yet`,
  unknown: (age: string) => `fired ${age} ago, its data is missing`,
} as const;

/** The current value, or the alert's own text if it is not about a single metric. */
function Finding({ alert, host }: { alert: HostAlert; host: HostAnswer }) {
  const metric = host.metrics.find(({ name }) => name === alert.metric);
  if (metric === undefined || typeof metric.value !== "number" || alert.state === "unknown")
    return <>{alert.evidence}</>;
  const { units } = metric;
  return (
    <>
      {metric.name} is <b>{formatValue(metric.value, units)}</b>
      {alert.limit !== undefined && `, limit ${formatValue(alert.limit, units)}`}
    </>
  );
}

/** "Notified: ops 14:31 · gpu-team is notified at 14:35" */
function notifiedText({ notices, held }: Audience): string {
  const time = (timeMs: number) => formatTime(timeMs, now.value);
  const sent = notices.flatMap(({ receiver, state, atMs }) => (state === "sent" ? [`${receiver} ${time(atMs)}`] : []));
  const due = notices.filter(({ state }) => state === "due");
  return [
    sent.length > 0 && `Notified: ${sent.join(", ")}`,
    sent.length === 0 && held !== undefined && "Nobody was notified",
    held,
    ...due.map(({ receiver, atMs }) => `${receiver} will be notified at ${time(atMs)}`),
    notices.some(({ state }) => state === "weekly") && "It will be in the weekly report",
  ]
    .filter(Boolean)
    .join(" · ");
}
