import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../../../core/model/hosts/columns.js";
import { newHostFacts } from "../../../../core/model/hosts/host.js";
import type { MetricMeta, MetricType } from "../../../../core/model/hosts/metric.js";
import type { ClusterSummary } from "../../../../core/model/hosts/summary.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import {
  DOCUMENT_HEAD,
  GANGLIA_XML_CLOSE,
  GRID_CLOSE,
  gangliaXmlOpen,
  gridOpen,
  type Selection,
  writeCluster,
  writeClusterSummary,
  writeSummaryBody,
} from "../../../../core/wire/ganglia/xml-writer.js";
import { type FixtureName, fixture } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";
export const NOW_MS = 1_700_000_000_000;

export interface Cell {
  readonly host: string;
  readonly meta: MetricMeta;
  readonly value: number | string;
  readonly ageS?: number;
  readonly decimals?: number;
}

export function metaOf(name: string, type: MetricType, more: Partial<MetricMeta> = {}): MetricMeta {
  return { name, type, units: "", slope: "both", tmaxS: 60, dmaxS: 0, extra: [], ...more };
}

/** Creates a view; hosts are in the order of their cells. */
export function viewOf(cells: readonly Cell[], index = new ClusterIndex("c"), describe = true): ClusterView {
  const columns: Column[] = [];
  for (const { host, meta, value, ageS = 0, decimals = 0 } of cells) {
    const row = index.row(host);
    const kind = typeof value === "number" ? "number" : "text";
    const column = index.column(meta.name, kind);
    if (describe) index.describeMetric(row, column, meta);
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
    const made = columns[column] as Column;
    made.timesMs[row] = NOW_MS - ageS * 1_000;
    if (made.kind === "number") {
      made.values[row] = value as number;
      made.decimals[row] = decimals;
    } else {
      (made.texts as string[])[row] = value as string;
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

export const written = (view: ClusterView, select?: Selection) => [...writeCluster(view, NOW_MS, select)].join("");
export const whole = (content: string) => DOCUMENT_HEAD + gangliaXmlOpen("1.0", "gmetad") + content + GANGLIA_XML_CLOSE;

export const HOSTILE = `<&>"' ]]> \u0000\u0007\u007f\u0085 é 中 🖥 \ud800 \uffff\t\n %n <!-- --> &amp; &#1;`;

export const SUMMARY: ClusterSummary = {
  hostsUp: 2,
  hostsDown: 1,
  metrics: [
    { meta: metaOf("load_one", "float", { units: " ", extra: [["GROUP", "load"]] }), sum: 1.25, num: 2, decimals: 2 },
    { meta: metaOf("bytes", "float", { slope: "derivative" }), sum: 7, num: 1, decimals: 0 },
  ],
};

export function recordedFixture(name: FixtureName, nowS: number): { sink: RecordingSink } {
  const sink = new RecordingSink();
  new GangliaXmlReader({ source: "test", sink }).read(fixture(name), nowS * 1_000);
  return { sink };
}

export const hostile = () => {
  const index = new ClusterIndex("c <&>\"' é 🖥");
  index.setFacts({ owner: HOSTILE, latlong: HOSTILE, url: HOSTILE });
  const name = `h <&>"' é 🖥`;
  index.describeHost(index.row(name), {
    ...newHostFacts(name),
    ip: HOSTILE,
    tags: HOSTILE,
    location: HOSTILE,
  });
  const meta = metaOf(`m <&>"' é 🖥`, "string", { units: HOSTILE, slope: "derivative", extra: [[HOSTILE, HOSTILE]] });
  const numbers = (
    ["int8", "uint8", "int16", "uint16", "int32", "uint32", "float", "double", "timestamp"] as const
  ).map((type) => ({ host: name, meta: metaOf(type, type), value: 1 }));
  return viewOf([{ host: name, meta, value: HOSTILE }, ...numbers], index);
};
const hostileSummary: ClusterSummary = {
  hostsUp: 0,
  hostsDown: 0,
  metrics: [
    { meta: metaOf(HOSTILE, "float", { units: HOSTILE, extra: [[HOSTILE, HOSTILE]] }), sum: 0, num: 0, decimals: 0 },
  ],
};

export const documents: [string, () => string][] = [
  ["empty", () => whole("")],
  ["with hostile names", () => whole(gridOpen(HOSTILE, HOSTILE, NOW_MS) + written(hostile()) + GRID_CLOSE)],
  [
    "with summaries with hostile names",
    () => {
      const { facts, name } = hostile().index;
      const inner = [...writeClusterSummary(name, facts, hostileSummary, NOW_MS), ...writeSummaryBody(SUMMARY)];
      return whole(gridOpen("g", "http://a/", NOW_MS) + inner.join("") + GRID_CLOSE);
    },
  ],
  ["with captured content", () => whole(written(recordedFixture("gmond-8649.xml", 1_795_289_045).sink.view("probe")))],
];
