/** A FrameSink that computes digests of everything it receives, cheaply enough for a million documents. */
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../core/model/hosts/frame.js";
import { nameFault } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";

/** Mutated documents keep adding clusters; beyond this number, all of them are forgotten. */
const CLUSTERS_MAX = 100;

export class DigestSink implements FrameSink {
  /** Covers everything since the last begin(), by name, independent of rows and columns. */
  digest = 0;
  /** Covers only hosts, metrics and their values, not times. */
  values = 0;
  cells = 0;
  seen = 0;
  readonly summaries: ReportedSummary[] = [];
  /** Results that no reader may produce. */
  readonly faults: string[] = [];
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
    const known = this.#indexes.get(clusterName);
    if (known !== undefined) return known;
    if (nameFault(clusterName) !== undefined) return undefined;
    const made = new ClusterIndex(clusterName);
    this.#indexes.set(clusterName, made);
    return made;
  }

  accept(frame: Frame): void {
    const { index } = frame;
    for (let i = 0; i < frame.count; i++) {
      const host = index.host(frame.rows[i] as number);
      const { name, kind } = index.columnFacts(frame.columns[i] as number);
      if (host === undefined) this.faults.push("a cell of a row that is free");
      const value = frame.values[i] as number;
      const timeMs = frame.timesMs[i] as number;
      this.#text(index.name, host?.name ?? "", name);
      if (kind === "text") this.#text(frame.texts[value] ?? "missing");
      else this.#numbers(value);
      this.#numbers(frame.decimals[i] as number);
      this.#times(timeMs);
      if (value === Number.POSITIVE_INFINITY || value === Number.NEGATIVE_INFINITY) this.faults.push("infinity");
      if (!(timeMs > 0 && timeMs <= frame.timeMs + 2_000)) this.faults.push(`a value of time ${timeMs}`);
    }
    for (let i = 0; i < frame.seenCount; i++) {
      const name = index.host(frame.seenRows[i] as number)?.name ?? "";
      this.digest = textInto(this.digest, name);
      this.#times(frame.seenTimesMs[i] as number);
    }
    this.cells += frame.count;
    this.seen += frame.seenCount;
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.summaries.push(summaries);
    const { name, summary } = summaries;
    this.#text(name);
    this.#numbers(summary.hostsUp, summary.hostsDown);
    for (const { meta, sum, num } of summary.metrics) {
      this.#text(meta.name);
      this.#numbers(sum, num);
      if (!Number.isFinite(sum) || !(num >= 0)) this.faults.push(`sum ${sum} of ${num}`);
    }
  }

  #numbers(...numbers: readonly number[]): void {
    for (const number of numbers) {
      this.#double[0] = number;
      this.digest = this.#doubleInto(this.digest);
      this.values = this.#doubleInto(this.values);
    }
  }

  #times(timeMs: number): void {
    this.#double[0] = timeMs;
    this.digest = this.#doubleInto(this.digest);
  }

  #text(...texts: readonly string[]): void {
    for (const text of texts) {
      this.digest = textInto(this.digest, text);
      this.values = textInto(this.values, text);
    }
  }

  #doubleInto(digest: number): number {
    return mix(mix(digest, this.#words[0] as number), this.#words[1] as number);
  }
}

function textInto(digest: number, text: string): number {
  let mixed = mix(digest, text.length);
  for (let i = 0; i < text.length; i++) mixed = mix(mixed, text.charCodeAt(i));
  return mixed;
}

function mix(digest: number, word: number): number {
  const mixed = Math.imul(digest ^ word, 0x01000193);
  return mixed ^ (mixed >>> 15);
}
