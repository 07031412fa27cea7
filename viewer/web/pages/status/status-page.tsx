/** The status of Grate itself. */

import { clusterPath } from "../../../../core/model/util/page-paths.js";
import type { StatusAnswer } from "../../../api/responses.js";
import { getDisagreements, getStatus } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { useAnswer } from "../../data/use-response.js";
import { linkTo } from "../../frame/address.js";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Table } from "../../parts/table.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { formatAge, formatExact, formatNear } from "../../time/format.js";
import { disagreementProblem, type Problem, problemsOf } from "./problems.js";
import "./status.css";

const EVERY_MS = 10_000;

export function StatusPage() {
  const { answer, error, retry } = useAnswer("status", getStatus, { everyMs: EVERY_MS });
  const compared = useAnswer("disagreements", getDisagreements);
  // The viewer is still waiting for the collector's status.
  const isAwaited = answer?.collector.connected === true && answer.collector.version === "";
  if (answer === undefined || isAwaited) return <Pending error={error} retry={retry} />;
  const problems = [...problemsOf(answer), ...(compared.answer?.disagreements ?? []).map(disagreementProblem)];
  const isLookedAt = compared.answer !== undefined && error + compared.error === "";
  return (
    <article class="status-page" data-testid="status-page">
      <header class="now-band status-band">
        <h1>Status of Grate</h1>
        <p>
          {problems.length > 0 && `${plural(problems.length, "thing needs", "things need")} attention`}
          {problems.length === 0 && isLookedAt && (
            <b class="tone" data-tone="good" data-testid="all-works">
              ✓ Everything works
            </b>
          )}
        </p>
      </header>
      <Problems problems={problems} />
      <div class="tables">
        <Sources {...answer} />
        <Clusters {...answer} />
        <Stores {...answer} />
        <Notifications {...answer} />
        <Programs {...answer} />
      </div>
    </article>
  );
}

function Problems({ problems }: { problems: readonly Problem[] }) {
  return (
    <ul class="problems">
      {problems.map(({ what, advice, command, isGrave }) => (
        <li key={what} data-testid="problem" data-tone={isGrave ? "critical" : "warning"}>
          <span class="tone" aria-hidden="true">
            {isGrave ? "▲" : "◆"}
          </span>
          <div>
            <b>{what}</b>
            {advice !== "" && <p>{advice}</p>}
            {command !== undefined && <Copyable text={command} label={what} />}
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

const SOURCE_WORDS = {
  ok: "works",
  failing: "failing",
  starting: "starting",
  stopped: "stopped",
} as const;

function Sources({ sources }: StatusAnswer) {
  return (
    <Table
      title="Sources"
      none="There are none."
      rows={sources}
      columns={[
        ["Name", ({ name }) => name],
        ["State", ({ state }) => <State isGood={state !== "failing"} word={SOURCE_WORDS[state]} />],
        ["Last answer", ({ lastFrameMs }) => <Ago timeMs={lastFrameMs} />],
        ["Hosts", ({ hosts }) => hosts],
        ["Address", ({ address, type }) => address || type],
      ]}
    />
  );
}

function Clusters({ clusters, summaries }: StatusAnswer) {
  return (
    <Table
      title="Clusters"
      none="There are none yet."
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

const workState = ({ isFailing }: { readonly isFailing: boolean }) => (
  <State isGood={!isFailing} word={isFailing ? "failing" : "works"} />
);

/** The last hour is in memory, and in a log on the disk until it is stored. */
function Stores({ stores }: StatusAnswer) {
  return (
    <Table
      title="History"
      none="Only the last hour is kept."
      rows={stores}
      columns={[
        ["Store", ({ name }) => name],
        ["State", workState],
        ["Stored up to", ({ behindMs }) => (behindMs === 0 ? "now" : `${formatAge(behindMs)} ago`)],
      ]}
    />
  );
}

function Notifications({ receivers, undelivered, triggers }: StatusAnswer) {
  return (
    <Table
      title="Notifications"
      none="There are no receivers."
      rows={receivers}
      columns={[
        ["Receiver", ({ name }) => name],
        ["State", workState],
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
          <a href={linkTo("/alerts")}>{plural(triggers, "trigger is", "triggers are")} on</a>
        </p>
      )}
    </Table>
  );
}

function Programs({ collector, viewer }: StatusAnswer) {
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
        ["Running", ({ connected, uptimeMs }) => (connected ? formatAge(uptimeMs) : "does not answer")],
        ["Details", ({ details }) => details],
      ]}
    />
  );
}
