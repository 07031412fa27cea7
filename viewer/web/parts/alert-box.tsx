/** Shows a host's alerts, who was notified, and the available actions. */
import "./alert-box.css";
import { formatValue } from "../../../core/chart/units.js";
import { type Audience, formatUndelivered, isUndelivered } from "../../../core/model/alerts/alert.js";
import { formatAcknowledgement, isQuiet } from "../../../core/model/alerts/incident.js";
import type { HostAlert, HostResponse } from "../../api/responses.js";
import { now } from "../data/clock.js";
import { WithdrawButton } from "../forms/withdraw-button.jsx";
import { linkTo } from "../frame/address.js";
import { formatHostsField } from "../text/commands.js";
import { formatAge, formatTime } from "../time/format.js";
import { QuietAlerts } from "./quiet-alerts.jsx";
import { RunbookLink } from "./runbook-link.jsx";
import { getAlertTone } from "./strip-row.jsx";

/** Shows a box for each of the host's urgent alerts, and a single line for all other alerts. */
export function HostAlerts({ host }: { host: HostResponse }) {
  const canWait = ({ severity, incident }: HostAlert) =>
    isQuiet(
      severity,
      host.incidents.find(({ id }) => id === incident),
    );
  const renderBox = (alert: HostAlert) => (
    <AlertBox key={alert.trigger + JSON.stringify(alert.labels)} alert={alert} host={host} />
  );
  const quiet = host.alerts.filter(canWait);
  return (
    <>
      {host.alerts.filter((alert) => !canWait(alert)).map(renderBox)}
      <QuietAlerts alerts={quiet}>{quiet.map(renderBox)}</QuietAlerts>
    </>
  );
}

function AlertBox({ alert, host }: { alert: HostAlert; host: HostResponse }) {
  const { trigger, severity, state, incident } = alert;
  const status = host.incidents.find(({ id }) => id === incident);
  const { held } = alert.audience ?? {};
  const acknowledged = status?.acknowledgement && formatAcknowledgement(status.acknowledgement);
  const isAcknowledged = acknowledged !== undefined && held?.endsWith(acknowledged) === true;
  const { name } = host.facts;
  return (
    <section class="flow alert-box" data-tone={getAlertTone(alert)} data-testid="host-alert" data-trigger={trigger}>
      <span class="alert-sign tone" aria-hidden="true">
        {state === "pending" ? "△" : "▲"}
      </span>
      <div class="alert-text">
        <p>
          <b>{trigger}</b> <span class="tone">{severity}</span> · <Finding alert={alert} host={host} />,{" "}
          {STATE_FORMATTERS[state](formatAge(now.value - (alert.firedAtMs || alert.activeAtMs)))}
          {alert.runbook !== undefined && (
            <>
              {" "}
              · <RunbookLink runbook={alert.runbook} host={name} />
            </>
          )}
        </p>
        {alert.audience !== undefined && (
          <p class="quiet">
            {host.hasReceivers
              ? describeNotifications(alert.audience)
              : "Nobody is notified: no receivers are configured"}{" "}
            {isAcknowledged && status !== undefined && <WithdrawButton status={status} />}
          </p>
        )}
      </div>
      {state !== "pending" && (held === undefined || held === acknowledged) && (
        <div class="alert-answers">
          {/* Alerts that go into the weekly report do not send reminders, so there are no reminders to stop. */}
          {status?.sending === "at-once" && held === undefined && (
            <a class="button main" href={linkTo("/alerts", { id: incident, do: "ack" })} data-key="a" title="a">
              Acknowledge
            </a>
          )}
          <a
            class="button"
            href={linkTo("/alerts", { id: incident, do: "silence", hosts: formatHostsField([name]) })}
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

const STATE_FORMATTERS = {
  firing: (age: string) => `firing for ${age}`,
  pending: (age: string) => `for ${age}, not firing yet`,
  unknown: (age: string) => `fired ${age} ago, no current data`,
} as const;

/** Shows the current value, or the alert's own text if the alert is not about a single metric. */
function Finding({ alert, host }: { alert: HostAlert; host: HostResponse }) {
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

/** Describes who was or will be notified: "Notified: ops 14:31 · gpu-team will be notified at 14:35". */
function describeNotifications({ notices, held }: Audience): string {
  const formatWhen = (timeMs: number) => formatTime(timeMs, now.value);
  const sent = notices.flatMap(({ receiver, state, atMs }) =>
    state === "sent" ? [`${receiver} ${formatWhen(atMs)}`] : [],
  );
  const due = notices.filter(({ state }) => state === "due");
  return [
    sent.length > 0 && `Notified: ${sent.join(", ")}`,
    sent.length === 0 && held !== undefined && "Nobody was notified",
    ...notices.filter(isUndelivered).map((notice) => formatUndelivered(notice, formatWhen)),
    held,
    ...due.map(({ receiver, atMs }) => `${receiver} will be notified at ${formatWhen(atMs)}`),
    notices.some(({ state }) => state === "weekly") && "It will be in the weekly report",
  ]
    .filter(Boolean)
    .join(" · ");
}
