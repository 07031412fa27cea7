/** Each metric of a job as the band of its hosts with the outlier in red, and then a line for each host. */
import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { MetricColumn } from "../../../../core/chart/column.js";
import { formatValue, readingOf } from "../../../../core/chart/units.js";
import type { JobAnswer, ShownJob } from "../../../api/jobs.js";
import { bandOf } from "../../../chart/outliers.js";
import { type Layer, plainStrip } from "../../../chart/strips.js";
import { onSteps } from "../../data/join.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { type MarkedSpan, StripRow, valueAt } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { Row } from "../../time/columns.jsx";
import { formatRange } from "../../time/range.js";
import { range } from "../../time/time.js";
import { codesOf } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { heldTimes, STARTING_MS } from "../cluster/carpet/job-pieces.js";
import { scaleOf } from "../cluster/carpet/scale.js";
import type { Silences } from "../cluster/carpet/silence.js";
import { useCanvas } from "../cluster/carpet/use-canvas.js";
import { formatHosts } from "../compare/chosen-hosts.js";
import { isShared, peakMemoryKb } from "./bars.js";
import { METRIC_NAMES, METRICS, type Measured, type MetricName, type Spread, tellingMetric } from "./job-metrics.js";
import type { LoadedCharts } from "./use-measured.js";
import type { Verdict } from "./verdict.js";

const DETAILS: Readonly<Record<MetricName, string>> = {
  clock: "of the CPUs",
  cpu: "of each host",
  network: "sent by each host",
  memory: "used on each host",
  disk: "written by each host",
  temperature: "of the CPUs",
};

/** Memory that is recommended, relative to the peak: it may have been between two measurements. */
const MEMORY_MARGIN = 1.25;

interface Props {
  readonly answer: JobAnswer;
  readonly verdict: Verdict;
  readonly charts: LoadedCharts;
}

export function JobCharts({ answer: { job, scheduler }, verdict, charts }: Props) {
  const { shown, life, silences, error, retry } = charts;
  if (shown === undefined) {
    return <StripRow title="CPU" units="%" strip={undefined} steps={undefined} error={error} retry={retry} />;
  }
  // Users cannot do anything about temperatures, but a hot host explains a slow one.
  const names = METRIC_NAMES.filter((name) => name !== "temperature" || shown.metrics[name]?.outlier !== undefined);
  const telling = tellingMetric(shown);
  const byHost = shown.metrics[telling];
  const { sinceMs = 0 } = verdict;
  const spans: MarkedSpan[] =
    sinceMs < job.startMs + STARTING_MS ? [] : [{ fromMs: sinceMs, toMs: job.endMs, tone: "warning" }];
  const enoughKb = MEMORY_MARGIN * (peakMemoryKb(job, life) ?? Number.NaN);
  const askedKb = job.memoryMb === undefined ? life?.averages.mem_total : (1_024 * job.memoryMb) / job.hosts.length;
  const hint = scheduler === "slurm" && enoughKb < (askedKb ?? 0) / 2 && (
    <p class="legend">
      <code>--mem={Math.ceil(enoughKb / 2 ** 20)}G</code> is probably enough
    </p>
  );
  return (
    <>
      <p class="job-key quiet">
        {Object.keys(shown.metrics).length === 0
          ? "No values for the job's hosts in this time."
          : job.hosts.length > 1 && "Band: lowest to highest host. Line: their median. Red: a host that differs."}
        {isShared(job, life) && " The charts show whole hosts, including other jobs on them."}
      </p>
      {names.map((name) => {
        const spread = shown.metrics[name];
        const below = name === "memory" && hint;
        return spread && <Band key={name} {...{ name, spread, shown, spans, job, below }} />;
      })}
      {byHost && byHost.lines.length > 1 && <HostLines {...{ job, shown, silences }} name={telling} spread={byHost} />}
    </>
  );
}

interface SpreadProps {
  readonly job: ShownJob;
  readonly spread: Spread;
  readonly shown: Measured;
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
      { ...bandOf("band", others), colour },
      { label: "median", colour, shape: "line", ...median },
      ...(outlier === undefined ? [] : [{ label: outlier.host, colour, shape: "line", ...outlier } as const]),
    ];
    const whole = name === "cpu" ? 100 : name === "memory" ? shown.averages.mem_total : undefined;
    return { ...plainStrip(title, units, layers), whole };
  }, [spread]);
  return (
    <StripRow
      {...{ strip, units, spans, below }}
      kind={name}
      title={title}
      detail={DETAILS[name]}
      steps={shown}
      tones={outlier && new Map([[outlier.host, "critical"]])}
      reading={<Reading {...{ job, spread, shown, units }} />}
    />
  );
}

/** Rounds percentages and temperatures. */
function readAt(line: MetricColumn, shown: Measured): number | undefined {
  const value = valueAt(line, shown);
  return value && Math.round(value);
}

/** A component of its own, since it follows the cursor. */
function Reading({ job, spread: { median, others, outlier }, shown, units }: SpreadProps & { readonly units: string }) {
  const reading = readingOf(readAt(median, shown), units);
  return (
    <>
      <p class="reading-value" data-testid="reading">
        {reading.number} <small>{reading.units}</small>
      </p>
      <p class="flow legend">
        {others.length > 1 && <span>median of {plural(others.length, "host")}</span>}
        {outlier !== undefined && (
          <span data-tone="critical" data-testid="outlier">
            <a class="tone" href={hostLink(job, outlier.host)}>
              {shownHosts(outlier.host)}
            </a>{" "}
            <b>{formatValue(readAt(outlier, shown), units)}</b>
          </span>
        )}
      </p>
    </>
  );
}

/** With the shown time, which the address does not have while it is the whole job. */
const hostLink = ({ cluster }: ShownJob, host: string) => linkToHost(cluster, host, formatRange(range.value));

const NAMED_MAX = 4;
/** A named host has a line as high as its name. */
const NAMED_PX = 19;
const OTHER_PX = 6;
const OTHERS_PX_MAX = 120;
/** Compare takes a single metric, and these are computed from several. */
const COMPARED: Readonly<Partial<Record<MetricName, string>>> = { cpu: "cpu_user", memory: "mem_free" };

interface HostLinesProps extends SpreadProps {
  readonly name: MetricName;
  readonly silences: Silences | undefined;
}

/** The most different hosts have names; all others follow as thin lines. */
function HostLines({ job, name, spread: { lines }, shown, silences }: HostLinesProps) {
  const { title, units, query } = METRICS[name];
  const named = lines.slice(0, NAMED_MAX);
  const rest = lines.length - named.length;
  const painted = useMemo(() => {
    const hosts = lines.map(({ host }) => host);
    const places = new Map(job.hosts.map((host, i) => [host, silences?.silent[i]]));
    const silent = hosts.map((host) => {
      const steps = places.get(host);
      return steps && silences && onSteps(steps, silences, shown);
    });
    const history = { ...shown, values: lines.map(({ values }) => values), silent, isComplete: silences !== undefined };
    const scale = scaleOf(name, units, history.values);
    const codes = codesOf(history, { hosts, cores: [], scale, held: name === "cpu" ? heldTimes([job]) : undefined });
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
  const compared = { cluster: job.cluster, hosts: formatHosts(job.hosts), metric: COMPARED[name] ?? query(String) };
  return (
    <Row
      kind="job-hosts"
      title="Hosts"
      detail={`${title}, the most different first`}
      heightPx={painted.layout.heightPx}
      reading={
        <ol>
          {named.map((line) => (
            <li key={line.host} data-testid="job-host">
              <a class="cut" href={hostLink(job, line.host)}>
                {shownHosts(line.host)}
              </a>{" "}
              <HostValue {...{ line, shown, units }} />
            </li>
          ))}
          {rest > 0 && (
            <li>
              <a href={linkTo("/compare", { ...compared, ...formatRange(range.value) })}>{formatCount(rest)} more</a>
            </li>
          )}
        </ol>
      }
    >
      <canvas ref={canvas} />
    </Row>
  );
}

function HostValue({ line, shown, units }: { line: MetricColumn; shown: Measured; units: string }) {
  return <b>{formatValue(readAt(line, shown), units)}</b>;
}
