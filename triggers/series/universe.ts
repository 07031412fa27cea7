import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { HostFacts } from "../../core/model/hosts/host.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import type { Labels } from "../../core/promql/labels.js";
import { Rows } from "../../core/promql/rows.js";

export interface Span {
  readonly view: ClusterView;
  /** Rows in the cluster's table and their corresponding rows in the universe. */
  readonly tableRows: Int32Array;
  readonly rows: Int32Array;
}

/**
 * A single table across all clusters with one row for each entity that currently has values (hosts, sources and the
 * collector). The collector's own series about a host share the host's row, so that `up` and `load_one` can be matched
 * without comparing labels.
 */
export class Universe {
  readonly rows: Rows;
  readonly spans: readonly Span[];
  readonly #rowByKey = new Map<string, number>();
  /** Row numbers of additional per-host series (such as scheduler states), keyed by host. */
  readonly #parts = new Map<string, number[]>();
  readonly #hosts: readonly (HostFacts | undefined)[][];
  /** Version of the host labels. */
  readonly #version: number;

  constructor(views: readonly ClusterView[], labels: HostLabels) {
    const allLabels: Labels[] = [];
    // Process the collector's own cluster last, so that its per-host series reuse the hosts' rows.
    const clusters = sortSelfLast(views);
    this.#hosts = clusters.map((view) => Array.from({ length: view.rowCount }, (_, row) => getHostAt(view, row)));
    this.spans = clusters.map((view, i) => {
      const [tableRows, rows]: [number[], number[]] = [[], []];
      this.#hosts[i]?.forEach((host, tableRow) => {
        if (host === undefined) return;
        tableRows.push(tableRow);
        rows.push(this.#getOrAddRow(labels.of(view.index.name, host), allLabels));
      });
      return { view, tableRows: Int32Array.from(tableRows), rows: Int32Array.from(rows) };
    });
    this.rows = new Rows(allLabels);
    this.#version = labels.version;
  }

  /**
   * Finds or creates the row for a set of labels.
   * @param allLabels the labels of all rows; a new row is appended to this array
   */
  #getOrAddRow(identity: Labels, allLabels: Labels[]): number {
    const hostKey = getIdentityKey(identity);
    const hostLabels = allLabels[this.#rowByKey.get(hostKey) ?? -1];
    // A recorded series that describes a component of the host gets its own row.
    const isPart =
      hostLabels !== undefined && [...identity.entries()].some(([name, value]) => hostLabels.get(name) !== value);
    const key = isPart ? getExactKey(identity) : hostKey;
    return getOrInsert(this.#rowByKey, key, () => {
      const row = allLabels.push(identity) - 1;
      if (key !== hostKey) getOrInsert(this.#parts, hostKey, () => []).push(row);
      return row;
    });
  }

  /** Whether the hosts and their descriptions are unchanged. */
  isUpToDate(views: readonly ClusterView[], labels: HostLabels): boolean {
    const current = sortSelfLast(views);
    return (
      labels.version === this.#version &&
      current.length === this.spans.length &&
      current.every((view, i) => {
        const previous = this.#hosts[i] as (HostFacts | undefined)[];
        if (this.spans[i]?.view !== view || view.rowCount !== previous.length) return false;
        for (let row = 0; row < previous.length; row++) if (getHostAt(view, row) !== previous[row]) return false;
        return true;
      })
    );
  }

  /** Returns the row of the host or other subject with these labels, or undefined if there is none. */
  find(labels: Labels): number | undefined {
    return this.#rowByKey.get(getExactKey(labels)) ?? this.#rowByKey.get(getIdentityKey(labels));
  }

  /** Returns the rows of additional series about the same host, such as its scheduler states. */
  getPartRows(labels: Labels): readonly number[] {
    return this.#parts.get(getIdentityKey(labels)) ?? [];
  }
}

const sortSelfLast = (views: readonly ClusterView[]) => [
  ...views.filter(({ index }) => index.name !== SELF_CLUSTER),
  ...views.filter(({ index }) => index.name === SELF_CLUSTER),
];

/**
 * Returns the host in the given row, or undefined if it has been deleted. Rows of deleted hosts are not freed
 * immediately.
 */
function getHostAt(view: ClusterView, row: number): HostFacts | undefined {
  return (view.reportedMs[row] as number) > 0 ? view.index.host(row) : undefined;
}

/** Returns a key that identifies a host by cluster and name, regardless of its other labels. */
function getIdentityKey(labels: Labels): string {
  const [cluster, host] = [labels.get("cluster"), labels.get("host")];
  return cluster !== "" && host !== "" ? `${cluster}\0${host}` : getExactKey(labels);
}

const getExactKey = (labels: Labels) => `\0${labels.key}`;

export interface KnownHost {
  readonly labels: Labels;
  readonly facts: HostFacts;
  /** Time of the host's last report, in epoch ms. */
  readonly seenMs: number;
}

/** Yields the hosts of all clusters, excluding the collector's own series. */
export function* listKnownHosts(views: readonly ClusterView[], labels: HostLabels): Generator<KnownHost> {
  for (const { index, rowCount, reportedMs } of views) {
    if (index.name === SELF_CLUSTER) continue;
    for (let row = 0; row < rowCount; row++) {
      const facts = index.host(row);
      if (facts !== undefined) yield { labels: labels.of(index.name, facts), facts, seenMs: reportedMs[row] as number };
    }
  }
}

/** Returns when a host was last heard, in epoch ms, or undefined if it is unknown. */
export function getSeenMs(views: readonly ClusterView[], cluster: string, host: string): number | undefined {
  const view = views.find(({ index }) => index.name === cluster);
  return view?.reportedMs[view.index.findRow(host)] || undefined;
}

/** Upper limit on the time between a host's last report and the start of its silence. */
const HEARTBEAT_MS_MAX = 60_000;

/**
 * Returns when a host's next report is or was due, in epoch ms, or undefined if the host is unknown. This is the latest
 * time at which a silent host can have stopped.
 */
export function getReportDueMs(views: readonly ClusterView[], cluster: string, host: string): number | undefined {
  const view = views.find(({ index }) => index.name === cluster);
  if (view === undefined) return undefined;
  const row = view.index.findRow(host);
  const facts = getHostAt(view, row);
  return facts && (view.reportedMs[row] as number) + Math.min(facts.tmaxS * 1_000, HEARTBEAT_MS_MAX);
}
