/** Reads many series from an archive, one period at a time; series by series if the archive can do no better. */

import { codeOf } from "../../core/base/errors.js";
import type {
  Archive,
  ManyBucketsQuery,
  ManyNames,
  ManyQuery,
  NamedBuckets,
  NamedSeries,
} from "../../core/model/history/archive.js";
import type { HeldAt } from "../../core/model/history/held-at.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { DAY_MS } from "../../core/model/util/duration.js";

/** One metric of 1,000 hosts, sampled every 15 s, has 5.8 million samples a day: about 100 ms in the store's thread. */
const PIECE_MS = DAY_MS;
/** The means of long ranges mostly come from stored sums, so joining pieces would take as long as reading them. */
const MEANS_PIECE_MS = 3 * PIECE_MS;
/** A period with too many samples for the archive is halved, down to this. */
const PIECE_MS_MIN = 10 * 60_000;
const TOO_MUCH = "storage-too-much";
/** For a single series: 10 MB at a time at one sample per second. */
const SINGLE_PIECE_MS = 7 * PIECE_MS;

export interface OlderQuery {
  readonly names: ManyNames;
  readonly fromMs: number;
  readonly toMs: number;
  /** By name: an earlier end of that series. */
  readonly endsMs?: ReadonlyMap<string, number> | undefined;
  /** Names to read one by one if the archive can do no better. */
  readonly known: () => Iterable<string>;
  /** No further piece is read once it aborts. */
  readonly signal: AbortSignal | undefined;
}

export type OlderPiece = { readonly series: readonly NamedSeries[] } | { readonly buckets: NamedBuckets };

export interface OlderTaken {
  /** Limit for all pieces together; the piece that exceeds it may be the last. */
  readonly samplesMax?: number;
  /** Numbers that do not matter at these times may be left out. */
  readonly heldAt?: HeldAt | undefined;
  /** Asks for numbers in buckets, if the archive supports them; at most this many cells. */
  readonly buckets?: Omit<ManyBucketsQuery, keyof ManyQuery> | undefined;
}

/** Pieces in order of time. */
export async function* readOlder(archive: Archive, query: OlderQuery, wanted: OlderTaken): AsyncGenerator<OlderPiece> {
  const { names, endsMs, signal } = query;
  const isSingle = names.host !== undefined && names.metric !== undefined;
  let pieceMs = isSingle ? SINGLE_PIECE_MS : wanted.buckets?.isMeanOnly ? MEANS_PIECE_MS : PIECE_MS;
  const coverage = query.fromMs < query.toMs ? await archive.coverage() : undefined;
  if (coverage === undefined) return;
  // The coverage includes its last instant.
  const endMs = Math.min(query.toMs, coverage.toMs + 1);
  let samplesLeft = wanted.samplesMax ?? Number.MAX_SAFE_INTEGER;
  for (let fromMs = Math.max(query.fromMs, coverage.fromMs), toMs = fromMs; fromMs < endMs; fromMs = toMs) {
    if (signal?.aborted === true) return;
    toMs = Math.min(fromMs + pieceMs, endMs);
    const part: ManyQuery = { ...names, fromMs, toMs, endsMs };
    if (wanted.buckets !== undefined) {
      const buckets = await archive.bucketMany?.({ ...part, ...wanted.buckets });
      if (buckets !== undefined) {
        yield { buckets };
        continue;
      }
    }
    const { heldAt } = wanted;
    let series: readonly NamedSeries[];
    try {
      const many = isSingle ? undefined : await archive.readMany?.({ ...part, samplesMax: samplesLeft, heldAt });
      series = many ?? (await readEach(archive, part, query, samplesLeft));
    } catch (error) {
      if (codeOf(error) !== TOO_MUCH || pieceMs <= PIECE_MS_MIN) throw error;
      pieceMs /= 2;
      toMs = fromMs;
      continue;
    }
    for (const one of series) samplesLeft -= one.series.timesMs.length;
    yield { series };
  }
}

async function readEach(
  archive: Archive,
  { cluster, host, metric, fromMs, toMs, endsMs, isText }: ManyQuery,
  { known, signal }: OlderQuery,
  samplesMax: number,
): Promise<NamedSeries[]> {
  const found: NamedSeries[] = [];
  let samples = 0;
  for (const name of known()) {
    if (signal?.aborted === true || samples > samplesMax) break;
    const endMs = Math.min(toMs, endsMs?.get(name) ?? toMs);
    if (fromMs >= endMs) continue;
    const key: SeriesKey = { cluster, host: host ?? name, metric: metric ?? name };
    const series = await archive.read({ key, fromMs, toMs: endMs, isText });
    if (series === undefined) continue;
    found.push({ name, series });
    samples += series.timesMs.length;
  }
  return found;
}
