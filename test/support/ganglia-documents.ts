/** Ganglia documents for tests: real captures, and builders for small documents that may contain invalid text. */
import { readFileSync } from "node:fs";

export const FIXTURES = [
  "gmond-8649.xml",
  "gmetad-8651.xml",
  "gmetad-8652-cluster-host.xml",
  "gmetad-8652-filter-summary.xml",
] as const;
export type FixtureName = (typeof FIXTURES)[number];

/** Reads a document captured from Ganglia 3.7.2. */
export function readFixture(name: FixtureName): Buffer {
  return readFileSync(`test/fixtures/ganglia-3.7.2/${name}`);
}

/** Handwritten documents, one or two per Ganglia version. See the README in their directory. */
export const VERSION_FIXTURES = [
  "gmond-2.4.xml",
  "gmond-2.5.xml",
  "gmetad-2.5.xml",
  "gmond-3.0.xml",
  "gmetad-3.0.xml",
  "gmond-3.1.xml",
  "gmetad-3.1.xml",
  "gmond-3.2.xml",
  "gmetad-3.6.xml",
  "federation-3.7.xml",
  "federation-summary-3.7.xml",
] as const;
export type VersionFixtureName = (typeof VERSION_FIXTURES)[number];

/** Reads the handwritten document for a Ganglia version. */
export function readVersionFixture(name: VersionFixtureName): Buffer {
  return readFileSync(`test/fixtures/ganglia-versions/${name}`);
}

/** The timestamp of the generated and version-specific documents, as Unix time in seconds. */
export const LOCALTIME_S = 1_700_000_000;

type Attributes = Readonly<Record<string, string | number>>;

/** Builds an opening tag without its closing bracket. Attribute values are not escaped. */
export function tag(name: string, attributes: Attributes): string {
  const list = Object.entries(attributes).map(([key, value]) => ` ${key}="${value}"`);
  return `<${name}${list.join("")}`;
}

/** Builds a METRIC element, by default a float that is 5 s old. `extra` is the content of its EXTRA_DATA. */
export function metric(name: string, val: string | number, overrides: Attributes = {}, extra = ""): string {
  const attributes = {
    NAME: name,
    VAL: val,
    TYPE: "float",
    UNITS: "",
    TN: 5,
    TMAX: 60,
    DMAX: 0,
    SLOPE: "both",
    ...overrides,
  };
  return `${tag("METRIC", attributes)}>\n<EXTRA_DATA>\n${extra}</EXTRA_DATA>\n</METRIC>\n`;
}

/** Builds a HOST element that last reported 3 s ago. */
export function host(name: string, content = "", overrides: Attributes = {}): string {
  const attributes = {
    NAME: name,
    IP: "10.0.0.1",
    TAGS: "",
    REPORTED: LOCALTIME_S - 3,
    TN: 3,
    TMAX: 20,
    DMAX: 0,
    LOCATION: "unspecified",
    GMOND_STARTED: 1_699_999_000,
    ...overrides,
  };
  return `${tag("HOST", attributes)}>\n${content}</HOST>\n`;
}

/** Builds a CLUSTER element around `content`. */
export function cluster(name: string, content: string, overrides: Attributes = {}): string {
  const attributes = { NAME: name, LOCALTIME: LOCALTIME_S, OWNER: "o", LATLONG: "l", URL: "u", ...overrides };
  return `${tag("CLUSTER", attributes)}>\n${content}</CLUSTER>\n`;
}

/** Builds a GRID element around `content`. */
export function grid(name: string, content: string, overrides: Attributes = {}): string {
  const attributes = { NAME: name, AUTHORITY: "http://a/", LOCALTIME: LOCALTIME_S, ...overrides };
  return `${tag("GRID", attributes)}>\n${content}</GRID>\n`;
}

/** Builds a HOSTS element as gmetad writes it. */
export function hostCounts(up: number | string, down: number | string): string {
  return `${tag("HOSTS", { UP: up, DOWN: down, SOURCE: "gmetad" })}/>\n`;
}

/** Builds a METRICS element, which holds the sum of a metric over `num` hosts. */
export function metricSum(
  name: string,
  sum: number | string,
  num: number | string,
  overrides: Attributes = {},
): string {
  const attributes = {
    NAME: name,
    SUM: sum,
    NUM: num,
    TYPE: "double",
    UNITS: "",
    SLOPE: "both",
    SOURCE: "gmond",
    ...overrides,
  };
  return `${tag("METRICS", attributes)}>\n<EXTRA_DATA>\n</EXTRA_DATA>\n</METRICS>\n`;
}

/** Wraps `content` in an XML declaration and a GANGLIA_XML element. */
export function document(content: string, source = "gmond"): string {
  return `<?xml version="1.0" encoding="ISO-8859-1" standalone="yes"?>\n<GANGLIA_XML VERSION="3.7.2" SOURCE="${source}">\n${content}</GANGLIA_XML>\n`;
}
