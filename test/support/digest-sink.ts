import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../core/model/hosts/frame.js";
import { findNameProblem } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";

/**
 * Maximum number of clusters. Mutated documents keep adding clusters, so the sink discards all clusters when it reaches
 * this limit.
 */
const CLUSTERS_MAX = 100;

/** A FrameSink that computes digests of everything it receives, cheaply enough for a million documents. */
export class DigestSink implements FrameSink {
  /**
   * Digest of everything received since the last begin(). The digest uses names, so it does not depend on row and
   * column numbers.
   */
  digest = 0;
  /** Digest of the hosts, metrics and values, excluding timestamps. */
  values = 0;
  cells = 0;
  seen = 0;
  readonly summaries: ReportedSummary[] = [];
  /** Invalid results that a reader must never produce. */
  readonly violations: string[] = [];
  readonly #indexes = new Map<string, ClusterIndex>();
  readonly #double = new Float64Array(1);
  readonly #words = new Uint32Array(this.#double.buffer);

  begin(): void {
    this.digest = 0;
    this.values = 0;
    this.cells = 0;
    this.seen = 0;
    this.summaries.length = 0;
    if (this.#indexes.size > CLUSTERS_MAX) this.#indexes.clear();
  }

  index(clusterName: string): ClusterIndex | undefined {
    const existing = this.#indexes.get(clusterName);
    if (existing !== undefined) return existing;
    if (findNameProblem(clusterName) !== undefined) return undefined;
    const created = new ClusterIndex(clusterName);
    this.#indexes.set(clusterName, created);
    return created;
  }

  accept(frame: Frame): void {
    const { index } = frame;
    for (let i = 0; i < frame.count; i++) {
      const host = index.host(frame.rows[i] as number);
      const { name, kind } = index.columnFacts(frame.columns[i] as number);
      if (host === undefined) this.violations.push("a cell of a row that is free");
      const value = frame.values[i] as number;
      const timeMs = frame.timesMs[i] as number;
      this.#digestText(index.name, host?.name ?? "", name);
      if (kind === "text") this.#digestText(frame.texts[value] ?? "missing");
      else this.#digestNumbers(value);
      this.#digestNumbers(frame.decimals[i] as number);
      this.#digestTimes(timeMs);
      if (value === Number.POSITIVE_INFINITY || value === Number.NEGATIVE_INFINITY) this.violations.push("infinity");
      if (!(timeMs > 0 && timeMs <= frame.timeMs + 2_000)) this.violations.push(`a value of time ${timeMs}`);
    }
    for (let i = 0; i < frame.seenCount; i++) {
      const name = index.host(frame.seenRows[i] as number)?.name ?? "";
      this.digest = mixText(this.digest, name);
      this.#digestTimes(frame.seenTimesMs[i] as number);
    }
    this.cells += frame.count;
    this.seen += frame.seenCount;
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.summaries.push(summaries);
    const { name, summary } = summaries;
    this.#digestText(name);
    this.#digestNumbers(summary.hostsUp, summary.hostsDown);
    for (const { meta, sum, num } of summary.metrics) {
      this.#digestText(meta.name);
      this.#digestNumbers(sum, num);
      if (!Number.isFinite(sum) || !(num >= 0)) this.violations.push(`sum ${sum} of ${num}`);
    }
  }

  #digestNumbers(...numbers: readonly number[]): void {
    for (const number of numbers) {
      this.#double[0] = number;
      this.digest = this.#mixDouble(this.digest);
      this.values = this.#mixDouble(this.values);
    }
  }

  #digestTimes(timeMs: number): void {
    this.#double[0] = timeMs;
    this.digest = this.#mixDouble(this.digest);
  }

  #digestText(...texts: readonly string[]): void {
    for (const text of texts) {
      this.digest = mixText(this.digest, text);
      this.values = mixText(this.values, text);
    }
  }

  #mixDouble(digest: number): number {
    return mix(mix(digest, this.#words[0] as number), this.#words[1] as number);
  }
}

function mixText(digest: number, text: string): number {
  let mixed = mix(digest, text.length);
  for (let i = 0; i < text.length; i++) mixed = mix(mixed, text.charCodeAt(i));
  return mixed;
}

function mix(digest: number, word: number): number {
  const mixed = Math.imul(digest ^ word, 0x01000193);
  return mixed ^ (mixed >>> 15);
}
