/**
 * All current subjects of values (hosts, sources, the collector) as rows of one table for all clusters. The collector's own
 * series about a host share the host's row, so that `up` and `load_one` can be matched without comparing labels.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { HostFacts } from "../../core/model/hosts/host.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import type { Labels } from "../../core/promql/labels.js";
import { Rows } from "../../core/promql/rows.js";

export interface Span {
  readonly view: ClusterView;
  /** Rows in the cluster's table, and the row in the universe for each. */
  readonly tableRows: Int32Array;
  readonly rows: Int32Array;
}

export class Universe {
  readonly rows: Rows;
  readonly spans: readonly Span[];
  readonly #rowByKey = new Map<string, number>();
  /** Rows of additional series about a host, by the host's key. */
  readonly #parts = new Map<string, number[]>();
  readonly #hosts: readonly (HostFacts | undefined)[][];
  /** Version of the labels. */
  readonly #version: number;

  constructor(views: readonly ClusterView[], labels: HostLabels) {
    const all: Labels[] = [];
    // The collector's own cluster comes last, so that its series about hosts join the hosts' rows.
    const clusters = ordered(views);
    this.#hosts = clusters.map((view) => Array.from({ length: view.rowCount }, (_, row) => hostAt(view, row)));
    this.spans = clusters.map((view, i) => {
      const [tableRows, rows]: [number[], number[]] = [[], []];
      this.#hosts[i]?.forEach((host, tableRow) => {
        if (host === undefined) return;
        tableRows.push(tableRow);
        rows.push(this.#rowOf(labels.of(view.index.name, host), all));
      });
      return { view, tableRows: Int32Array.from(tableRows), rows: Int32Array.from(rows) };
    });
    this.rows = new Rows(all);
    this.#version = labels.version;
  }

  /** @param all new labels are added to it */
  #rowOf(identity: Labels, all: Labels[]): number {
    const hostKey = identityKey(identity);
    const ofHost = all[this.#rowByKey.get(hostKey) ?? -1];
    // If a recording rule describes a part of the host, its series gets a row of its own.
    const isPart = ofHost !== undefined && [...identity.entries()].some(([name, value]) => ofHost.get(name) !== value);
    const key = isPart ? exactKey(identity) : hostKey;
    return getOrInsert(this.#rowByKey, key, () => {
      const row = all.push(identity) - 1;
      if (key !== hostKey) getOrInsert(this.#parts, hostKey, () => []).push(row);
      return row;
    });
  }

  /** Whether the hosts and their descriptions are unchanged. */
  isOf(views: readonly ClusterView[], labels: HostLabels): boolean {
    const now = ordered(views);
    return (
      labels.version === this.#version &&
      now.length === this.spans.length &&
      now.every((view, i) => {
        const before = this.#hosts[i] as (HostFacts | undefined)[];
        if (this.spans[i]?.view !== view || view.rowCount !== before.length) return false;
        for (let row = 0; row < before.length; row++) if (hostAt(view, row) !== before[row]) return false;
        return true;
      })
    );
  }

  /** @returns the row of the host or other subject with these labels; undefined if there is none */
  find(labels: Labels): number | undefined {
    return this.#rowByKey.get(exactKey(labels)) ?? this.#rowByKey.get(identityKey(labels));
  }

  /** @returns rows of additional series about the same host, such as the states from its scheduler */
  partsOf(labels: Labels): readonly number[] {
    return this.#parts.get(identityKey(labels)) ?? [];
  }
}

const ordered = (views: readonly ClusterView[]) => [
  ...views.filter(({ index }) => index.name !== SELF_CLUSTER),
  ...views.filter(({ index }) => index.name === SELF_CLUSTER),
];

/** Only current hosts: the row of a deleted host stays for a while. */
function hostAt(view: ClusterView, row: number): HostFacts | undefined {
  return (view.reportedMs[row] as number) > 0 ? view.index.host(row) : undefined;
}

/** Cluster and name identify a host, whatever its other labels. */
function identityKey(labels: Labels): string {
  const [cluster, host] = [labels.get("cluster"), labels.get("host")];
  return cluster !== "" && host !== "" ? `${cluster}\0${host}` : exactKey(labels);
}

const exactKey = (labels: Labels) => `\0${labels.key}`;

export interface KnownHost {
  readonly labels: Labels;
  readonly facts: HostFacts;
  /** Time of its last report, epoch ms. */
  readonly seenMs: number;
}

/** The hosts of all clusters, without the collector's own series. */
export function* knownHosts(views: readonly ClusterView[], labels: HostLabels): Generator<KnownHost> {
  for (const { index, rowCount, reportedMs } of views) {
    if (index.name === SELF_CLUSTER) continue;
    for (let row = 0; row < rowCount; row++) {
      const facts = index.host(row);
      if (facts !== undefined) yield { labels: labels.of(index.name, facts), facts, seenMs: reportedMs[row] as number };
    }
  }
}
