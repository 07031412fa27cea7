import { clusterPath } from "../../../../core/model/util/page-paths.js";
import type { StatusResponse } from "../../../api/responses.js";
import { getDisagreements, getStatus } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { useResponse } from "../../data/use-response.js";
import { linkTo } from "../../frame/address.js";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Table } from "../../parts/table.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { formatAge, formatExact, formatNear } from "../../time/format.js";
import { describeDisagreement, findProblems, type Problem } from "./problems.js";
import "./status.css";

const REFRESH_INTERVAL_MS = 10_000;

/** The page that shows the health of Grate itself: its problems first, then the state of each component. */
export function StatusPage() {
  const { response, error, retry } = useResponse("status", getStatus, { everyMs: REFRESH_INTERVAL_MS });
  const disagreementsRequest = useResponse("disagreements", getDisagreements);
  // The viewer is still waiting for the collector's status.
  const isWaiting = response?.collector.connected === true && response.collector.version === "";
  if (response === undefined || isWaiting) return <Pending error={error} retry={retry} />;
  const problems = [
    ...findProblems(response),
    ...(disagreementsRequest.response?.disagreements ?? []).map(describeDisagreement),
  ];
  const isFullyChecked = disagreementsRequest.response !== undefined && error + disagreementsRequest.error === "";
  return (
    <article class="status-page" data-testid="status-page">
      <header class="now-band status-band">
        <h1>Grate status</h1>
        <p>
          {problems.length > 0 && `${plural(problems.length, "thing needs", "things need")} attention`}
          {problems.length === 0 && isFullyChecked && (
            <b class="tone" data-tone="good" data-testid="all-works">
              ✓ Everything is working
            </b>
          )}
        </p>
      </header>
      <Problems problems={problems} />
      <div class="tables">
        <Sources {...response} />
        <Clusters {...response} />
        <Stores {...response} />
        <Notifications {...response} />
        <Programs {...response} />
      </div>
    </article>
  );
}

function Problems({ problems }: { problems: readonly Problem[] }) {
  return (
    <ul class="problems">
      {problems.map(({ summary, advice, command, isSevere }) => (
        <li key={summary} data-testid="problem" data-tone={isSevere ? "critical" : "warning"}>
          <span class="tone" aria-hidden="true">
            {isSevere ? "▲" : "◆"}
          </span>
          <div>
            <b>{summary}</b>
            {advice !== "" && <p>{advice}</p>}
            {command !== undefined && <Copyable text={command} label={summary} />}
          </div>
        </li>
      ))}
    </ul>
  );
}

function State({ isGood, word }: { isGood: boolean; word: string }) {
  return (
    <span class="tone state-word" data-tone={isGood ? "good" : "critical"}>
      <span aria-hidden="true">{isGood ? "✓" : "▲"}</span> {word}
    </span>
  );
}

function Ago({ timeMs }: { timeMs: number }) {
  if (timeMs === 0) return <>never</>;
  return <span title={formatExact(timeMs)}>{formatAge(now.value - timeMs)} ago</span>;
}

const SOURCE_LABELS = {
  ok: "works",
  failing: "failing",
  starting: "starting",
  stopped: "stopped",
} as const;

function Sources({ sources }: StatusResponse) {
  return (
    <Table
      title="Sources"
      emptyText="No sources are configured."
      rows={sources}
      columns={[
        ["Name", ({ name }) => name],
        ["State", ({ state }) => <State isGood={state !== "failing"} word={SOURCE_LABELS[state]} />],
        ["Last response", ({ lastFrameMs }) => <Ago timeMs={lastFrameMs} />],
        ["Hosts", ({ hosts }) => hosts],
        ["Address", ({ address, type }) => address || type],
      ]}
    />
  );
}

function Clusters({ clusters, summaries }: StatusResponse) {
  return (
    <Table
      title="Clusters"
      emptyText="No clusters yet."
      rows={[...clusters, ...summaries]}
      columns={[
        ["Name", (row) => ("metrics" in row ? <a href={linkTo(clusterPath(row.name))}>{row.name}</a> : row.name)],
        ["Up", (row) => ("unanswered" in row && row.unanswered ? `${formatCount(row.unanswered.up)} unknown` : row.up)],
        ["Down", ({ down }) => down],
        ["Metrics", (row) => ("metrics" in row ? row.metrics : "only summaries")],
        ["Last values", (row) => <Ago timeMs={"timeMs" in row ? row.timeMs : row.frameTimeMs} />],
      ]}
    />
  );
}

const renderHealth = ({ isFailing }: { readonly isFailing: boolean }) => (
  <State isGood={!isFailing} word={isFailing ? "failing" : "works"} />
);

/**
 * Lists the history stores. Until it is written to a store, the last hour of data is kept in memory and in an on-disk
 * log.
 */
function Stores({ stores }: StatusResponse) {
  return (
    <Table
      title="History"
      emptyText="Only the last hour is kept."
      rows={stores}
      columns={[
        ["Store", ({ name }) => name],
        ["State", renderHealth],
        ["Stored up to", ({ behindMs }) => (behindMs === 0 ? "now" : `${formatAge(behindMs)} ago`)],
      ]}
    />
  );
}

function Notifications({ receivers, undelivered, triggers }: StatusResponse) {
  return (
    <Table
      title="Notifications"
      emptyText="There are no receivers."
      rows={receivers}
      columns={[
        ["Receiver", ({ name }) => name],
        ["State", (receiver) => (receiver.isUntested ? "untested" : renderHealth(receiver))],
        ["Waiting", ({ queued }) => queued],
      ]}
    >
      {undelivered.length > 0 && (
        <>
          <h3>Not delivered</h3>
          <ul data-testid="undelivered">
            {undelivered.map(({ timeMs, receiver, error, incident }) => (
              <li key={`${timeMs} ${receiver} ${incident}`}>
                <a href={linkTo("/alerts", { id: incident || undefined })}>{formatNear(timeMs, now.value)}</a>{" "}
                {receiver}: {error}
              </li>
            ))}
          </ul>
        </>
      )}
      {triggers !== undefined && (
        <p>
          <a href={linkTo("/alerts")}>{plural(triggers, "trigger is", "triggers are")} enabled</a>
        </p>
      )}
    </Table>
  );
}

function Programs({ collector, viewer }: StatusResponse) {
  const pages = plural(viewer.listeners, "open page");
  const rows = [
    { ...collector, name: "Collector", details: collector.address },
    { ...viewer, name: "Viewer", details: pages, connected: true },
  ];
  return (
    <Table
      title="Programs"
      rows={rows}
      columns={[
        ["Name", ({ name }) => name],
        ["Version", ({ version }) => version || "unknown"],
        ["Uptime", ({ connected, uptimeMs }) => (connected ? formatAge(uptimeMs) : "not responding")],
        ["Details", ({ details }) => details],
      ]}
    />
  );
}
