import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { isSilent } from "../../../../core/model/hosts/liveness.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { Incident } from "../../../api/incidents.js";
import type { HostResponse } from "../../../api/responses.js";
import { getIncidents } from "../../data/api.js";
import { useTimeline } from "../../data/timeline.js";
import { useHost } from "../../data/use-host.js";
import { useResponseInRange } from "../../data/use-response.js";
import { address, getParameter } from "../../frame/address.js";
import { NotFoundPage } from "../../frame/not-found.jsx";
import { ExternalLinks } from "../../parts/external-links.jsx";
import { Pending } from "../../parts/pending.jsx";
import { px, TimeFrame } from "../../time/columns.jsx";
import { getRangeForAge, parseEpochMs } from "../../time/range.js";
import { type DefaultRange, isLive, nowMs, useDefaultRange, view } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { findFiredIncidents } from "./chart-alerts.js";
import { Facts } from "./facts.jsx";
import "./host.css";
import { HostCharts } from "./host-charts.jsx";
import { NowBand } from "./now-band.jsx";
import { Processes } from "./processes.jsx";

/**
 * The page that shows one host over time. A user arriving from a notification should be able to see the cause without
 * scrolling.
 */
export function HostPage() {
  const [, cluster = "", name = ""] = address.value.path;
  const { response: host, error, status, retry } = useHost(cluster, name);
  useTimeline(cluster, name);
  const hasRange = useDefaultRange(useHostRange(host));
  const fired = useFiredIncidents(cluster, name);
  const charts = useRef<HTMLDivElement>(null);
  // While the next host is loading, the page keeps its height and therefore its scroll position.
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
      <ExternalLinks target={{ cluster, host: name, ...view.value }} />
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

/**
 * Loads the incidents that fired in a past range, or returns undefined while the range is live. This is needed because
 * a notification links to the time of its alert, and the alert may have resolved since then.
 */
function useFiredIncidents(cluster: string, host: string): readonly Incident[] | undefined {
  const key = isLive.value ? undefined : JSON.stringify([cluster, host]);
  const { response } = useResponseInRange(key, (span, signal) => getIncidents({ cluster, host }, span, signal));
  return useMemo(() => response && findFiredIncidents(response.incidents, host, view.peek()), [response]);
}

/** How far the range extends past a silent host's last report, so that the gap in the data is visible. */
const TRAILING_MS = 5 * 60_000;

/**
 * Chooses the default range: the last reported hour for a silent host, or the time around a recent alert. The range
 * must include any time pinned by the link. Later alerts do not change the range while the user is reading.
 */
function useHostRange(host: HostResponse | undefined): DefaultRange | undefined {
  const silentMs = host !== undefined && isSilent(host.state) ? host.reportedMs : 0;
  return useMemo(() => {
    const atMs = parseEpochMs(getParameter("at"));
    if (silentMs > 0) {
      const range = { fromMs: silentMs - HOUR_MS, toMs: silentMs + TRAILING_MS };
      return atMs < range.fromMs || atMs > range.toMs ? undefined : { range, label: "Last hour" };
    }
    const alert = host?.alerts.find(({ state }) => state !== "pending");
    const range = alert && getRangeForAge(nowMs() - Math.min(alert.activeAtMs, atMs || alert.activeAtMs));
    return range && { range, label: "" };
  }, [host?.cluster, host?.facts.name, silentMs]);
}
