/** The subset of the Prometheus text format that /metrics needs. */

export interface MetricSample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface MetricFamily {
  /** The name without the prefix, such as sources_frames_total. Counters end in _total; units are seconds and bytes. */
  readonly name: string;
  readonly type: "counter" | "gauge";
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

export const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** Creates a metric family: a counter if its name ends in _total, otherwise a gauge. */
export function createFamily(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: name.endsWith("_total") ? "counter" : "gauge", help, samples };
}

/** Creates a family with a single unlabelled sample. */
export function createSingleSampleFamily(name: string, help: string, value: number): MetricFamily {
  return createFamily(name, help, [{ value }]);
}

/** Formats metric families as Prometheus text, omitting those without samples. */
export function writeMetrics(prefix: string, families: Iterable<MetricFamily>): string {
  let text = "";
  for (const family of families) {
    if (family.samples.length === 0) continue;
    const name = `${prefix}${family.name}`;
    text += `# HELP ${name} ${escapeHelp(family.help)}\n# TYPE ${name} ${family.type}\n`;
    for (const { labels, value } of family.samples) text += `${name}${formatLabels(labels)} ${formatValue(value)}\n`;
  }
  return text;
}

function formatLabels(labels: Readonly<Record<string, string>> | undefined): string {
  const pairs = Object.entries(labels ?? {}).map(([name, value]) => `${name}="${escapeLabel(value)}"`);
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

function formatValue(value: number): string {
  if (Number.isFinite(value)) return String(value);
  return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}

function escapeHelp(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}

function escapeLabel(text: string): string {
  return escapeHelp(text).replaceAll('"', '\\"');
}
