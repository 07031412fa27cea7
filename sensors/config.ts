/**
 * The `sources:` list in the configuration. Keys are the same as in the file, and values are parsed: durations into ms,
 * sizes into bytes, and addresses into host and port.
 */

import { isIP } from "node:net";
import { z } from "zod";
import { address, displayName, duration, name, size } from "../core/config/fields.js";
import { resolveTlsPaths, tlsClient } from "../core/config/tls.js";
import { findNameProblem, quoteName } from "../core/model/hosts/names.js";
import { HOUR_MS } from "../core/model/util/duration.js";
import { NETWORK_EXPECTED, parseNetwork } from "../core/net/access-list.js";
import { ADDRESS_EXPECTED, type Address, parseAddress } from "../core/net/address.js";
import { LEGACY_SYSTEMS } from "../core/wire/ganglia/packets/legacy-metrics.js";
import { emulatedSchema } from "./emulated/config.js";
import { expectedHosts } from "./expected-hosts.js";
import { isMulticast } from "./ganglia/listener/addresses.js";
import { openMetricsSchema } from "./openmetrics/config.js";
import { gangliaFilesSchema } from "./replay/config.js";
import { schedulerSchema } from "./scheduler/config.js";

/** Maximum number of renames. Matches the default limit on the number of clusters. */
const RENAMES_MAX = 1_000;

const RENAME_EXPECTED = 'expected a map from names in the document to new names, such as { "unspecified": gpu }';

/** Maps names of clusters and grids in the document to the names used here. */
const createRenameSchema = () =>
  z
    .record(z.string(), z.string("expected a name"), RENAME_EXPECTED)
    .superRefine((names, context) => {
      const addIssue = (key: string, message: string) => context.addIssue({ code: "custom", message, path: [key] });
      if (Object.keys(names).length > RENAMES_MAX) {
        context.addIssue({ code: "custom", message: `must not have more than ${RENAMES_MAX} names` });
        return;
      }
      const renamedFrom = new Map<string, string>();
      for (const [from, to] of Object.entries(names)) {
        const fromProblem = findNameProblem(from);
        const toProblem = findNameProblem(to);
        const other = renamedFrom.get(to);
        if (fromProblem !== undefined)
          addIssue(from, `${quoteName(from)} is not a valid name in a document: ${fromProblem}`);
        if (toProblem !== undefined) addIssue(from, `not a valid name: ${toProblem}`);
        else if (other !== undefined) {
          addIssue(from, `${quoteName(other)} is already renamed to ${quoteName(to)}, and names must be unique`);
        }
        renamedFrom.set(to, from);
      }
    })
    .meta({ description: "Maps the names of clusters and grids in the document to new names" });

/** Polling interval. Polling more than once a second puts more load on the peer than the data is worth. */
const createIntervalSchema = () => duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("15s");

/** Maximum number of addresses per source. More would only prolong each poll of a dead cluster. */
const ADDRESSES_MAX = 16;
const ADDRESS_LIST_EXPECTED = `expected ${ADDRESS_EXPECTED}, or a list of 1 to ${ADDRESSES_MAX} of them`;

/** Accepts one address or a list, and always produces a list. */
const createAddressesSchema = () =>
  z
    .union([z.string(), z.array(z.string()).min(1).max(ADDRESSES_MAX)], ADDRESS_LIST_EXPECTED)
    .transform((raw, context): readonly Address[] => {
      const single = typeof raw === "string";
      return (single ? [raw] : raw).flatMap((text, index) => {
        const value = parseAddress(text);
        if (value !== undefined && value.port > 0) return [value];
        context.addIssue({
          code: "custom",
          message: `${JSON.stringify(text)} is not an address, expected ${ADDRESS_EXPECTED}`,
          path: single ? [] : [index],
        });
        return [];
      });
    })
    .meta({
      title: "address or list of addresses",
      description: "The XML port; additional addresses are used as fallbacks if the first one fails",
    });

/**
 * Size limit for a document. The upper bound covers any real cluster: 65,536 hosts with 50 metrics each take 1 GB. The
 * lower bound is 64 KiB, which holds only about three hosts.
 */
const createDocumentLimitSchema = () =>
  size()
    .refine((bytes) => bytes >= 2 ** 16 && bytes <= 2 ** 30, "out of range, expected 64K to 1G")
    .prefault("128M");

/**
 * Default connect timeout. A host on the same network responds within milliseconds, and a host behind a slow link
 * within a second or two.
 */
const CONNECT_TIMEOUT_MS = 5_000;

/** Maximum number of clusters. Matches the collector's default limit. */
const CLUSTERS_MAX = 1_000;

export const gangliaXmlSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("ganglia-xml").describe("Polls the XML port of a gmond, a gmetad or another Grate"),
    address: createAddressesSchema(),
    every: createIntervalSchema().describe("Interval between polls"),
    "connect-timeout": duration({ minMs: 100, maxMs: 60_000 })
      .optional()
      .describe("Connection timeout; defaults to 5s, or `timeout` if that is shorter"),
    timeout: duration({ minMs: 1_000, maxMs: 600_000 })
      .prefault("30s")
      .describe("Total timeout for a poll, including connecting and reading the response"),
    "size-limit": createDocumentLimitSchema().describe(
      "Maximum size of the uncompressed document; 10,000 hosts with 39 metrics take 120 MB",
    ),
    take: z
      .enum(["detail", "summary"], "expected detail or summary")
      .default("detail")
      .describe(
        "`detail` reads the whole document; `summary` requests only summaries, from a query port such as 8652 or 8662",
      ),
    rename: createRenameSchema().optional(),
    clusters: z
      .array(displayName())
      .min(1)
      .max(CLUSTERS_MAX)
      .optional()
      .describe(
        "Clusters that this source is allowed to report, named as after `rename`; defaults to the clusters in its first document. Setting this prevents a compromised gmond from reporting hosts in other clusters",
      ),
    expected: expectedHosts(),
    tls: tlsClient().optional(),
  })
  .refine((source) => (source["connect-timeout"] ?? 0) <= source.timeout, {
    message: "must not exceed timeout, which includes the time to connect",
    path: ["connect-timeout"],
  })
  .transform((source) => ({
    ...source,
    "connect-timeout": source["connect-timeout"] ?? Math.min(CONNECT_TIMEOUT_MS, source.timeout),
  }));

/** Maximum length of a sender list. The address of each new sender is compared with every entry. */
const SENDERS_MAX = 1_000;

const createSendersSchema = () =>
  z
    .array(
      z.string(`expected ${NETWORK_EXPECTED}`).refine((text) => parseNetwork(text) !== undefined, {
        error: ({ input }) => `${JSON.stringify(input)} is not an address, expected ${NETWORK_EXPECTED}`,
      }),
      `expected a list in which each entry is ${NETWORK_EXPECTED}`,
    )
    .min(1, "the list is empty; omit the key instead")
    .max(SENDERS_MAX)
    .default([]);

/** Maximum receive buffer size. Kernels reject larger sizes unless an administrator has raised the limit. */
const RECEIVE_BUFFER_MAX = 2 ** 30;

const gangliaUdpSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("ganglia-udp").describe("Receives the datagrams that gmond, gmetric and grate-sensor send"),
    cluster: displayName().describe("The cluster that these hosts belong to; datagrams do not include a cluster name"),
    expected: expectedHosts(),
    listen: address()
      .refine(
        (listen) => isIP(listen.host) !== 0,
        'expected a numeric address such as "239.2.11.71:8649", because a host name could resolve to several addresses',
      )
      .describe('The numeric unicast address or multicast group to listen on, such as "239.2.11.71:8649"'),
    interface: z
      .string()
      .regex(/^[A-Za-z0-9_.:@-]{1,45}$/, "expected a network interface name or address")
      .optional()
      .describe(
        "The network interface on which to join a multicast group, by name or address; by default the kernel chooses",
      ),
    "metadata-from": address()
      .refine((from) => from.port > 0, "expected a port that a gmond listens on, 8649 by default")
      .optional()
      .describe("The XML port of a gmond, which is polled for the types and units of unknown metrics"),
    resolve: z
      .boolean("expected true or false")
      .default(true)
      .describe("Resolve host names by reverse DNS, as gmond does; if `false`, the address is used as the name"),
    "receive-buffer": size()
      .refine((bytes) => bytes >= 4096 && bytes <= RECEIVE_BUFFER_MAX, "out of range, expected 4K to 1G")
      .optional()
      .describe("Size of the socket's receive buffer (default: 4M)"),
    allow: createSendersSchema().describe("Addresses or networks to accept datagrams from (default: all)"),
    "require-privileged-port": z
      .boolean("expected true or false")
      .default(false)
      .describe(
        "Accept a datagram only if it comes from a privileged port and describes the sending host. This excludes gmond and gmetric, which use unprivileged ports",
      ),
    relays: createSendersSchema().describe(
      "With `require-privileged-port`: addresses or networks that may report on behalf of other hosts",
    ),
    "request-metadata": z
      .boolean("expected true or false")
      .default(false)
      .describe(
        "Request missing metadata on the multicast channel. This machine then appears as a host in every gmond",
      ),
    "legacy-os": z
      .enum(LEGACY_SYSTEMS, `expected ${LEGACY_SYSTEMS.join(", ")}`)
      .default("linux")
      .describe("Operating system to assume for gmond 2.5 senders, whose datagrams do not specify it"),
  })
  .refine((source) => !source["request-metadata"] || isMulticast(source.listen.host), {
    message: "metadata cannot be requested on a unicast address; use metadata-from instead",
    path: ["request-metadata"],
  })
  .refine((source) => source.relays.length === 0 || source["require-privileged-port"], {
    message: 'without "require-privileged-port: true", anyone can send packets about other hosts',
    path: ["relays"],
  })
  .refine((source) => source.interface === undefined || isMulticast(source.listen.host), {
    message: "applies only to multicast groups; listen on the interface's address instead",
    path: ["interface"],
  });

const sensorSchema = z.strictObject({
  name: name().describe("A unique name, shown in the status, logs and alerts"),
  type: z.literal("sensor").describe("Collects metrics from the machine that the collector runs on"),
  cluster: displayName().describe("The cluster in which this machine is shown"),
  expected: expectedHosts(),
  every: createIntervalSchema().describe("Interval between measurements"),
  "each-core": z.boolean("expected true or false").optional().describe("Also report the idle time of each CPU"),
  host: displayName().optional().describe("The name under which this machine is shown (default: its host name)"),
  procfs: z
    .string()
    .startsWith("/", "expected an absolute path")
    .prefault("/proc")
    .describe("Where the proc file system is mounted"),
  sysfs: z
    .string()
    .startsWith("/", "expected an absolute path")
    .prefault("/sys")
    .describe("Where the sys file system is mounted"),
});

/**
 * Maximum number of sources. Each source needs a timer and a line on the status page. A longer list is almost certainly
 * the result of a buggy script.
 */
const SOURCES_MAX = 1_000;

export const sourcesSchema = z
  .array(
    z.discriminatedUnion(
      "type",
      [
        gangliaXmlSchema,
        gangliaUdpSchema,
        gangliaFilesSchema,
        sensorSchema,
        openMetricsSchema,
        schedulerSchema,
        emulatedSchema,
      ],
      "expected a source with type: ganglia-xml, ganglia-udp, ganglia-files, sensor, openmetrics, scheduler or emulated",
    ),
    "expected a list of sources",
  )
  .max(SOURCES_MAX)
  .superRefine((sources, context) => {
    const seen = new Set<string>();
    for (const [index, source] of sources.entries()) {
      if (seen.has(source.name)) {
        context.addIssue({
          code: "custom",
          message: `duplicate source name ${source.name}; names must be unique`,
          path: [index, "name"],
        });
      }
      seen.add(source.name);
    }
  })
  .describe("Where metrics and jobs come from; a collector needs at least one source");

export type SourceConfig = z.output<typeof sourcesSchema>[number];
export type GangliaXmlConfig = Extract<SourceConfig, { type: "ganglia-xml" }>;
export type GangliaUdpConfig = Extract<SourceConfig, { type: "ganglia-udp" }>;
export type SensorConfig = Extract<SourceConfig, { type: "sensor" }>;

/** Returns the sources with relative certificate paths resolved against the directory. */
export function resolveSourcePaths(sources: readonly SourceConfig[], directory: string): SourceConfig[] {
  return sources.map((source) => {
    if (!("tls" in source) || source.tls === undefined) return source;
    return Object.freeze({ ...source, tls: resolveTlsPaths(source.tls, directory) });
  });
}
