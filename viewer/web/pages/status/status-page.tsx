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
import { later, say, sayCount } from "../../text/say.js";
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
        <h1>{say("Status of Grate")}</h1>
        <p>
          {problems.length > 0 &&
            sayCount(problems.length, "{count} thing needs attention", "{count} things need attention")}
          {problems.length === 0 && isLookedAt && (
            <b class="tone" data-tone="good" data-testid="all-works">
              ✓ {say("Everything works")}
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
  if (timeMs === 0) return <>{say("never")}</>;
  return <span title={formatExact(timeMs)}>{say("{age} ago", { age: formatAge(now.value - timeMs) })}</span>;
}

const SOURCE_WORDS = {
  ok: later("works"),
  failing: later("failing"),
  starting: later("starting"),
  stopped: later("stopped"),
} as const;

function Sources({ sources }: StatusAnswer) {
  return (
    <Table
      title={say("Sources")}
      none={say("There are none.")}
      rows={sources}
      columns={[
        [say("Name"), ({ name }) => name],
        [say("State"), ({ state }) => <State isGood={state !== "failing"} word={say(SOURCE_WORDS[state])} />],
        [say("Last answer"), ({ lastFrameMs }) => <Ago timeMs={lastFrameMs} />],
        [say("Hosts"), ({ hosts }) => hosts],
        [say("Address"), ({ address, type }) => address || type],
      ]}
    />
  );
}

function Clusters({ clusters, summaries }: StatusAnswer) {
  return (
    <Table
      title={say("Clusters")}
      none={say("There are none yet.")}
      rows={[...clusters, ...summaries]}
      columns={[
        [say("Name"), (row) => ("metrics" in row ? <a href={linkTo(clusterPath(row.name))}>{row.name}</a> : row.name)],
        [
          say("Up"),
          (row) =>
            "unanswered" in row && row.unanswered ? say("{unknown} unknown", { unknown: row.unanswered.up }) : row.up,
        ],
        [say("Down"), ({ down }) => down],
        [say("Metrics"), (row) => ("metrics" in row ? row.metrics : say("only summaries"))],
        [say("Last values"), (row) => <Ago timeMs={"timeMs" in row ? row.timeMs : row.frameTimeMs} />],
      ]}
    />
  );
}

const workState = ({ isFailing }: { readonly isFailing: boolean }) => (
  <State isGood={!isFailing} word={isFailing ? say("failing") : say("works")} />
);

/** The last hour is in memory, and in a log on the disk until it is stored. */
function Stores({ stores }: StatusAnswer) {
  return (
    <Table
      title={say("History")}
      none={say("Only the last hour is kept.")}
      rows={stores}
      columns={[
        [say("Store"), ({ name }) => name],
        [say("State"), workState],
        [
          say("Stored up to"),
          ({ behindMs }) => (behindMs === 0 ? say("now") : say("{age} ago", { age: formatAge(behindMs) })),
        ],
      ]}
    />
  );
}

function Notifications({ receivers, undelivered, triggers }: StatusAnswer) {
  return (
    <Table
      title={say("Notifications")}
      none={say("There are no receivers.")}
      rows={receivers}
      columns={[
        [say("Receiver"), ({ name }) => name],
        [say("State"), workState],
        [say("Waiting"), ({ queued }) => queued],
      ]}
    >
      {undelivered.length > 0 && (
        <>
          <h3>{say("Not delivered")}</h3>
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
          <a href={linkTo("/alerts")}>{sayCount(triggers, "{count} trigger is on", "{count} triggers are on")}</a>
        </p>
      )}
    </Table>
  );
}

function Programs({ collector, viewer }: StatusAnswer) {
  const pages = sayCount(viewer.listeners, "{count} open page", "{count} open pages");
  const rows = [
    { ...collector, name: say("Collector"), details: collector.address },
    { ...viewer, name: say("Viewer"), details: pages, connected: true },
  ];
  return (
    <Table
      title={say("Programs")}
      rows={rows}
      columns={[
        [say("Name"), ({ name }) => name],
        [say("Version"), ({ version }) => version || say("unknown")],
        [say("Running"), ({ connected, uptimeMs }) => (connected ? formatAge(uptimeMs) : say("does not answer"))],
        [say("Details"), ({ details }) => details],
      ]}
    />
  );
}
