import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../../../core/model/hosts/columns.js";
import { createHostFacts } from "../../../../core/model/hosts/host.js";
import type { MetricMeta, MetricType } from "../../../../core/model/hosts/metric.js";
import type { ClusterSummary } from "../../../../core/model/hosts/summary.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import {
  DOCUMENT_HEAD,
  formatGangliaXmlOpen,
  formatGridOpen,
  GANGLIA_XML_CLOSE,
  GRID_CLOSE,
  type Selection,
  writeCluster,
  writeClusterSummary,
  writeSummaryBody,
} from "../../../../core/wire/ganglia/xml-writer.js";
import { type FixtureName, readFixture } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";
export const NOW_MS = 1_700_000_000_000;

export interface Cell {
  readonly host: string;
  readonly meta: MetricMeta;
  readonly value: number | string;
  readonly ageS?: number;
  readonly decimals?: number;
}

/** Creates metric metadata with defaults for everything but the name and type. */
export function createMeta(name: string, type: MetricType, overrides: Partial<MetricMeta> = {}): MetricMeta {
  return { name, type, units: "", slope: "both", tmaxS: 60, dmaxS: 0, extra: [], ...overrides };
}

/** Creates a cluster view. Hosts are ordered by their first appearance in `cells`. */
export function createView(cells: readonly Cell[], index = new ClusterIndex("c"), withMetadata = true): ClusterView {
  const columns: Column[] = [];
  for (const { host, meta, value, ageS = 0, decimals = 0 } of cells) {
    const row = index.row(host);
    const kind = typeof value === "number" ? "number" : "text";
    const column = index.column(meta.name, kind);
    if (withMetadata) index.setMetricMeta(row, column, meta);
    const base = {
      column,
      name: meta.name,
      timesMs: new Float64Array(64),
      changedFrames: new Float64Array(64),
      newestFrame: 0,
    };
    columns[column] ??=
      kind === "number"
        ? { ...base, kind, values: new Float64Array(64).fill(Number.NaN), decimals: new Uint8Array(64) }
        : { ...base, kind, texts: [] };
    const target = columns[column] as Column;
    target.timesMs[row] = NOW_MS - ageS * 1_000;
    if (target.kind === "number") {
      target.values[row] = value as number;
      target.decimals[row] = decimals;
    } else {
      (target.texts as string[])[row] = value as string;
    }
  }
  return {
    index,
    rowCount: index.rowCount,
    reportedMs: new Float64Array(64).fill(NOW_MS - 2_500),
    frameTimeMs: NOW_MS,
    frameNumber: 1,
    columns: () => columns,
    column: (column) => columns[column],
  };
}

/** Returns the XML of a cluster as one string. */
export const renderCluster = (view: ClusterView, select?: Selection) =>
  [...writeCluster(view, NOW_MS, select)].join("");
/** Wraps content in the header and root element of a gmetad document. */
export const wrapInDocument = (content: string) =>
  DOCUMENT_HEAD + formatGangliaXmlOpen("1.0", "gmetad") + content + GANGLIA_XML_CLOSE;

export const HOSTILE_TEXT = `<&>"' ]]> \u0000\u0007\u007f\u0085 é 中 🖥 \ud800 \uffff\t\n %n <!-- --> &amp; &#1;`;

export const SUMMARY: ClusterSummary = {
  hostsUp: 2,
  hostsDown: 1,
  metrics: [
    {
      meta: createMeta("load_one", "float", { units: " ", extra: [["GROUP", "load"]] }),
      sum: 1.25,
      num: 2,
      decimals: 2,
    },
    { meta: createMeta("bytes", "float", { slope: "derivative" }), sum: 7, num: 1, decimals: 0 },
  ],
};

/** Reads a fixture at the given time, and returns the sink that recorded its contents. */
export function recordFixture(name: FixtureName, nowS: number): { sink: RecordingSink } {
  const sink = new RecordingSink();
  new GangliaXmlReader({ source: "test", sink }).read(readFixture(name), nowS * 1_000);
  return { sink };
}

/** Creates a view with one metric of every type, whose names and strings need escaping. */
export const createHostileView = () => {
  const index = new ClusterIndex("c <&>\"' é 🖥");
  index.setFacts({ owner: HOSTILE_TEXT, latlong: HOSTILE_TEXT, url: HOSTILE_TEXT });
  const name = `h <&>"' é 🖥`;
  index.setHostFacts(index.row(name), {
    ...createHostFacts(name),
    ip: HOSTILE_TEXT,
    tags: HOSTILE_TEXT,
    location: HOSTILE_TEXT,
  });
  const meta = createMeta(`m <&>"' é 🖥`, "string", {
    units: HOSTILE_TEXT,
    slope: "derivative",
    extra: [[HOSTILE_TEXT, HOSTILE_TEXT]],
  });
  const numbers = (
    ["int8", "uint8", "int16", "uint16", "int32", "uint32", "float", "double", "timestamp"] as const
  ).map((type) => ({ host: name, meta: createMeta(type, type), value: 1 }));
  return createView([{ host: name, meta, value: HOSTILE_TEXT }, ...numbers], index);
};
const hostileSummary: ClusterSummary = {
  hostsUp: 0,
  hostsDown: 0,
  metrics: [
    {
      meta: createMeta(HOSTILE_TEXT, "float", { units: HOSTILE_TEXT, extra: [[HOSTILE_TEXT, HOSTILE_TEXT]] }),
      sum: 0,
      num: 0,
      decimals: 0,
    },
  ],
};

export const documents: [string, () => string][] = [
  ["empty", () => wrapInDocument("")],
  [
    "with hostile names",
    () =>
      wrapInDocument(
        formatGridOpen(HOSTILE_TEXT, HOSTILE_TEXT, NOW_MS) + renderCluster(createHostileView()) + GRID_CLOSE,
      ),
  ],
  [
    "with summaries with hostile names",
    () => {
      const { facts, name } = createHostileView().index;
      const inner = [...writeClusterSummary(name, facts, hostileSummary, NOW_MS), ...writeSummaryBody(SUMMARY)];
      return wrapInDocument(formatGridOpen("g", "http://a/", NOW_MS) + inner.join("") + GRID_CLOSE);
    },
  ],
  [
    "with captured content",
    () => wrapInDocument(renderCluster(recordFixture("gmond-8649.xml", 1_795_289_045).sink.view("probe"))),
  ],
];
