import { useMemo } from "preact/hooks";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { HostResponse } from "../../../api/responses.js";
import { createStrip, STRIPS } from "../../../chart/strips.js";
import { getTriggers } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { type Machine, machine } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useHost } from "../../data/use-host.js";
import { useHostColumns } from "../../data/use-host-columns.js";
import { useResponse } from "../../data/use-response.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { Pending } from "../../parts/pending.jsx";
import { getStripDetail } from "../../parts/strip-detail.js";
import { STRIP_PX, StripRow } from "../../parts/strip-row.jsx";
import { TimeFrame } from "../../time/columns.jsx";
import { type DefaultRange, isDefaultRange, useDefaultRange } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { CoresRow } from "./cores-row.jsx";
import { MachineNow } from "./machine-now.jsx";
import { NextSteps } from "./next-steps.jsx";
import { TriggerBars } from "./trigger-bars.jsx";
import "./machine.css";

/** The home page for a single machine. It should show values within a second and be self-explanatory. */
export function MachinePage() {
  const shown = machine.value;
  return shown === undefined ? null : <MachineView key={`${shown.cluster}\0${shown.host}`} {...shown} />;
}

function MachineView({ cluster, host: name }: Machine) {
  const { response: host, error, retry } = useHost(cluster, name);
  useTimeline(cluster, name);
  const triggers = useResponse("triggers", getTriggers, { refreshKey: overview.value?.version }).response;
  const hasRange = useDefaultRange(useRangeSinceStart(host?.facts.startedS ?? 0));
  // Wait briefly so that everything appears at once, without layout shifts.
  if (host === undefined) return <Pending error={error} retry={retry} />;
  return (
    <div class="machine-page" data-testid="machine-page">
      <MachineNow name={name} host={host} triggers={triggers} />
      <TriggerBars triggers={triggers} alerts={host.alerts} />
      <TimeFrame>
        <TimeBar>
          {isDefaultRange.value && (
            <p class="quiet on-desk">Sampled every 2 s. The time axis expands as data arrives.</p>
          )}
        </TimeBar>
        {hasRange && <MachineCharts host={host} />}
      </TimeFrame>
      {triggers !== undefined && <NextSteps receivers={triggers.receivers} />}
    </div>
  );
}

/** The sensor's sampling interval. */
const SENSOR_INTERVAL_MS = 2_000;
const CPU_STRIP_PX = 115;
/** Strips that show rates. Rates need two measurements, but space for these strips is reserved from the start. */
const RATE_STRIPS = ["cpu", "network", "disk"];
/** Maximum time from sensor startup until the second measurement arrives. */
const WARM_UP_MS = 6_000;

function MachineCharts({ host }: { host: HostResponse }) {
  const { data, columns, error, retry } = useHostColumns(host, { everyMs: SENSOR_INTERVAL_MS });
  const isWarmingUp = now.value - host.facts.startedS * 1_000 < WARM_UP_MS;
  const [first, ...others] = STRIPS.flatMap((kind) => {
    const strip = createStrip(kind, columns);
    const isExpected = strip === undefined && isWarmingUp && RATE_STRIPS.includes(kind.id);
    if (strip === undefined && !isExpected) return [];
    return [
      <StripRow
        key={kind.id}
        kind={kind.id}
        title={kind.title}
        detail={getStripDetail(kind, columns)}
        units={kind.units}
        heightPx={kind.id === "cpu" ? CPU_STRIP_PX : STRIP_PX}
        foot={kind.id === "cpu" && <HistoryStart strip={strip} steps={data} />}
        strip={strip}
        steps={data}
        note={isExpected ? "First values in 2 s" : undefined}
        error={error}
        retry={retry}
      />,
    ];
  });
  return (
    <>
      {first}
      <CoresRow columns={columns} steps={data} isExpected={isWarmingUp} />
      {others}
    </>
  );
}

/**
 * Returns the default range: the time since the sensor started, capped at one hour.
 * @param startedS the sensor's start time as a Unix timestamp; 0 if unknown
 */
function useRangeSinceStart(startedS: number): DefaultRange | undefined {
  const startedMs = startedS * 1_000;
  const isRecent = now.value - startedMs < HOUR_MS;
  return useMemo(() => {
    if (startedMs === 0) return undefined;
    return isRecent
      ? { range: { sinceMs: startedMs }, label: "Since start" }
      : { range: { lastMs: HOUR_MS }, label: "" };
  }, [startedMs, isRecent]);
}
