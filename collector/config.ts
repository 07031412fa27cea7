/**
 * The collector's part of the configuration: the top-level keys `window`, `window-memory`, `spill-every`, `forget-after`,
 * `sync`, `limits` and `serve`. Keys are named as in the file; values are parsed: durations in ms, sizes in bytes.
 */

import { z } from "zod";
import { address, duration, hostPatterns, ownNames, size } from "../core/config/fields.js";
import { hostNamesSchema } from "../core/config/host-names.js";
import { requireControlTls, tlsServer } from "../core/config/tls.js";
import { DEFAULT_INDEX_LIMITS } from "../core/model/hosts/cluster-index.js";
import { UNSPECIFIED } from "../core/model/hosts/host.js";
import { nameFault } from "../core/model/hosts/names.js";
import { DAY_MS } from "../core/model/util/duration.js";
import { DEFAULT_QUERY_LIMITS } from "../core/promql/run.js";
import { jobsSchema } from "./jobs/config.js";
import { peopleShape } from "./people/config.js";
import { poolsSchema } from "./pick/config.js";

/** Nobody maintains more networks by hand, and each one is compared for every connection. */
const ALLOW_MAX = 256;

/** Below 16 MiB not even one frame of a large cluster fits; more than a terabyte is a typing mistake. */
const MEMORY_LIMITS = { minBytes: 2 ** 24, maxBytes: 2 ** 40 } as const;

const network = () =>
  z.union(
    [z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()],
    'expected an address or a network such as "10.0.0.7", "10.0.0.0/16" or "fd00::/8"',
  );

const limit = (max: number, standard: number) => z.number().int().min(1).max(max).default(standard);

/** Like gmetad's gridname: any text that can be a name. */
const gridName = () =>
  z
    .string()
    .superRefine((text, context) => {
      const fault = nameFault(text);
      if (fault !== undefined)
        context.addIssue({ code: "custom", message: `${fault}, expected a name such as "Physics"` });
    })
    .prefault(UNSPECIFIED);

const AUTHORITY_EXPECTED = 'expected the URL of a web front-end such as "http://monitor.example.org/ganglia/"';

const authority = () =>
  z
    .string()
    .max(1_024)
    .regex(/^https?:\/\/[^\s/]+(\/\S*)?$/, AUTHORITY_EXPECTED);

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
      .describe("The control port: health checks, metrics and changes, over HTTP"),
    allow: z
      .array(network())
      .max(ALLOW_MAX)
      .default([])
      .describe("Addresses or networks that may connect to `dump` and `query`; loopback always may"),
    names: ownNames().describe(
      "More names under which browsers reach the query port; any address and localhost always work",
    ),
    grid: gridName().describe("Name of the grid, like gmetad's gridname"),
    authority: authority()
      .optional()
      .describe(
        "URL of the web front-end of this grid, like gmetad's authority; by default http://<host name>/ganglia/",
      ),
    tls: tlsServer().optional().describe("Mutual TLS on all three ports, except for this machine"),
  })
  .superRefine(requireControlTls("serve"))
  .prefault({})
  .describe("The collector's ports");

/** Enough for 10,000 hosts with 200 metrics, plus half. Takes 150 MB, or up to 500 MB in a thousand small clusters. */
const CELLS = 3_000_000;

/** The longest that the client waits for the answer to a query, see viewer/client/query-client.ts. */
const QUERY_TIME_MAX_MS = 10 * 60_000;

const queryLimitsSchema = z
  .strictObject({
    series: limit(10_000_000, DEFAULT_QUERY_LIMITS.seriesMax).describe(
      "Maximum number of series that a selector may match",
    ),
    samples: limit(10_000_000_000, DEFAULT_QUERY_LIMITS.samplesMax).describe(
      "Maximum number of samples read and calculated; each takes 16 bytes of memory",
    ),
    steps: limit(1_000_000, DEFAULT_QUERY_LIMITS.stepsMax).describe(
      "Maximum number of points in time; Prometheus's API never accepts more than 11000",
    ),
    time: duration({ minMs: 1_000, maxMs: QUERY_TIME_MAX_MS })
      .prefault(`${DEFAULT_QUERY_LIMITS.timeoutMs / 1_000}s`)
      .describe("Maximum duration of a query"),
  })
  .prefault({})
  .describe("Limits for each PromQL query");

const limitsSchema = z
  .strictObject({
    clusters: limit(100_000, 1_000).describe("Maximum number of clusters; others are rejected"),
    hosts: limit(1_000_000, DEFAULT_INDEX_LIMITS.hostsMax).describe("Maximum number of hosts per cluster"),
    metrics: limit(65_536, DEFAULT_INDEX_LIMITS.columnsMax).describe("Maximum number of metrics per cluster"),
    cells: limit(1_000_000_000, CELLS).describe(
      "Maximum number of values in all clusters together: hosts x metrics of each",
    ),
    queries: queryLimitsSchema,
  })
  .prefault({})
  .describe("Upper limits on what the collector keeps and on what a query may use");

/** Spread into the schema of the whole file. */
export const collectorShape = {
  window: duration({ minMs: 60_000, maxMs: 30 * DAY_MS })
    .optional()
    .describe("How much history is kept in memory; by default 10m"),
  "window-memory": size()
    .refine(
      (bytes) => bytes >= MEMORY_LIMITS.minBytes && bytes <= MEMORY_LIMITS.maxBytes,
      "out of range, expected 16M to 1T",
    )
    .prefault("256M")
    .describe("Maximum memory for history; when nearly full, history is stored early"),
  "spill-every": duration({ minMs: 10_000, maxMs: DAY_MS })
    .prefault("10m")
    .describe("How often history in memory is written to the stores"),
  "forget-after": duration({ minMs: DAY_MS, maxMs: 3650 * DAY_MS })
    .prefault("7d")
    .describe("How long a host or cluster is shown after it falls silent or sources no longer list it"),
  "ask-silent-hosts": z
    .boolean("expected true or false")
    .default(true)
    .describe("Send an empty datagram to hosts that fall silent, to find out whether they are running"),
  sync: duration({ minMs: 100, maxMs: 60_000 })
    .prefault("1s")
    .describe("How much recent data a power failure may cost"),
  limits: limitsSchema,
  labels: z
    .record(
      z
        .string()
        .regex(/^(?!(?:cluster|host|value|__name__)$)[A-Za-z_][A-Za-z0-9_]*$/, "expected a label's name such as rack"),
      z.record(z.string().min(1).max(512), hostPatterns()),
    )
    .default({})
    .describe('Labels of hosts in queries and triggers, for example rack: { r1: "node[001-040]" }'),
  "host-names": hostNamesSchema,
  jobs: jobsSchema,
  pools: poolsSchema,
  serve: serveSchema,
  ...peopleShape,
};

export const collectorSchema = z.strictObject(collectorShape);

export type CollectorConfig = z.output<typeof collectorSchema>;
export type ServeConfig = CollectorConfig["serve"];
