/**
 * Request lines: `grate:2/<verb>?key=value&key=value`, with percent-encoded values. They cannot be confused with a path
 * on Ganglia's query port, which begins with a slash.
 */
import { COMPARISONS, type Comparison } from "../../model/history/difference.js";
import { quoteName } from "../../model/hosts/names.js";
import {
  createChoiceParser,
  createCountParser,
  createDurationParser,
  parseExpression,
  parseHostList,
  parseName,
  parseSince,
  parseSummary,
  parseTimePoint,
  parseYesNo,
  type ReaderPosition,
  RequestError,
  RequestValues,
  type TimePoint,
} from "./request-values.js";
import { formatSeconds } from "./seconds.js";

export { type ReaderPosition, resolveTimeMs, type TimePoint } from "./request-values.js";

/** The beginning of every request line. */
export const REQUEST_PREFIX = "grate:";
const VERSIONED_PREFIX = `${REQUEST_PREFIX}2/`;

/** The maximum value of `wait`. */
export const WAIT_MS_MAX = 30_000;
/** Maximum number of events in one response. */
export const EVENTS_MAX = 1_000;
const EVENTS_DEFAULT = 50;

export const PICK_ORDERS = ["cores", "memory", "random"] as const;
export type PickOrder = (typeof PICK_ORDERS)[number];

export const NOW: TimePoint = Object.freeze({ agoMs: 0 });

/** Defines how a request property is parsed from, and written to, the keys of a request line. */
interface Field<T> {
  readonly take: (values: RequestValues) => T;
  readonly write: (value: T) => Readonly<Record<string, string>>;
}

interface Codec<T> {
  readonly parse: (text: string, key: string) => T;
  readonly format: (value: T) => string;
}

function required<T>(key: string, { parse, format }: Codec<T>): Field<T> {
  return { take: (values) => values.takeRequired(key, parse), write: (value) => ({ [key]: format(value) }) };
}

/**
 * Defines an optional field.
 * @param defaultValue used if the key is absent, and never written
 */
function optional<T, Standard>(key: string, { parse, format }: Codec<T>, defaultValue: Standard): Field<T | Standard> {
  return {
    take: (values) => values.take(key, parse) ?? defaultValue,
    write: (value) => (value === defaultValue ? {} : { [key]: format(value as T) }),
  };
}

const NAME: Codec<string> = { parse: parseName, format: String };
const EXPRESSION: Codec<string> = { parse: parseExpression, format: String };
const TIME: Codec<TimePoint> = { parse: parseTimePoint, format: formatTimePoint };
const BOOLEAN: Codec<boolean> = { parse: parseYesNo, format: () => "yes" };
const SUMMARY: Codec<boolean> = { parse: parseSummary, format: () => "summary" };
const SINCE: Codec<ReaderPosition> = { parse: parseSince, format: ({ instance, frame }) => `${instance}-${frame}` };
const DURATION: Codec<number> = { parse: createDurationParser(1), format: formatLength };
const WAIT: Codec<number> = { parse: createDurationParser(0, WAIT_MS_MAX), format: formatLength };
const HOSTS: Codec<string> = { parse: parseHostList, format: String };
const createCountCodec = (max?: number, min?: number): Codec<number> => ({
  parse: createCountParser(max, min),
  format: String,
});

const LEVELS = ["cluster", "host", "metric"] as const;
/** The cluster, host and metric; trailing components may be omitted. */
const PATH: Field<readonly string[]> = {
  take(values) {
    const names = LEVELS.map((key) => values.take(key, parseName));
    const path = names.filter((name) => name !== undefined);
    if (path.some((name, i) => name !== names[i])) {
      throw new RequestError(
        "the request names a host or metric without its parent, expected cluster, host and metric in that order",
      );
    }
    return path;
  },
  write: (path) => Object.fromEntries(path.map((name, i) => [LEVELS[i], name])),
};
/** The fields of each verb. A new verb needs a row in docs/reference/limits.md; see test/deploy/limits.slow.test.ts. */
const FIELDS = {
  changes: {
    /** If omitted, the entire current state is returned. */
    since: optional("since", SINCE, undefined),
    /** How long to wait for changes, ms. */
    waitMs: optional("wait", WAIT, 0),
    /** If omitted, all clusters are included. */
    cluster: optional("cluster", NAME, undefined),
  },
  history: {
    cluster: required("cluster", NAME),
    host: required("host", NAME),
    /** If omitted, all numeric metrics of the host are returned, aggregated by step. */
    metric: optional("metric", NAME, undefined),
    /** Selects the samples with from <= time < to. */
    from: required("from", TIME),
    to: optional("to", TIME, NOW),
    /** Bucket width in ms. If omitted, raw samples are returned. */
    stepMs: optional("step", DURATION, undefined),
  },
  /** Lists the metrics. */
  metadata: {
    /** If omitted, all clusters are included. */
    cluster: optional("cluster", NAME, undefined),
    /** Whether to list hosts too. */
    hosts: optional("hosts", BOOLEAN, false),
  },
  /** Evaluates a PromQL expression. */
  query: {
    expression: required("expr", EXPRESSION),
    /** The first evaluation time. If omitted, the expression is evaluated only at `end`. */
    start: optional("start", TIME, undefined),
    /** The last evaluation time. */
    end: optional("end", TIME, NOW),
    /** Interval between evaluations in ms. Required if `start` is set. */
    stepMs: optional("step", DURATION, undefined),
  },
  /** Lists the series that have a value between `from` and `to`. */
  series: {
    /** Selectors joined by "or". If omitted, all series match. */
    match: optional("match", EXPRESSION, undefined),
    from: optional<TimePoint, TimePoint>("from", TIME, { atMs: 0 }),
    to: optional("to", TIME, NOW),
    /**
     * The label whose distinct values to return. Use `__name__` for metric names, or LABEL_NAMES for all label names.
     */
    label: optional("label", NAME, undefined),
  },
  /** Ranks metrics by how much they changed in a time range. */
  difference: {
    cluster: required("cluster", NAME),
    /** If omitted, the entire cluster and all servers are included. */
    host: optional("host", NAME, undefined),
    from: required("from", TIME),
    to: optional("to", TIME, NOW),
    comparison: optional<Comparison, Comparison>(
      "cmp",
      { parse: createChoiceParser(COMPARISONS), format: String },
      "before",
    ),
  },
  /** Recommends hosts with free capacity, and temporarily reserves that capacity. */
  pick: {
    count: optional("count", createCountCodec(1_000, 1), 1),
    /**
     * `cores`, `memoryMb` and `gpus` specify the free capacity required on each host. If `cores` is omitted, one free
     * core is required, and the response reports every free core as a slot.
     */
    cores: optional("cores", createCountCodec(100_000, 1), undefined),
    memoryMb: optional("memory", createCountCodec(), 0),
    gpus: optional("gpus", createCountCodec(1_000), 0),
    by: optional<PickOrder, PickOrder>("by", { parse: createChoiceParser(PICK_ORDERS), format: String }, "cores"),
    /** Comma-separated host name patterns. */
    hosts: optional("hosts", HOSTS, undefined),
    /** Comma-separated names of hosts to exclude; patterns are not supported. */
    except: optional("except", HOSTS, undefined),
    where: optional("where", EXPRESSION, undefined),
    /** Whether to reserve all slots of the recommended hosts, as needed for an MPI host file. */
    isWhole: optional("whole", BOOLEAN, false),
  },
  alerts: {
    /** Number of most recent events to include. */
    events: optional("events", createCountCodec(EVENTS_MAX), EVENTS_DEFAULT),
    /** Includes only events whose sequence number is below this value. */
    before: optional("before", createCountCodec(), undefined),
  },
  /** Lists the active triggers. If `nearest` is set, also reports how close each trigger is to its threshold. */
  triggers: { nearest: optional("nearest", BOOLEAN, false) },
  status: {},
  /** Requests a document in Ganglia's own format. */
  ganglia: { path: PATH, summary: optional("filter", SUMMARY, false) },
  /** These verbs describe the response formats: `dtd` for XML, `schema` for JSON. */
  dtd: {},
  schema: {},
};

/** A special label value that requests all label names instead of the values of one label. */
export const LABEL_NAMES = "*";

type Verb = keyof typeof FIELDS;
export const VERBS: readonly string[] = Object.keys(FIELDS);

type FieldValue<F> = F extends Field<infer T> ? T : never;
type Properties<F> = {
  readonly [K in keyof F as undefined extends FieldValue<F[K]> ? never : K]: FieldValue<F[K]>;
} & {
  readonly [K in keyof F as undefined extends FieldValue<F[K]> ? K : never]?: FieldValue<F[K]> | undefined;
};
type RequestFor<V extends Verb> = { readonly verb: V } & Properties<(typeof FIELDS)[V]>;

export type QueryPortRequest = { [V in Verb]: RequestFor<V> }[Verb];
export type ChangesRequest = RequestFor<"changes">;
export type HistoryRequest = RequestFor<"history">;
export type MetadataRequest = RequestFor<"metadata">;
export type QueryRequest = RequestFor<"query">;
export type SeriesRequest = RequestFor<"series">;
export type DifferenceRequest = RequestFor<"difference">;
export type PickRequest = RequestFor<"pick">;
export type AlertsRequest = RequestFor<"alerts">;
export type GangliaRequest = RequestFor<"ganglia">;

/** An invalid request, with an explanation for the client. */
export interface InvalidRequest {
  readonly verb: "fault";
  readonly message: string;
}

/** Parses a request line without its terminator. Returns an InvalidRequest for an invalid line instead of throwing. */
export function parseRequest(line: string): QueryPortRequest | InvalidRequest {
  try {
    return parse(line);
  } catch (error) {
    if (error instanceof RequestError) return { verb: "fault", message: error.message };
    throw error;
  }
}

function parse(line: string): QueryPortRequest {
  if (!line.startsWith(VERSIONED_PREFIX)) {
    throw new RequestError(`the request ${quoteName(line)} has an unknown version, expected ${VERSIONED_PREFIX}<verb>`);
  }
  const queryStart = line.indexOf("?");
  const verb = line.slice(VERSIONED_PREFIX.length, queryStart < 0 ? line.length : queryStart);
  const values = new RequestValues(queryStart < 0 ? "" : line.slice(queryStart + 1));
  if (!Object.hasOwn(FIELDS, verb)) {
    const [last, ...others] = VERBS.toReversed();
    throw new RequestError(`unknown verb ${quoteName(verb)}, expected ${others.reverse().join(", ")} or ${last}`);
  }
  const entries = getFields(verb as Verb).map(([name, field]) => [name, field.take(values)]);
  const request: QueryPortRequest = { verb, ...Object.fromEntries(entries) };
  checkCombinations(request);
  values.rejectUnknownKeys();
  return request;
}

function getFields(verb: Verb): [name: string, field: Field<unknown>][] {
  return Object.entries(FIELDS[verb]);
}

/** Rejects combinations of keys that are meaningless, such as `start` without `step`. */
function checkCombinations(request: QueryPortRequest): void {
  if (request.verb === "history" && request.metric === undefined && request.stepMs === undefined) {
    throw new RequestError("expected either metric=<name> or step=<duration>");
  }
  if (request.verb === "query" && (request.start === undefined) !== (request.stepMs === undefined)) {
    throw new RequestError("expected start=<time> and step=<duration> together; omit both for an instant query");
  }
}

/** Formats a request as a line without a terminator; the inverse of parseRequest. */
export function formatRequest(request: QueryPortRequest): string {
  const values: Readonly<Record<string, unknown>> = request;
  const pairs = getFields(request.verb)
    .flatMap(([name, field]) => Object.entries(field.write(values[name])))
    .map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  return `${VERSIONED_PREFIX}${request.verb}${pairs.length > 0 ? `?${pairs.join("&")}` : ""}`;
}

function formatTimePoint(point: TimePoint): string {
  return "atMs" in point ? formatSeconds(point.atMs) : `-${formatLength(point.agoMs)}`;
}

function formatLength(lengthMs: number): string {
  return `${lengthMs}ms`;
}
