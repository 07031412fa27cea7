/** Configuration of the source that reads exporters, as Prometheus does. */

import { z } from "zod";
import { duration, name, secret, shownName, size } from "../../core/config/fields.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import { basicAuth } from "../../core/config/http.js";
import { serverName, tlsClient } from "../../core/config/tls.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { ADDRESS_EXPECTED } from "../../core/net/address.js";
import type { AccessConfig } from "./access.js";
import { addressOf, EXPORTERS_MAX, HOST, isEncrypted, type TargetsConfig, withHost } from "./targets.js";

/** Metrics about the exporters themselves, buckets of histograms, and creation times of counters. */
const DROPPED = ["go_*", "process_*", "promhttp_*", "scrape_*", "*_bucket", "*_created"];

const SIZE_EXPECTED = "out of range, expected 64K to 1G";

const TARGETS_EXPECTED = 'expected "node[01-40]:9100", or a list of such texts';

const CA_EXPECTED = "expected the absolute path of a PEM file with the certificates of the exporters' authority";

const lists = () =>
  z
    .union([z.string(), z.array(z.string()).min(1).max(1_000)], TARGETS_EXPECTED)
    .transform((value) => (typeof value === "string" ? [value] : value));

const patterns = (standard: readonly string[]) =>
  z
    .array(z.string().min(1).max(512), 'expected a list of names such as ["node_cpu_*"]')
    .max(1_000)
    .default([...standard]);

export const openMetricsSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("openmetrics").describe("Scrapes Prometheus exporters"),
    cluster: shownName().describe("The cluster of the hosts that the exporters measure"),
    job: shownName().optional().describe("The label job of all its series; the source's name by default"),
    targets: lists().optional().describe('Exporters that run on the host they measure: "node[01-40]:9100"'),
    path: z
      .string()
      .regex(/^\/[^\s#]*$/, 'expected a path such as "/metrics"')
      .default("/metrics")
      .describe("Path on the targets"),
    url: z
      .string()
      .optional()
      .describe('An exporter for other hosts: "http://gateway:9290/ipmi?target={{ host }}-bmc"'),
    hosts: z.string().optional().describe('With `url`: the hosts that it measures, such as "node[01-40]"'),
    every: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("15s").describe("Time between two scrapes"),
    timeout: duration({ minMs: 100, maxMs: 600_000 })
      .prefault("10s")
      .describe("Time limit for one target, including its whole response"),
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
      .describe("Samples per target; the rest of a longer response is ignored"),
    metrics: patterns(["*"]).describe("Names of metrics to read; * is any text"),
    drop: patterns(DROPPED).describe("Names of metrics to leave out"),
    "drop-labels": patterns([])
      .unwrap()
      .optional()
      .describe(
        "Names of labels to leave out; by default, those of GPUs that follow from the host and the GPU's number",
      ),
    "up-while-answering": z
      .boolean("expected true or false")
      .optional()
      .describe(
        "Whether a response shows that the host is up; by default true for targets, false for url, which may query a BMC",
      ),
    "basic-auth": basicAuth().optional().describe("For exporters with a password"),
    "bearer-token": secret().optional().describe("For exporters that require a token"),
    tls: tlsClient().optional(),
    ca: z
      .string(CA_EXPECTED)
      .startsWith("/", CA_EXPECTED)
      .optional()
      .describe("The CA of the exporters' certificates, if they require none from Grate"),
    "server-name": serverName(),
  })
  .superRefine((source, context) => {
    const [key, message] = targetsFault(source) ?? accessFault(source) ?? [];
    if (key !== undefined) context.addIssue({ code: "custom", message, path: [key] });
  })
  .transform((source) => ({
    ...source,
    "up-while-answering": source["up-while-answering"] ?? source.url === undefined,
  }));

/** @returns the faulty key and what was expected; undefined if there is no fault */
function accessFault(source: AccessConfig & { readonly tls?: object | undefined }): [string, string] | undefined {
  if (source["basic-auth"] !== undefined && source["bearer-token"] !== undefined) {
    return ["bearer-token", "expected basic-auth or bearer-token, not both"];
  }
  if (source.ca !== undefined && source.tls !== undefined) {
    return ["ca", "tls has a ca of its own, expected one of them"];
  }
  if (source["server-name"] !== undefined && source.ca === undefined) {
    return ["server-name", "needs ca; with tls, set tls.server-name instead"];
  }
  return undefined;
}

export type OpenMetricsConfig = z.output<typeof openMetricsSchema>;

const URL_EXPECTED =
  'expected a URL such as "http://gateway:9290/ipmi?target={{ host }}-bmc", without user and password';

/** Checks the exporters. @returns the faulty key and what was expected; undefined if there is no fault */
function targetsFault(config: TargetsConfig): [string, string] | undefined {
  const { targets, url, hosts } = config;
  if ((targets === undefined) === (url === undefined)) return ["targets", "expected targets, or url with hosts"];
  if ((url === undefined) !== (hosts === undefined)) return ["hosts", "expected url and hosts together"];
  const key = hosts === undefined ? "targets" : "hosts";
  const lists = (targets ?? [hosts ?? ""]).map((list) => expandHosts(list, EXPORTERS_MAX) ?? []);
  const names = lists.flat();
  if (lists.some(({ length }) => length === 0) || names.length > EXPORTERS_MAX) {
    return [key, `expected up to ${EXPORTERS_MAX} of them without wildcards, such as "node[01-40]"`];
  }
  if (url !== undefined) {
    const fault = urlFault(url, names[0] ?? "", isEncrypted(config));
    return fault === undefined ? undefined : ["url", fault];
  }
  const bad = names.find((text) => addressOf(text) === undefined);
  return bad === undefined ? undefined : [key, `${JSON.stringify(bad)}: expected ${ADDRESS_EXPECTED}`];
}

function urlFault(url: string, host: string, isTls: boolean): string | undefined {
  if (url.search(HOST) < 0) return `${URL_EXPECTED}: it has no {{ host }}`;
  const made = withHost(url, host);
  if (!URL.canParse(made)) return URL_EXPECTED;
  const { protocol, username, password } = new URL(made);
  if (!/^https?:$/.test(protocol) || username !== "" || password !== "") return URL_EXPECTED;
  return isTls && protocol === "http:" ? "tls and ca are for addresses that begin with https://" : undefined;
}
