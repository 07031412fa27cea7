/**
 * Schema for the collector's top-level configuration keys: `window`, `window-memory`, `spill-every`, `forget-after`,
 * `sync`, `limits` and `serve`. Keys have the same names as in the file. Durations are parsed to ms and sizes to bytes.
 */

import { z } from "zod";
import { address, allowedHostNames, duration, hostPatterns, size } from "../core/config/fields.js";
import { hostNamesSchema } from "../core/config/host-names.js";
import { requireControlTls, tlsServer } from "../core/config/tls.js";
import { DEFAULT_INDEX_LIMITS } from "../core/model/hosts/cluster-index.js";
import { UNSPECIFIED } from "../core/model/hosts/host.js";
import { findNameProblem } from "../core/model/hosts/names.js";
import { DAY_MS } from "../core/model/util/duration.js";
import { DEFAULT_QUERY_LIMITS } from "../core/promql/run.js";
import { jobsSchema } from "./jobs/config.js";
import { peopleShape } from "./people/config.js";
import { poolsSchema } from "./pick/config.js";

/**
 * Maximum length of an allowlist. A longer list would be impractical to maintain, and every entry is checked on every
 * connection.
 */
const ALLOWLIST_LENGTH_MAX = 256;

/**
 * Allowed range for memory settings. Less than 16 MiB cannot hold even one frame of a large cluster, and more than a
 * terabyte must be a typo.
 */
const MEMORY_LIMITS = { minBytes: 2 ** 24, maxBytes: 2 ** 40 } as const;

const createNetworkSchema = () =>
  z.union(
    [z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()],
    'expected an address or a network such as "10.0.0.7", "10.0.0.0/16" or "fd00::/8"',
  );

const createLimitSchema = (max: number, defaultValue: number) => z.number().int().min(1).max(max).default(defaultValue);

/** Creates the schema for the equivalent of gmetad's gridname, which accepts any valid name. */
const createGridNameSchema = () =>
  z
    .string()
    .superRefine((text, context) => {
      const problem = findNameProblem(text);
      if (problem !== undefined)
        context.addIssue({ code: "custom", message: `${problem}, expected a name such as "Physics"` });
    })
    .prefault(UNSPECIFIED);

const INVALID_AUTHORITY_MESSAGE = 'expected the URL of a web front-end such as "http://monitor.example.org/ganglia/"';

const createAuthoritySchema = () =>
  z
    .string()
    .max(1_024)
    .regex(/^https?:\/\/[^\s/]+(\/\S*)?$/, INVALID_AUTHORITY_MESSAGE);

const serveSchema = z
  .strictObject({
    dump: address()
      .prefault("127.0.0.1:8661")
      .describe("The port that sends the whole XML document to each client, like gmetad's port 8651"),
    query: address()
      .prefault("127.0.0.1:8662")
      .describe(
        "The query port, which sends XML in response to a request line, like gmetad's port 8652; the viewer and commands connect here too",
      ),
    control: address()
      .prefault("127.0.0.1:8663")
      .describe("The control port, which handles health checks, metrics and change requests over HTTP"),
    allow: z
      .array(createNetworkSchema())
      .max(ALLOWLIST_LENGTH_MAX)
      .default([])
      .describe("Addresses or networks that may connect to `dump` and `query`; loopback is always allowed"),
    names: allowedHostNames().describe(
      "Additional host names that browsers use to reach the query port; IP addresses and localhost always work",
    ),
    grid: createGridNameSchema().describe("Name of the grid, like gmetad's gridname"),
    authority: createAuthoritySchema()
      .optional()
      .describe(
        "URL of this grid's web front-end, like gmetad's authority setting; defaults to http://<host name>/ganglia/",
      ),
    tls: tlsServer().optional().describe("Mutual TLS on all three ports, except for connections from this machine"),
  })
  .superRefine(requireControlTls("serve"))
  .prefault({})
  .describe("The collector's ports");

/**
 * Default cell limit: enough for 10,000 hosts with 200 metrics each, plus 50% headroom. That many cells use 150 MB of
 * memory, or up to 500 MB if they are spread over a thousand small clusters.
 */
const DEFAULT_CELL_LIMIT = 3_000_000;

/** Maximum time that the client waits for a query response (see viewer/client/query-client.ts). */
const QUERY_TIME_MAX_MS = 10 * 60_000;

const queryLimitsSchema = z
  .strictObject({
    series: createLimitSchema(10_000_000, DEFAULT_QUERY_LIMITS.seriesMax).describe(
      "Maximum number of series that a selector may match",
    ),
    samples: createLimitSchema(10_000_000_000, DEFAULT_QUERY_LIMITS.samplesMax).describe(
      "Maximum number of samples that a query may read or compute; each sample uses 16 bytes of memory",
    ),
    steps: createLimitSchema(1_000_000, DEFAULT_QUERY_LIMITS.stepsMax).describe(
      "Maximum number of evaluation steps; the Prometheus API never accepts more than 11000",
    ),
    time: duration({ minMs: 1_000, maxMs: QUERY_TIME_MAX_MS })
      .prefault(`${DEFAULT_QUERY_LIMITS.timeoutMs / 1_000}s`)
      .describe("Maximum duration of a query"),
  })
  .prefault({})
  .describe("Limits for each PromQL query");

const limitsSchema = z
  .strictObject({
    clusters: createLimitSchema(100_000, 1_000).describe(
      "Maximum number of clusters; additional clusters are rejected",
    ),
    hosts: createLimitSchema(1_000_000, DEFAULT_INDEX_LIMITS.hostsMax).describe("Maximum number of hosts per cluster"),
    metrics: createLimitSchema(65_536, DEFAULT_INDEX_LIMITS.columnsMax).describe(
      "Maximum number of metrics per cluster",
    ),
    cells: createLimitSchema(1_000_000_000, DEFAULT_CELL_LIMIT).describe(
      "Maximum number of values (hosts x metrics), summed over all clusters",
    ),
    queries: queryLimitsSchema,
  })
  .prefault({})
  .describe("Limits on the data that the collector retains and the resources that a query may use");

/** The collector's configuration keys, which are spread into the top-level schema. */
export const collectorShape = {
  window: duration({ minMs: 60_000, maxMs: 30 * DAY_MS })
    .optional()
    .describe("How much history is kept in memory (default: 10m)"),
  "window-memory": size()
    .refine(
      (bytes) => bytes >= MEMORY_LIMITS.minBytes && bytes <= MEMORY_LIMITS.maxBytes,
      "out of range, expected 16M to 1T",
    )
    .prefault("256M")
    .describe("Memory limit for history; when usage nears the limit, history is written to the stores early"),
  "spill-every": duration({ minMs: 10_000, maxMs: DAY_MS })
    .prefault("10m")
    .describe("How often history in memory is written to the stores"),
  "forget-after": duration({ minMs: DAY_MS, maxMs: 3650 * DAY_MS })
    .prefault("7d")
    .describe(
      "How long to keep showing a host or cluster that has stopped reporting or is no longer listed by any source",
    ),
  "ask-silent-hosts": z
    .boolean("expected true or false")
    .default(true)
    .describe("Send an empty datagram to hosts that stop reporting, to check whether they are still running"),
  sync: duration({ minMs: 100, maxMs: 60_000 })
    .prefault("1s")
    .describe("How much recent data may be lost in a power failure"),
  limits: limitsSchema,
  labels: z
    .record(
      z
        .string()
        .regex(/^(?!(?:cluster|host|value|__name__)$)[A-Za-z_][A-Za-z0-9_]*$/, "expected a label name such as rack"),
      z.record(z.string().min(1).max(512), hostPatterns()),
    )
    .default({})
    .describe('Host labels for queries and triggers, for example rack: { r1: "node[001-040]" }'),
  "host-names": hostNamesSchema,
  jobs: jobsSchema,
  pools: poolsSchema,
  serve: serveSchema,
  ...peopleShape,
};

export const collectorSchema = z.strictObject(collectorShape);

export type CollectorConfig = z.output<typeof collectorSchema>;
export type ServeConfig = CollectorConfig["serve"];
