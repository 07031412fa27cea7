/** Configuration of the source that scrapes Prometheus exporters. */

import { z } from "zod";
import { displayName, duration, name, secret, size } from "../../core/config/fields.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import { basicAuth } from "../../core/config/http.js";
import { serverName, tlsClient } from "../../core/config/tls.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { ADDRESS_EXPECTED } from "../../core/net/address.js";
import { expectedHosts } from "../expected-hosts.js";
import type { AccessConfig } from "./access.js";
import {
  EXPORTERS_MAX,
  HOST_PLACEHOLDER,
  isEncrypted,
  parseTargetAddress,
  type TargetsConfig,
  withHost,
} from "./targets.js";

/** Metrics that are dropped by default: the exporters' own metrics, histogram buckets, and counter creation times. */
const DEFAULT_DROP_PATTERNS = ["go_*", "process_*", "promhttp_*", "scrape_*", "*_bucket", "*_created"];

const SIZE_EXPECTED = "out of range, expected 64K to 1G";

const TARGETS_EXPECTED = 'expected "node[01-40]:9100", or a list of such strings';

const CA_EXPECTED = "expected the absolute path of a PEM file containing the exporters' CA certificates";

const createTargetsSchema = () =>
  z
    .union([z.string(), z.array(z.string()).min(1).max(1_000)], TARGETS_EXPECTED)
    .transform((value) => (typeof value === "string" ? [value] : value));

const createPatternsSchema = (defaults: readonly string[]) =>
  z
    .array(z.string().min(1).max(512), 'expected a list of names such as ["node_cpu_*"]')
    .max(1_000)
    .default([...defaults]);

export const openMetricsSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("openmetrics").describe("Scrapes Prometheus exporters"),
    cluster: displayName().describe("The cluster that the monitored hosts belong to"),
    job: displayName()
      .optional()
      .describe("Value of the `job` label on all series from this source; defaults to the source's name"),
    targets: createTargetsSchema()
      .optional()
      .describe('Addresses of exporters that run on the hosts they monitor, such as "node[01-40]:9100"'),
    path: z
      .string()
      .regex(/^\/[^\s#]*$/, 'expected a path such as "/metrics"')
      .default("/metrics")
      .describe("URL path to scrape on each target"),
    url: z
      .string()
      .optional()
      .describe(
        'URL of an exporter that monitors other hosts, such as "http://gateway:9290/ipmi?target={{ host }}-bmc"',
      ),
    hosts: z.string().optional().describe('Hosts to monitor through the exporter at `url`, such as "node[01-40]"'),
    expected: expectedHosts(),
    every: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("15s").describe("Interval between scrapes"),
    timeout: duration({ minMs: 100, maxMs: 600_000 })
      .prefault("10s")
      .describe("Timeout for scraping one target, including reading the response"),
    "size-limit": size()
      .refine((bytes) => bytes >= 2 ** 16 && bytes <= 2 ** 30, SIZE_EXPECTED)
      .prefault("16M")
      .describe("Maximum size of a response; larger ones are rejected"),
    "sample-limit": z
      .number()
      .int()
      .min(1)
      .max(1_000_000)
      .default(10_000)
      .describe("Maximum number of samples per target; the rest of a longer response is ignored"),
    metrics: createPatternsSchema(["*"]).describe("Names of metrics to read; * matches any string"),
    drop: createPatternsSchema(DEFAULT_DROP_PATTERNS).describe("Names of metrics to drop"),
    "drop-labels": createPatternsSchema([])
      .unwrap()
      .optional()
      .describe("Names of labels to drop; by default, GPU labels that are implied by the host and the GPU number"),
    "up-while-answering": z
      .boolean("expected true or false")
      .optional()
      .describe(
        "Treat a host as up while its exporter responds. Defaults to true with `targets`, and to false with `url` because that exporter may be querying a BMC",
      ),
    "basic-auth": basicAuth().optional().describe("Credentials for exporters that require a password"),
    "bearer-token": secret().optional().describe("Token for exporters that require bearer authentication"),
    tls: tlsClient().optional(),
    ca: z
      .string(CA_EXPECTED)
      .startsWith("/", CA_EXPECTED)
      .optional()
      .describe(
        "The CA that signed the exporters' certificates, for exporters that do not require a client certificate",
      ),
    "server-name": serverName(),
  })
  .superRefine((source, context) => {
    const [key, message] = findTargetsProblem(source) ?? findAccessProblem(source) ?? [];
    if (key !== undefined) context.addIssue({ code: "custom", message, path: [key] });
  })
  .transform((source) => ({
    ...source,
    "up-while-answering": source["up-while-answering"] ?? source.url === undefined,
  }));

/**
 * Validates the credentials and TLS settings.
 * @returns the invalid key and an error message, or undefined if the settings are valid
 */
function findAccessProblem(source: AccessConfig & { readonly tls?: object | undefined }): [string, string] | undefined {
  if (source["basic-auth"] !== undefined && source["bearer-token"] !== undefined) {
    return ["bearer-token", "basic-auth and bearer-token are mutually exclusive"];
  }
  if (source.ca !== undefined && source.tls !== undefined) {
    return ["ca", "ca and tls are mutually exclusive, because tls has its own ca"];
  }
  if (source["server-name"] !== undefined && source.ca === undefined) {
    return ["server-name", "requires ca; with tls, set tls.server-name instead"];
  }
  return undefined;
}

export type OpenMetricsConfig = z.output<typeof openMetricsSchema>;

const URL_EXPECTED =
  'expected a URL such as "http://gateway:9290/ipmi?target={{ host }}-bmc", without a user name or password';

/**
 * Validates the scrape targets.
 * @returns the invalid key and an error message, or undefined if the targets are valid
 */
function findTargetsProblem(config: TargetsConfig): [string, string] | undefined {
  const { targets, url, hosts } = config;
  if ((targets === undefined) === (url === undefined))
    return ["targets", "exactly one of targets or url (with hosts) is required"];
  if ((url === undefined) !== (hosts === undefined)) return ["hosts", "url and hosts must be set together"];
  const key = hosts === undefined ? "targets" : "hosts";
  const lists = (targets ?? [hosts ?? ""]).map((list) => expandHosts(list, EXPORTERS_MAX) ?? []);
  const names = lists.flat();
  if (lists.some(({ length }) => length === 0) || names.length > EXPORTERS_MAX) {
    return [key, `expected up to ${EXPORTERS_MAX} entries without wildcards, such as "node[01-40]"`];
  }
  if (url !== undefined) {
    const problem = findUrlProblem(url, names[0] ?? "", isEncrypted(config));
    return problem === undefined ? undefined : ["url", problem];
  }
  const invalid = names.find((text) => parseTargetAddress(text) === undefined);
  return invalid === undefined ? undefined : [key, `${JSON.stringify(invalid)}: expected ${ADDRESS_EXPECTED}`];
}

function findUrlProblem(url: string, host: string, isTls: boolean): string | undefined {
  if (url.search(HOST_PLACEHOLDER) < 0) return `${URL_EXPECTED}: {{ host }} is missing`;
  const expanded = withHost(url, host);
  if (!URL.canParse(expanded)) return URL_EXPECTED;
  const { protocol, username, password } = new URL(expanded);
  if (!/^https?:$/.test(protocol) || username !== "" || password !== "") return URL_EXPECTED;
  return isTls && protocol === "http:" ? "tls and ca apply only to URLs that begin with https://" : undefined;
}
