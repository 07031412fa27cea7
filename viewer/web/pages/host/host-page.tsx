/** One host over time. A reader who comes from a notification should find the cause without scrolling. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { isSilent } from "../../../../core/model/hosts/liveness.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { Incident } from "../../../api/incidents.js";
import type { HostAnswer } from "../../../api/responses.js";
import { getIncidents } from "../../data/api.js";
import { useTimeline } from "../../data/timeline.js";
import { useHost } from "../../data/use-host.js";
import { useAnswerInRange } from "../../data/use-response.js";
import { address, parameter } from "../../frame/address.js";
import { NotFoundPage } from "../../frame/not-found.jsx";
import { OutsideLinks } from "../../parts/outside-links.jsx";
import { Pending } from "../../parts/pending.jsx";
import { px, TimeFrame } from "../../time/columns.jsx";
import { epochMs, rangeForAge } from "../../time/range.js";
import { type DefaultRange, isLive, nowMs, useDefaultRange, view } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { firedWithin } from "./chart-alerts.js";
import { Facts } from "./facts.jsx";
import "./host.css";
import { HostCharts } from "./host-charts.jsx";
import { NowBand } from "./now-band.jsx";
import { Processes } from "./processes.jsx";

export function HostPage() {
  const [, cluster = "", name = ""] = address.value.path;
  const { answer: host, error, status, retry } = useHost(cluster, name);
  useTimeline(cluster, name);
  const hasRange = useDefaultRange(useOwnRange(host));
  const fired = useFired(cluster, name);
  const charts = useRef<HTMLDivElement>(null);
  // While the next host is loading, the page keeps its length and so its scroll position.
  const [settled, setSettled] = useState("");
  const heightPx = useRef(0);
  useLayoutEffect(() => {
    if (settled === name) heightPx.current = charts.current?.offsetHeight ?? 0;
  });
  if (status === 404) return <NotFoundPage what="host" detail={error} />;
  return (
    <article class="host-page" data-testid="host-page" data-host={name} data-state={host?.state}>
      <NowBand cluster={cluster} name={name} host={host} fired={fired} />
      <Facts host={host} />
      {host !== undefined && <Processes key={`${cluster}\0${name}`} host={host} />}
      <OutsideLinks target={{ cluster, host: name, ...view.value }} />
      <TimeFrame>
        <TimeBar>
          <CompareChoice />
        </TimeBar>
        <div ref={charts} style={settled !== name ? { minHeight: px(heightPx.current) } : {}}>
          {host === undefined ? (
            <Pending error={error} retry={retry} />
          ) : (
            hasRange && (
              <HostCharts key={`${cluster}\0${name}`} host={host} fired={fired} onSettled={() => setSettled(name)} />
            )
          )}
        </div>
      </TimeFrame>
    </article>
  );
}

/** Notifications link to the time of their alert, which may have cleared since. @returns undefined while the range is live */
function useFired(cluster: string, host: string): readonly Incident[] | undefined {
  const question = isLive.value ? undefined : JSON.stringify([cluster, host]);
  const { answer } = useAnswerInRange(question, (span, signal) => getIncidents({ cluster, host }, span, signal));
  return useMemo(() => answer && firedWithin(answer.incidents, host, view.peek()), [answer]);
}

/** Shows that no more values arrived. */
const AFTER_MS = 5 * 60_000;

/**
 * A silent host opens on its last hour, one with a recent alert on the time around that. The range must include a time that the
 * link has pinned. Alerts that come later do not change it while somebody is reading.
 */
function useOwnRange(host: HostAnswer | undefined): DefaultRange | undefined {
  const silentMs = host !== undefined && isSilent(host.state) ? host.reportedMs : 0;
  return useMemo(() => {
    const atMs = epochMs(parameter("at"));
    if (silentMs > 0) {
      const range = { fromMs: silentMs - HOUR_MS, toMs: silentMs + AFTER_MS };
      return atMs < range.fromMs || atMs > range.toMs ? undefined : { range, label: "Last hour" };
    }
    const alert = host?.alerts.find(({ state }) => state !== "pending");
    const range = alert && rangeForAge(nowMs() - Math.min(alert.activeAtMs, atMs || alert.activeAtMs));
    return range && { range, label: "" };
  }, [host?.cluster, host?.facts.name, silentMs]);
}
