import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { MetricColumn } from "../../../../core/chart/column.js";
import { formatValue, toReading } from "../../../../core/chart/units.js";
import type { JobResponse, ShownJob } from "../../../api/jobs.js";
import { createBand } from "../../../chart/outliers.js";
import { createPlainStrip, type Layer } from "../../../chart/strips.js";
import { resample } from "../../data/join.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { getReadingValue, type MarkedSpan, StripRow } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { Row } from "../../time/columns.jsx";
import { formatRange } from "../../time/range.js";
import { range } from "../../time/time.js";
import { computeCodes } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { getBusyPeriods, STARTUP_GRACE_MS } from "../cluster/carpet/job-segments.js";
import { chooseScale } from "../cluster/carpet/scale.js";
import type { Silences } from "../cluster/carpet/silence.js";
import { useCanvas } from "../cluster/carpet/use-canvas.js";
import { formatHosts } from "../compare/chosen-hosts.js";
import { getPeakMemoryKb, isShared } from "./bars.js";
import {
  METRIC_NAMES,
  METRICS,
  type Measurements,
  type MetricName,
  pickKeyMetric,
  type Spread,
} from "./job-metrics.js";
import type { LoadedCharts } from "./use-measurements.js";
import type { Verdict } from "./verdict.js";

const DETAILS: Readonly<Record<MetricName, string>> = {
  clock: "of the CPUs",
  cpu: "of each host",
  network: "sent by each host",
  memory: "used on each host",
  disk: "written by each host",
  temperature: "of the CPUs",
};

/** Ratio of recommended memory to the measured peak. The true peak may have occurred between two measurements. */
const MEMORY_MARGIN = 1.25;

interface Props {
  readonly response: JobResponse;
  readonly verdict: Verdict;
  readonly charts: LoadedCharts;
}

/**
 * Charts each of a job's metrics as a band across its hosts, with the outlier in red, followed by one line per host.
 */
export function JobCharts({ response: { job, scheduler }, verdict, charts }: Props) {
  const { shown, lifetime, silences, error, retry } = charts;
  if (shown === undefined) {
    return <StripRow title="CPU" units="%" strip={undefined} steps={undefined} error={error} retry={retry} />;
  }
  // Show the temperature only if there is an outlier. Users cannot control it, but overheating can explain why a host
  // is slow.
  const names = METRIC_NAMES.filter((name) => name !== "temperature" || shown.metrics[name]?.outlier !== undefined);
  const keyMetric = pickKeyMetric(shown);
  const byHost = shown.metrics[keyMetric];
  const { sinceMs = 0 } = verdict;
  const spans: MarkedSpan[] =
    sinceMs < job.startMs + STARTUP_GRACE_MS ? [] : [{ fromMs: sinceMs, toMs: job.endMs, tone: "warning" }];
  const recommendedKb = MEMORY_MARGIN * (getPeakMemoryKb(job, lifetime) ?? Number.NaN);
  const requestedKb =
    job.memoryMb === undefined ? lifetime?.averages.mem_total : (1_024 * job.memoryMb) / job.hosts.length;
  const hint = scheduler === "slurm" && recommendedKb < (requestedKb ?? 0) / 2 && (
    <p class="legend">
      <code>--mem={Math.ceil(recommendedKb / 2 ** 20)}G</code> is probably enough
    </p>
  );
  return (
    <>
      <p class="job-key quiet">
        {Object.keys(shown.metrics).length === 0
          ? "No values for the job's hosts in this time range."
          : job.hosts.length > 1 && "Band: lowest to highest host. Line: their median. Red: an outlier."}
        {isShared(job, lifetime) && " The charts show whole hosts, including other jobs on them."}
      </p>
      {names.map((name) => {
        const spread = shown.metrics[name];
        const below = name === "memory" && hint;
        return (
          spread && <Band key={name} name={name} spread={spread} shown={shown} spans={spans} job={job} below={below} />
        );
      })}
      {byHost && byHost.lines.length > 1 && (
        <HostLines job={job} shown={shown} silences={silences} name={keyMetric} spread={byHost} />
      )}
    </>
  );
}

interface SpreadProps {
  readonly job: ShownJob;
  readonly spread: Spread;
  readonly shown: Measurements;
}

interface BandProps extends SpreadProps {
  readonly name: MetricName;
  readonly spans: readonly MarkedSpan[];
  readonly below: ComponentChildren;
}

function Band({ name, spread, shown, spans, job, below }: BandProps) {
  const { title, units, colour } = METRICS[name];
  const { outlier, others, median } = spread;
  const strip = useMemo(() => {
    const layers: Layer[] = [
      { ...createBand("band", others), colour },
      { label: "median", colour, shape: "line", ...median },
      ...(outlier === undefined ? [] : [{ label: outlier.host, colour, shape: "line", ...outlier } as const]),
    ];
    const whole = name === "cpu" ? 100 : name === "memory" ? shown.averages.mem_total : undefined;
    return { ...createPlainStrip(title, units, layers), whole };
  }, [spread]);
  return (
    <StripRow
      strip={strip}
      units={units}
      spans={spans}
      below={below}
      kind={name}
      title={title}
      detail={DETAILS[name]}
      steps={shown}
      tones={outlier && new Map([[outlier.host, "critical"]])}
      reading={<Reading job={job} spread={spread} shown={shown} units={units} />}
    />
  );
}

/** Returns the value at the cursor, rounded because percentages and temperatures are shown as whole numbers. */
function getRoundedValue(line: MetricColumn, shown: Measurements): number | undefined {
  const value = getReadingValue(line, shown);
  return value && Math.round(value);
}

/** Shows the values at the cursor. It is a separate component because it re-renders as the cursor moves. */
function Reading({ job, spread: { median, others, outlier }, shown, units }: SpreadProps & { readonly units: string }) {
  const reading = toReading(getRoundedValue(median, shown), units);
  return (
    <>
      <p class="reading-value" data-testid="reading">
        {reading.number} <small>{reading.units}</small>
      </p>
      <p class="flow legend">
        {others.length > 1 && <span>median of {plural(others.length, "host")}</span>}
        {outlier !== undefined && (
          <span data-tone="critical" data-testid="outlier">
            <a class="tone" href={linkToJobHost(job, outlier.host)}>
              {shortenHosts(outlier.host)}
            </a>{" "}
            <b>{formatValue(getRoundedValue(outlier, shown), units)}</b>
          </span>
        )}
      </p>
    </>
  );
}

/**
 * Builds a link to one of the job's hosts. The visible range is added explicitly, because the URL omits it while the
 * whole job is shown.
 */
const linkToJobHost = ({ cluster }: ShownJob, host: string) => linkToHost(cluster, host, formatRange(range.value));

const NAMED_MAX = 4;
/** Line height for a labelled host, which equals the height of its label. */
const NAMED_PX = 19;
const OTHER_PX = 6;
const OTHERS_PX_MAX = 120;
/**
 * The metric to open on the Compare page for each chart. These charts are computed from several metrics, but the
 * Compare page accepts only one.
 */
const COMPARE_METRICS: Readonly<Partial<Record<MetricName, string>>> = { cpu: "cpu_user", memory: "mem_free" };

interface HostLinesProps extends SpreadProps {
  readonly name: MetricName;
  readonly silences: Silences | undefined;
}

/** Draws a line per host. The hosts that differ most are labelled; the rest follow as thin lines. */
function HostLines({ job, name, spread: { lines }, shown, silences }: HostLinesProps) {
  const { title, units, query } = METRICS[name];
  const named = lines.slice(0, NAMED_MAX);
  const rest = lines.length - named.length;
  const painted = useMemo(() => {
    const hosts = lines.map(({ host }) => host);
    const silenceByHost = new Map(job.hosts.map((host, i) => [host, silences?.silent[i]]));
    const silent = hosts.map((host) => {
      const steps = silenceByHost.get(host);
      return steps && silences && resample(steps, silences, shown);
    });
    const history = { ...shown, values: lines.map(({ values }) => values), silent, isComplete: silences !== undefined };
    const scale = chooseScale(name, units, history.values);
    const codes = computeCodes(history, {
      hosts,
      cores: [],
      scale,
      allocations: name === "cpu" ? getBusyPeriods([job]) : undefined,
    });
    const newest = Uint8Array.from(hosts, (_, i) => codes[i * (shown.count + 1) + shown.count - 1] ?? 0);
    const all = hosts.map((_, i) => i);
    const topPx = named.length * NAMED_PX;
    const heightPx = Math.min(OTHERS_PX_MAX, rest * OTHER_PX);
    const hostsPerLine = Math.ceil(rest / OTHERS_PX_MAX) || 1;
    const bands = [
      ...named.map((_, i) => ({ hosts: [i], topPx: i * NAMED_PX, heightPx: NAMED_PX - 2 })),
      ...(rest > 0 ? [{ hosts: all.slice(NAMED_MAX), topPx, heightPx }] : []),
    ].map((band) => ({ ...band, rack: undefined, cellPx: 0, namePx: 0 }));
    return {
      codes,
      history,
      live: signal({ codes: newest }),
      layout: { bands, hostsPerLine, heightPx: topPx + heightPx },
    };
  }, [lines, silences]);
  const canvas = useCanvas(painted, useColours());
  const compareParameters = {
    cluster: job.cluster,
    hosts: formatHosts(job.hosts),
    metric: COMPARE_METRICS[name] ?? query(String),
  };
  return (
    <Row
      kind="job-hosts"
      title="Hosts"
      detail={`${title}, most different first`}
      heightPx={painted.layout.heightPx}
      reading={
        <ol>
          {named.map((line) => (
            <li key={line.host} data-testid="job-host">
              <a class="cut" href={linkToJobHost(job, line.host)}>
                {shortenHosts(line.host)}
              </a>{" "}
              <HostValue line={line} shown={shown} units={units} />
            </li>
          ))}
          {rest > 0 && (
            <li>
              <a href={linkTo("/compare", { ...compareParameters, ...formatRange(range.value) })}>
                {formatCount(rest)} more
              </a>
            </li>
          )}
        </ol>
      }
    >
      <canvas ref={canvas} />
    </Row>
  );
}

function HostValue({ line, shown, units }: { line: MetricColumn; shown: Measurements; units: string }) {
  return <b>{formatValue(getRoundedValue(line, shown), units)}</b>;
}
