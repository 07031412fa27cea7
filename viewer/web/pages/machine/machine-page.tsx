/** The start page for a single machine: it should show values within a second, and need no explanation. */

import { useMemo } from "preact/hooks";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { HostAnswer } from "../../../api/responses.js";
import { STRIPS, stripOf } from "../../../chart/strips.js";
import { getTriggers } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { type Machine, machine } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useHost } from "../../data/use-host.js";
import { useHostColumns } from "../../data/use-host-columns.js";
import { useAnswer } from "../../data/use-response.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { Pending } from "../../parts/pending.jsx";
import { stripDetail } from "../../parts/strip-detail.js";
import { STRIP_PX, StripRow } from "../../parts/strip-row.jsx";
import { TimeFrame } from "../../time/columns.jsx";
import { type DefaultRange, isDefaultRange, useDefaultRange } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { CoresRow } from "./cores-row.jsx";
import { MachineNow } from "./machine-now.jsx";
import { NextSteps } from "./next-steps.jsx";
import { TriggerBars } from "./trigger-bars.jsx";
import "./machine.css";

export function MachinePage() {
  const shown = machine.value;
  return shown === undefined ? null : <OneMachine key={`${shown.cluster}\0${shown.host}`} {...shown} />;
}

function OneMachine({ cluster, host: name }: Machine) {
  const { answer: host, error, retry } = useHost(cluster, name);
  useTimeline(cluster, name);
  const triggers = useAnswer("triggers", getTriggers, { news: overview.value?.version }).answer;
  const hasRange = useDefaultRange(useSinceStart(host?.facts.startedS ?? 0));
  // A moment later everything appears at once, so that nothing jumps.
  if (host === undefined) return <Pending error={error} retry={retry} />;
  return (
    <div class="machine-page" data-testid="machine-page">
      <MachineNow name={name} host={host} triggers={triggers} />
      <TriggerBars triggers={triggers} alerts={host.alerts} />
      <TimeFrame>
        <TimeBar>
          {isDefaultRange.value && <p class="quiet on-desk">A value every 2 s. The axis grows with the data.</p>}
        </TimeBar>
        {hasRange && <MachineCharts host={host} />}
      </TimeFrame>
      {triggers !== undefined && <NextSteps receivers={triggers.receivers} />}
    </div>
  );
}

/** The interval at which the sensor measures. */
const EVERY_MS = 2_000;
const FIRST_PX = 115;
/** Rates need two measurements, but their strips have their place from the beginning. */
const RATES = ["cpu", "network", "disk"];
/** By then the second measurement has arrived. */
const NEW_MS = 6_000;

function MachineCharts({ host }: { host: HostAnswer }) {
  const { data, columns, error, retry } = useHostColumns(host, { everyMs: EVERY_MS });
  const isNew = now.value - host.facts.startedS * 1_000 < NEW_MS;
  const [first, ...others] = STRIPS.flatMap((kind) => {
    const strip = stripOf(kind, columns);
    const isAwaited = strip === undefined && isNew && RATES.includes(kind.id);
    if (strip === undefined && !isAwaited) return [];
    return [
      <StripRow
        key={kind.id}
        kind={kind.id}
        title={kind.title}
        detail={stripDetail(kind, columns)}
        units={kind.units}
        heightPx={kind.id === "cpu" ? FIRST_PX : STRIP_PX}
        foot={kind.id === "cpu" && <HistoryStart strip={strip} steps={data} />}
        strip={strip}
        steps={data}
        note={isAwaited ? "First values in 2 s" : undefined}
        error={error}
        retry={retry}
      />,
    ];
  });
  return (
    <>
      {first}
      <CoresRow columns={columns} steps={data} isAwaited={isNew} />
      {others}
    </>
  );
}

/** @param startedS when the sensor started, epoch seconds; 0 if unknown */
function useSinceStart(startedS: number): DefaultRange | undefined {
  const startedMs = startedS * 1_000;
  const isYoung = now.value - startedMs < HOUR_MS;
  return useMemo(() => {
    if (startedMs === 0) return undefined;
    return isYoung
      ? { range: { sinceMs: startedMs }, label: "Since start" }
      : { range: { lastMs: HOUR_MS }, label: "" };
  }, [startedMs, isYoung]);
}
