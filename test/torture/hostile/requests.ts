import { systemClock } from "../../../core/base/clock.js";
import { QueryGenerator } from "../../core/promql/peer/generated-queries.js";
import type { SeededRandom } from "../../support/seeded-random.js";
import { CALM_HOSTS, type SitePorts } from "./site.js";

const MUTATION_ALPHABET = Buffer.from("=&?%*/-:.0123456789smhd+{}[]()\"'<>\u0000\r\n\t \u00ff", "latin1");

const nestExpression = (count: number, inner: string, outer: (inner: string) => string): string =>
  count === 0 ? inner : nestExpression(count - 1, outer(inner), outer);

/** Queries that would take minutes or use gigabytes of memory if fully evaluated. */
const EXPENSIVE_QUERIES = [
  "max_over_time(load[1d:1ms])",
  "max_over_time(load[12h:1ms])",
  "sum(max_over_time(max_over_time(load[1h:1s])[1h:1s]))",
  'count({__name__=~".+"}) by (__name__, host)',
  'topk(100000, {__name__=~".*"}) * on() group_left() count({host=~".*"})',
  nestExpression(24, "load", (x) => `label_join(${x},"a","","a","a","host")`),
  `count(label_replace(load,"b","x","host","(.*x?){900}z"))`,
  `load{host=~"${"(a|b?c*)*".repeat(900)}"}`,
  `count_values("v", {__name__=~".+"} % 997)`,
  nestExpression(500, "load", (x) => `(${x})`),
  nestExpression(200, "load", (x) => `-abs(${x} + 1)`),
  "quantile_over_time(0.5, load[10000w])",
  "load offset -99999999w",
  "load @ 1e300",
  `load${"{".repeat(5_000)}`,
  `"${"\\u0000".repeat(5_000)}"`,
];

/** Malicious or nonsensical names and values. */
const HOSTILE_STRINGS = [
  "",
  "*",
  "..",
  "../../../../etc/passwd",
  "/etc/shadow",
  "__proto__",
  "constructor",
  "hasOwnProperty",
  "\u0000",
  "a\r\nSet-Cookie: a=b",
  "\u001b[2J",
  "\u202e\ud83d\udd25",
  "%",
  "%00",
  "%c0%ae",
  "'\"><script>",
  "-n",
  "0",
  "-1",
  "1e400",
  "-1e400",
  "NaN",
  "99999999999999999999",
  "0x10",
  "9007199254740993",
  "1ms",
  "-99999999h",
  "up",
  "ALERTS",
  "planned_absence",
  "__name__",
  "__SummaryInfo__",
  "grate-collector",
  "x".repeat(3_000),
];

const QUERY_LINES = [
  ["grate:2/changes", { since: "i1-1", cluster: "calm" }],
  ["grate:2/changes", {}],
  ["grate:2/history", { cluster: "calm", host: "n1", metric: "load", from: "-1h", to: "-1m", step: "15s" }],
  ["grate:2/history", { cluster: "calm", host: "*", metric: "load", from: "-1d", step: "1h", merge: "hosts" }],
  ["grate:2/history", { cluster: "channel", host: "*", metric: "temp", from: "-49000s", step: "1s", hold: "50000s" }],
  ["grate:2/metadata", { cluster: "calm", hosts: "yes" }],
  ["grate:2/series", { match: 'load or {host="n1"}', from: "-1h" }],
  ["grate:2/series", { label: "host" }],
  ["grate:2/pick", { count: "1000", cores: "1", memory: "1", gpus: "0", by: "memory", whole: "yes" }],
  ["grate:2/pick", { hosts: "*[1-9]*?,n1", except: "n2", where: "load < 5" }],
  ["grate:2/alerts", { events: "1000", before: "700" }],
  ["grate:2/triggers", { nearest: "yes" }],
  ["grate:2/status", { dtd: "yes" }],
  ["grate:2/ganglia", { cluster: "calm", host: "n1", metric: "load" }],
  ["grate:2/ganglia", { filter: "summary" }],
  ["/calm/n1/load", {}],
  ["/channel", { filter: "summary" }],
  ["/", {}],
] as const;

const RANGE = { from: "-1h", to: "-1m", step: "15" };

/** Viewer paths. `%` is a placeholder for a name. */
const PAGES = [
  ["/", {}],
  ["/host/calm/%", {}],
  ["/alerts", { range: "30d" }],
  ["/explore", { query: "load" }],
  ["/runbooks/%", {}],
  ["/assets/%", {}],
  ["/api/v1/overview", { metric: "load" }],
  ["/api/v1/clusters/%/places", {}],
  ["/api/v1/clusters/%/totals", RANGE],
  ["/api/v1/hosts/calm/%", {}],
  ["/api/v1/hosts/calm/%/history", RANGE],
  ["/api/v1/chart", { query: "load", ...RANGE }],
  ["/api/v1/history", { cluster: "calm", host: "n1", metric: "load", ...RANGE }],
  ["/api/v1/alerts", { before: "100" }],
  ["/api/v1/triggers", {}],
  ["/api/v1/runbooks", { name: "host-down" }],
  ["/api/v1/disagreements", {}],
  ["/api/v1/jobs", { find: "a", limit: "10" }],
  ["/api/v1/timeline", { from: "-1h", to: "-0s", cluster: "calm" }],
  ["/api/v1/incidents", { from: "-1h", to: "-0s" }],
  ["/api/v1/incidents/%/history", { from: "-1h" }],
  ["/api/v1/status", {}],
] as const;

const IMAGES = [
  ["/api/v1/chart.svg", { strip: "cpu", cluster: "calm", host: "n1", from: "-1h", width: "2000", height: "1200" }],
  ["/api/v1/chart.png", { query: "load", from: "-1h", width: "400", height: "100", scale: "1", title: "a", tz: "UTC" }],
  ["/graph.php", { c: "calm", h: "n1", m: "load", r: "hour", z: "large", x: "10", n: "0", title: "a" }],
  ["/ganglia/graph.php", { c: "calm", g: "cpu_report", cs: "-1h", ce: "now", z: "small" }],
  ["/graph.php", { aggregate: "1", "hreg[]": "n.*", "mreg[]": "load", gtype: "line", csv: "1" }],
  ["/graph.php", { c: "calm", h: "n1", m: "load", r: "year", json: "1" }],
] as const;

const PROMETHEUS = [
  ["/query", { query: "load", time: "", timeout: "5s", limit: "10" }],
  ["/query_range", { query: "load", start: "-", end: "", step: "15", timeout: "5s" }],
  ["/series", { "match[]": "load", start: "", end: "" }],
  ["/labels", { "match[]": 'load{host="n1"}' }],
  ["/label/%/values", { "match[]": "load", limit: "10" }],
  ["/metadata", { metric: "load", limit: "10" }],
  ["/rules", { type: "alert", "rule_name[]": "beat" }],
  ["/alerts", {}],
  ["/targets", { state: "active" }],
  ["/format_query", { query: "load" }],
] as const;

const ACTIONS = [
  ["/silence", { hosts: ["x1"], clusters: ["nowhere"], forMs: 60_000, why: "maintenance" }],
  ["/silence/preview", { hosts: ["x[1-9]"], forMs: 3_600_000, why: "maintenance" }],
  ["/silence/end", { id: "1" }],
  ["/acknowledge", { incident: "1-1", version: 1, note: "seen", forMs: 60_000 }],
  ["/command/resume", { command: "drain" }],
  ["/forget", { hosts: ["x1"], cluster: "nowhere", isPreview: true }],
  ["/notify-test", { receiver: "nobody-at-all" }],
  ["/jobs/erase-user", { user: "nobody-at-all" }],
] as const;

type Template = readonly [path: string, parameters: Readonly<Record<string, string>>];

/** Generates valid requests for every port, as well as variants with hostile values. */
export class RequestGenerator {
  readonly #random: SeededRandom;
  readonly #queries: QueryGenerator;
  readonly #ports: SitePorts;
  readonly #token: string;
  #count = 0;

  constructor(random: SeededRandom, ports: SitePorts, token: string) {
    this.#random = random;
    this.#queries = new QueryGenerator(random);
    this.#ports = ports;
    this.#token = token;
  }

  queryLine(): string {
    if (this.#random.chance(0.3))
      return `grate:2/query?${this.#formatParameters({ expr: this.promQl(), ...this.#pickRangeParameters() })}\n`;
    return this.#random.chance(0.1)
      ? this.#formatHttpRequest(this.#ports.query, this.#pickAddress(QUERY_LINES.slice(-4)))
      : `${this.#pickAddress(QUERY_LINES)}\n`;
  }

  page(): string {
    return this.#formatHttpRequest(this.#ports.viewer, this.#pickAddress(PAGES));
  }

  image(): string {
    return this.#formatHttpRequest(this.#ports.viewer, this.#pickAddress(IMAGES));
  }

  /** Returns a request that opens an event stream. */
  stream(): string {
    const address = this.#pickAddress([["/api/v1/events", { since: "i1-1", metric: "load" }]]);
    return this.#formatHttpRequest(this.#ports.viewer, address, "accept: text/event-stream\r\n");
  }

  prometheus(): string {
    const random = this.#random;
    const [path, named] = random.pick(PROMETHEUS);
    const nowS = Math.floor(systemClock.nowMs() / 1_000);
    const filled = Object.entries({ ...named } as Record<string, string>).map(([key, value]) => {
      if (key === "query" || key === "match[]") return [key, this.promQl()];
      if (value === "-") return [key, `${nowS - random.pick([60, 3_600, 86_400, 1e9])}`];
      return [key, value || `${nowS}`];
    });
    const parameters = this.#formatParameters(Object.fromEntries(filled));
    const address = `/prometheus/api/v1${this.#fillName(path)}`;
    if (random.chance(0.7)) return this.#formatHttpRequest(this.#ports.viewer, `${address}?${parameters}`);
    const headers = `content-type: application/x-www-form-urlencoded\r\ncontent-length: ${parameters.length}\r\n`;
    return this.#formatHttpRequest(this.#ports.viewer, address, headers, "POST") + parameters;
  }

  control(): string {
    const random = this.#random;
    const headers = random.chance(0.7) ? `authorization: Bearer ${this.#token}\r\nx-grate-user: somebody\r\n` : "";
    if (random.chance(0.5)) {
      const readPaths = [
        "/livez",
        "/readyz",
        "/metrics",
        "/status",
        "/jobs",
        "/scheduler",
        "/idle",
        "/explain",
        "/alerts",
      ];
      return this.#formatHttpRequest(
        this.#ports.control,
        this.#pickAddress([[random.pick(readPaths), { host: "n1", events: "10" }]]),
        headers,
      );
    }
    const [path, body] = random.pick(ACTIONS);
    const text = JSON.stringify(this.#corruptBody(body));
    const type = `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(text)}\r\n`;
    return this.#formatHttpRequest(this.#ports.control, path, headers + type, "POST") + text;
  }

  promQl(): string {
    const random = this.#random;
    if (random.chance(0.03)) return random.pick(EXPENSIVE_QUERIES);
    const text = this.#queries.query(this.#count++);
    return random.chance(0.2)
      ? Buffer.from(random.mutate(Buffer.from(text), MUTATION_ALPHABET)).toString("latin1")
      : text;
  }

  /** Returns the request truncated or with some bytes changed. */
  corrupt(request: string): Uint8Array {
    const bytes = Buffer.from(request);
    return this.#random.chance(0.5)
      ? bytes.subarray(0, this.#random.below(bytes.length))
      : this.#random.mutate(bytes.subarray(0, 4_000), MUTATION_ALPHABET);
  }

  #pickRangeParameters(): Record<string, string> {
    return this.#random.chance(0.5) ? {} : { start: this.#random.pick(["-1h", "-1d", "-10000d"]), step: "15s" };
  }

  #corruptBody(body: Readonly<Record<string, unknown>>): unknown {
    const random = this.#random;
    const key = random.pick(Object.keys(body));
    // Avoid "*", which would legitimately silence every alert.
    const text = random.pick(HOSTILE_STRINGS).replace("*", "?");
    const value = random.pick<unknown>([text, [text], Number(text), null, { [text]: text }, undefined]);
    return random.chance(0.6) ? { ...body, [key]: key === "hosts" && value === undefined ? [] : value } : body;
  }

  #pickAddress(templates: readonly Template[]): string {
    const [path, named] = this.#random.pick(templates);
    const parameters = this.#formatParameters(named);
    return this.#fillName(path) + (parameters === "" ? "" : `?${parameters}`);
  }

  #fillName(path: string): string {
    const name = this.#random.chance(0.6) ? this.#random.pick(CALM_HOSTS) : this.#random.pick(HOSTILE_STRINGS);
    return path.replace("%", () => encodeURIComponent(name));
  }

  /** Formats query parameters. Half of the time, one parameter is hostile, missing or repeated. */
  #formatParameters(named: Readonly<Record<string, string>>): string {
    const random = this.#random;
    const all = Object.entries(named);
    if (all.length > 0 && random.chance(0.5)) {
      const at = random.below(all.length);
      const [key] = all[at] as [string, string];
      const hostile: [string, string] = [
        random.chance(0.9) ? key : random.pick(HOSTILE_STRINGS),
        random.pick(HOSTILE_STRINGS),
      ];
      all.splice(at, random.below(2), ...(random.chance(0.9) ? [hostile] : []));
    }
    return all.map(([key, value]) => `${encodeURIComponent(key)}=${encodeURIComponent(value)}`).join("&");
  }

  #formatHttpRequest(port: number, address: string, headers = "", method = "GET"): string {
    return `${method} ${address} HTTP/1.1\r\nhost: 127.0.0.1:${port}\r\nconnection: close\r\n${headers}\r\n`;
  }
}
