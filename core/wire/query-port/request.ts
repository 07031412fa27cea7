/**
 * Request lines: `grate:2/<verb>?key=value&key=value`, with percent-encoded values. They cannot be confused with a path of
 * Ganglia's query port, which begins with a slash.
 */
import { COMPARISONS, type Comparison } from "../../model/history/difference.js";
import { quoteName } from "../../model/hosts/names.js";
import {
  Fault,
  parseChoice,
  parseCount,
  parseExpression,
  parseHostList,
  parseLength,
  parseName,
  parseSince,
  parseSummary,
  parseTimePoint,
  parseYesNo,
  type Since,
  type TimePoint,
  Values,
} from "./request-values.js";
import { formatSeconds } from "./seconds.js";

export { instantMs, type Since, type TimePoint } from "./request-values.js";

/** The beginning of every request line. */
export const EXTENSION_PREFIX = "grate:";
const VERSIONED_PREFIX = `${EXTENSION_PREFIX}2/`;

/** Longest `wait`. */
export const WAIT_MS_MAX = 30_000;
/** Maximum number of events in one answer. */
export const EVENTS_MAX = 1_000;
const EVENTS_DEFAULT = 50;

export const PICK_ORDERS = ["cores", "memory", "random"] as const;
export type PickOrder = (typeof PICK_ORDERS)[number];

export const NOW: TimePoint = Object.freeze({ agoMs: 0 });

/** A property of a request: how it is taken from the keys of a line, and written there. */
interface Field<T> {
  readonly take: (values: Values) => T;
  readonly write: (value: T) => Readonly<Record<string, string>>;
}

interface Kind<T> {
  readonly parse: (text: string, key: string) => T;
  readonly format: (value: T) => string;
}

function required<T>(key: string, { parse, format }: Kind<T>): Field<T> {
  return { take: (values) => values.need(key, parse), write: (value) => ({ [key]: format(value) }) };
}

/** @param standard means the same as no such key, and is not written */
function optional<T, Standard>(key: string, { parse, format }: Kind<T>, standard: Standard): Field<T | Standard> {
  return {
    take: (values) => values.take(key, parse) ?? standard,
    write: (value) => (value === standard ? {} : { [key]: format(value as T) }),
  };
}

const NAME: Kind<string> = { parse: parseName, format: String };
const EXPRESSION: Kind<string> = { parse: parseExpression, format: String };
const TIME: Kind<TimePoint> = { parse: parseTimePoint, format: formatTimePoint };
const YES: Kind<boolean> = { parse: parseYesNo, format: () => "yes" };
const SUMMARY: Kind<boolean> = { parse: parseSummary, format: () => "summary" };
const SINCE: Kind<Since> = { parse: parseSince, format: ({ instance, frame }) => `${instance}-${frame}` };
const LENGTH: Kind<number> = { parse: parseLength(1), format: formatLength };
const WAIT: Kind<number> = { parse: parseLength(0, WAIT_MS_MAX), format: formatLength };
const HOSTS: Kind<string> = { parse: parseHostList, format: String };
const counting = (max?: number, min?: number): Kind<number> => ({ parse: parseCount(max, min), format: String });

const LEVELS = ["cluster", "host", "metric"] as const;
/** Cluster, host and metric, as far as specified. */
const PATH: Field<readonly string[]> = {
  take(values) {
    const names = LEVELS.map((key) => values.take(key, parseName));
    const path = names.filter((name) => name !== undefined);
    if (path.some((name, i) => name !== names[i])) {
      throw new Fault(
        "the request names a host or metric without what contains it, expected cluster, host and metric in this order",
      );
    }
    return path;
  },
  write: (path) => Object.fromEntries(path.map((name, i) => [LEVELS[i], name])),
};
/** All verbs. New ones need a row in docs/reference/limits.md, see test/deploy/limits.slow.test.ts. */
const FIELDS = {
  changes: {
    /** Absent: the whole current state. */
    since: optional("since", SINCE, undefined),
    /** How long to wait for changes, ms. */
    waitMs: optional("wait", WAIT, 0),
    /** Absent: all clusters. */
    cluster: optional("cluster", NAME, undefined),
  },
  history: {
    cluster: required("cluster", NAME),
    host: required("host", NAME),
    /** Absent: all numeric metrics of the host, in steps. */
    metric: optional("metric", NAME, undefined),
    /** Samples with from <= time < to. */
    from: required("from", TIME),
    to: optional("to", TIME, NOW),
    /** Length of a bucket, ms; absent: unaggregated samples. */
    stepMs: optional("step", LENGTH, undefined),
  },
  /** Lists the metrics. */
  metadata: {
    /** Absent: all clusters. */
    cluster: optional("cluster", NAME, undefined),
    /** Whether to list hosts too. */
    hosts: optional("hosts", YES, false),
  },
  /** Evaluates a PromQL expression. */
  query: {
    expression: required("expr", EXPRESSION),
    /** The first evaluation time; absent: `end` is the only one. */
    start: optional("start", TIME, undefined),
    /** The last evaluation time. */
    end: optional("end", TIME, NOW),
    /** Time between evaluations, ms; present if `start` is. */
    stepMs: optional("step", LENGTH, undefined),
  },
  /** Lists series with a value between from and to. */
  series: {
    /** Selectors joined by "or"; absent: all series. */
    match: optional("match", EXPRESSION, undefined),
    from: optional<TimePoint, TimePoint>("from", TIME, { atMs: 0 }),
    to: optional("to", TIME, NOW),
    /** Return the distinct values of this label. `__name__` is the metric's name, LABEL_NAMES the names of all labels. */
    label: optional("label", NAME, undefined),
  },
  /** Ranks what was different in a time range. */
  difference: {
    cluster: required("cluster", NAME),
    /** Absent: the whole cluster and all servers. */
    host: optional("host", NAME, undefined),
    from: required("from", TIME),
    to: optional("to", TIME, NOW),
    comparison: optional<Comparison, Comparison>("cmp", { parse: parseChoice(COMPARISONS), format: String }, "before"),
  },
  /** Recommends hosts with free capacity, and remembers that it did. */
  pick: {
    count: optional("count", counting(1_000, 1), 1),
    /** This and the next two must be free on each host. Absent: one core, but the answer's slots are all free ones. */
    cores: optional("cores", counting(100_000, 1), undefined),
    memoryMb: optional("memory", counting(), 0),
    gpus: optional("gpus", counting(1_000), 0),
    by: optional<PickOrder, PickOrder>("by", { parse: parseChoice(PICK_ORDERS), format: String }, "cores"),
    /** Patterns, separated by commas. */
    hosts: optional("hosts", HOSTS, undefined),
    /** Exact names, separated by commas. */
    except: optional("except", HOSTS, undefined),
    where: optional("where", EXPRESSION, undefined),
    /** Whether the client will use all slots. */
    isWhole: optional("whole", YES, false),
  },
  alerts: {
    /** Number of latest events to include. */
    events: optional("events", counting(EVENTS_MAX), EVENTS_DEFAULT),
    /** Only events with a smaller sequence number. */
    before: optional("before", counting(), undefined),
  },
  /** Lists the active triggers, and how close each is to its limit if `nearest`. */
  triggers: { nearest: optional("nearest", YES, false) },
  status: {},
  /** Requests a document in Ganglia's own format. */
  ganglia: { path: PATH, summary: optional("filter", SUMMARY, false) },
  /** The format of answers: `dtd` for XML, `schema` for JSON. */
  dtd: {},
  schema: {},
};

/** Requests the names of all labels instead of one label's values. */
export const LABEL_NAMES = "*";

type Verb = keyof typeof FIELDS;
export const VERBS: readonly string[] = Object.keys(FIELDS);

type ValueOf<F> = F extends Field<infer T> ? T : never;
type Properties<F> = {
  readonly [K in keyof F as undefined extends ValueOf<F[K]> ? never : K]: ValueOf<F[K]>;
} & {
  readonly [K in keyof F as undefined extends ValueOf<F[K]> ? K : never]?: ValueOf<F[K]> | undefined;
};
type RequestOf<V extends Verb> = { readonly verb: V } & Properties<(typeof FIELDS)[V]>;

export type ExtensionRequest = { [V in Verb]: RequestOf<V> }[Verb];
export type ChangesRequest = RequestOf<"changes">;
export type HistoryRequest = RequestOf<"history">;
export type MetadataRequest = RequestOf<"metadata">;
export type QueryRequest = RequestOf<"query">;
export type SeriesRequest = RequestOf<"series">;
export type DifferenceRequest = RequestOf<"difference">;
export type PickRequest = RequestOf<"pick">;
export type AlertsRequest = RequestOf<"alerts">;
export type GangliaRequest = RequestOf<"ganglia">;

/** An invalid request, with an explanation for the client. */
export interface RequestFault {
  readonly verb: "fault";
  readonly message: string;
}

/** @param line without its line end */
export function parseRequest(line: string): ExtensionRequest | RequestFault {
  try {
    return parse(line);
  } catch (error) {
    if (error instanceof Fault) return { verb: "fault", message: error.message };
    throw error;
  }
}

function parse(line: string): ExtensionRequest {
  if (!line.startsWith(VERSIONED_PREFIX)) {
    throw new Fault(`the request ${quoteName(line)} has an unknown version, expected ${VERSIONED_PREFIX}<verb>`);
  }
  const question = line.indexOf("?");
  const verb = line.slice(VERSIONED_PREFIX.length, question < 0 ? line.length : question);
  const values = new Values(question < 0 ? "" : line.slice(question + 1));
  if (!Object.hasOwn(FIELDS, verb)) {
    const [last, ...others] = VERBS.toReversed();
    throw new Fault(`the verb ${quoteName(verb)} is not known, expected ${others.reverse().join(", ")} or ${last}`);
  }
  const taken = fieldsOf(verb as Verb).map(([name, field]) => [name, field.take(values)]);
  const request: ExtensionRequest = { verb, ...Object.fromEntries(taken) };
  checkTogether(request);
  values.rejectRest();
  return request;
}

function fieldsOf(verb: Verb): [name: string, field: Field<unknown>][] {
  return Object.entries(FIELDS[verb]);
}

/** Some values mean nothing without others. */
function checkTogether(request: ExtensionRequest): void {
  if (request.verb === "history" && request.metric === undefined && request.stepMs === undefined) {
    throw new Fault("the request has neither metric nor step, expected metric=<name> or step=<duration>");
  }
  if (request.verb === "query" && (request.start === undefined) !== (request.stepMs === undefined)) {
    throw new Fault("start or step is alone, expected start=<time> and step=<duration>, or neither for one instant");
  }
}

/** @returns the line without a line end; the inverse of parseRequest */
export function formatRequest(request: ExtensionRequest): string {
  const values: Readonly<Record<string, unknown>> = request;
  const pairs = fieldsOf(request.verb)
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
