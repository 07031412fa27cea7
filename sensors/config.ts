/**
 * The `sources:` list of the configuration. Keys are as in the file; values are parsed: durations in ms, sizes in bytes,
 * addresses as host and port.
 */

import { isIP } from "node:net";
import { z } from "zod";
import { address, duration, name, parsedWith, shownName, size } from "../core/config/fields.js";
import { expandHosts } from "../core/config/host-pattern.js";
import { tlsClient, withTlsFilesIn } from "../core/config/tls.js";
import { nameFault, quoteName } from "../core/model/hosts/names.js";
import { HOUR_MS } from "../core/model/util/duration.js";
import { NETWORK_EXPECTED, parseNetwork } from "../core/net/access-list.js";
import { ADDRESS_EXPECTED, type Address, parseAddress } from "../core/net/address.js";
import { LEGACY_SYSTEMS } from "../core/wire/ganglia/packets/legacy-metrics.js";
import { emulatedSchema } from "./emulated/config.js";
import { isMulticast } from "./ganglia/listener/addresses.js";
import { openMetricsSchema } from "./openmetrics/config.js";
import { gangliaFilesSchema } from "./replay/config.js";
import { schedulerSchema } from "./scheduler/config.js";

/** Equals the default limit on clusters. */
const RENAMES_MAX = 1_000;

const RENAME_EXPECTED = 'expected a map such as { "unspecified": gpu }: the name in the document, the name here';

/** Maps names of clusters and grids in the document to the names used here. */
const renameKey = () =>
  z
    .record(z.string(), z.string("expected a name"), RENAME_EXPECTED)
    .superRefine((names, context) => {
      const complain = (key: string, message: string) => context.addIssue({ code: "custom", message, path: [key] });
      if (Object.keys(names).length > RENAMES_MAX) {
        context.addIssue({ code: "custom", message: `more than ${RENAMES_MAX} names` });
        return;
      }
      const takenBy = new Map<string, string>();
      for (const [from, to] of Object.entries(names)) {
        const fault = nameFault(from);
        const faultHere = nameFault(to);
        const other = takenBy.get(to);
        if (fault !== undefined) complain(from, `${quoteName(from)} cannot be a name in a document: ${fault}`);
        if (faultHere !== undefined) complain(from, `not usable as a name: ${faultHere}`);
        else if (other !== undefined) {
          complain(from, `${quoteName(other)} is already renamed to ${quoteName(to)}, and names must differ`);
        }
        takenBy.set(to, from);
      }
    })
    .meta({ description: "Names of clusters and grids in the document, and what they are called here" });

/** Interval between reads. Polling more than once a second costs the peer more than the data is worth. */
const every = () => duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("15s");

/** The largest clusters known to run Ganglia have some 50,000 hosts. */
const EXPECTED_MAX = 65_536;

/** Hosts that must exist: one that has never reported is down. */
const expected = () =>
  z
    .string('expected host names such as "node[0001-1000]"')
    .transform(
      parsedWith(
        (list): readonly string[] | undefined => {
          const names = expandHosts(list, EXPECTED_MAX);
          return names?.length === 0 ? undefined : names;
        },
        () => `expected up to ${EXPECTED_MAX} host names without wildcards, such as "node[0001-1000]"`,
      ),
    )
    .meta({ description: 'Expected hosts, for example "node[0001-1000]"; those that never reported count as down' });

/** More addresses would only prolong each poll of a dead cluster. */
const ADDRESSES_MAX = 16;
const ADDRESS_LIST_EXPECTED = `expected ${ADDRESS_EXPECTED}, or a list of 1 to ${ADDRESSES_MAX} of them`;

/** One address or several; always a list afterwards. */
const addresses = () =>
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
      description: "The XML port; further addresses are used if the first one fails",
    });

/** 65,536 hosts with 50 metrics make 1 GB, so nothing larger is a cluster. Below 64 KiB not even three hosts fit. */
const documentLimit = () =>
  size()
    .refine((bytes) => bytes >= 2 ** 16 && bytes <= 2 ** 30, "out of range, expected 64K to 1G")
    .prefault("128M");

/** A host on the same network answers in milliseconds; one behind a slow line in a second or two. */
const CONNECT_TIMEOUT_MS = 5_000;

/** Equals a collector's default limit. */
const CLUSTERS_MAX = 1_000;

export const gangliaXmlSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("ganglia-xml").describe("Polls the XML port of a gmond, a gmetad or another Grate"),
    address: addresses(),
    every: every().describe("Time between two polls"),
    "connect-timeout": duration({ minMs: 100, maxMs: 60_000 })
      .optional()
      .describe("Time limit for connecting; by default 5s, or `timeout` if that is shorter"),
    timeout: duration({ minMs: 1_000, maxMs: 600_000 })
      .prefault("30s")
      .describe("Time limit for a poll, from connecting to the last byte"),
    "size-limit": documentLimit().describe(
      "Maximum size of the uncompressed document; 10,000 hosts with 39 metrics take 120 MB",
    ),
    take: z
      .enum(["detail", "summary"], "expected detail or summary")
      .default("detail")
      .describe(
        "`detail` reads the whole document; `summary` requests only summaries, from a query port such as 8652 or 8662",
      ),
    rename: renameKey().optional(),
    clusters: z
      .array(shownName())
      .min(1)
      .max(CLUSTERS_MAX)
      .optional()
      .describe(
        "The only clusters that the source may report, by their names after `rename`; by default those of its first document. With a list, a compromised gmond cannot report hosts of other clusters",
      ),
    expected: expected().optional(),
    tls: tlsClient().optional(),
  })
  .refine((source) => (source["connect-timeout"] ?? 0) <= source.timeout, {
    message: "longer than timeout, which covers connecting as well",
    path: ["connect-timeout"],
  })
  .transform((source) => ({
    ...source,
    "connect-timeout": source["connect-timeout"] ?? Math.min(CONNECT_TIMEOUT_MS, source.timeout),
  }));

/** Each datagram of a new sender is compared with all of them. */
const SENDERS_MAX = 1_000;

const senders = () =>
  z
    .array(
      z.string(`expected ${NETWORK_EXPECTED}`).refine((text) => parseNetwork(text) !== undefined, {
        error: ({ input }) => `${JSON.stringify(input)} is not an address, expected ${NETWORK_EXPECTED}`,
      }),
      `expected a list, each ${NETWORK_EXPECTED}`,
    )
    .min(1, "it is empty; leave the key out instead")
    .max(SENDERS_MAX)
    .default([]);

/** Kernels refuse more unless an administrator has raised their limit. */
const RECEIVE_BUFFER_MAX = 2 ** 30;

const gangliaUdpSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("ganglia-udp").describe("Receives the datagrams that gmond, gmetric and grate-sensor send"),
    cluster: shownName().describe("The cluster of these hosts; datagrams do not name one"),
    expected: expected().optional(),
    listen: address()
      .refine(
        (listen) => isIP(listen.host) !== 0,
        'expected a numeric address such as "239.2.11.71:8649": a name could mean several',
      )
      .describe('The numeric unicast address or multicast group to listen on, such as "239.2.11.71:8649"'),
    interface: z
      .string()
      .regex(/^[A-Za-z0-9_.:@-]{1,45}$/, "expected the name or an address of a network interface")
      .optional()
      .describe(
        "The network interface on which to join a multicast group, by name or address; by default the kernel chooses",
      ),
    "metadata-from": address()
      .refine((from) => from.port > 0, "expected a port that a gmond answers on, 8649 by default")
      .optional()
      .describe("The XML port of a gmond, which is polled for the types and units of unknown metrics"),
    resolve: z
      .boolean("expected true or false")
      .default(true)
      .describe("Name hosts by reverse DNS, as gmond does; `false` names them by address"),
    "receive-buffer": size()
      .refine((bytes) => bytes >= 4096 && bytes <= RECEIVE_BUFFER_MAX, "out of range, expected 4K to 1G")
      .optional()
      .describe("Size of the socket's receive buffer; by default 4M"),
    allow: senders().describe("Addresses or networks whose datagrams are accepted; by default all"),
    "require-privileged-port": z
      .boolean("expected true or false")
      .default(false)
      .describe(
        "Accept only datagrams that root sent, and only about the sending host. gmond and gmetric use unprivileged ports",
      ),
    relays: senders().describe("With `require-privileged-port`: addresses or networks that may report other hosts"),
    "request-metadata": z
      .boolean("expected true or false")
      .default(false)
      .describe(
        "Request missing metadata on the multicast channel. This machine then appears as a host in every gmond",
      ),
    "legacy-os": z
      .enum(LEGACY_SYSTEMS, `expected ${LEGACY_SYSTEMS.join(", ")}`)
      .default("linux")
      .describe("Operating system of any gmond 2.5 among the senders, whose datagrams do not name it"),
  })
  .refine((source) => !source["request-metadata"] || isMulticast(source.listen.host), {
    message: "on a unicast address there is nobody to ask; use metadata-from instead",
    path: ["request-metadata"],
  })
  .refine((source) => source.relays.length === 0 || source["require-privileged-port"], {
    message: 'without "require-privileged-port: true", everybody may send packets about other hosts',
    path: ["relays"],
  })
  .refine((source) => source.interface === undefined || isMulticast(source.listen.host), {
    message: "only a multicast group is joined on an interface; listen on that interface's address instead",
    path: ["interface"],
  });

const sensorSchema = z.strictObject({
  name: name().describe("A unique name, shown in the status, logs and alerts"),
  type: z.literal("sensor").describe("Measures the collector's own machine"),
  cluster: shownName().describe("The cluster in which this machine is shown"),
  every: every().describe("Time between two measurements"),
  "each-core": z.boolean("expected true or false").optional().describe("Also report the idle time of each CPU"),
  host: shownName().optional().describe("The name under which this machine is shown; by default its host name"),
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

/** More can only be the mistake of a script; each costs a timer and a line on the status page. */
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
          message: `there is another source named ${source.name}, names must differ`,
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

/** @returns the same sources with absolute paths of certificates; relative ones are resolved against the directory */
export function withFilesIn(sources: readonly SourceConfig[], directory: string): SourceConfig[] {
  return sources.map((source) => {
    if (!("tls" in source) || source.tls === undefined) return source;
    return Object.freeze({ ...source, tls: withTlsFilesIn(source.tls, directory) });
  });
}
