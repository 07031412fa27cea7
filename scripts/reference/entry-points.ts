/**
 * Lists all of Grate's external entry points, and the resources that a single client or source can consume through
 * each. docs/reference/limits.md is generated from this file, and test/deploy/limits.slow.test.ts compares it with what
 * the program actually opens. The figures come from the program's own constants.
 */

import { RESPONSE_GRACE_MS } from "../../app/query-process/parent.js";
import { MOUNT_TIMEOUT_MS } from "../../app/state/owned-directories.js";
import { TIME_LIMIT_MS } from "../../app/state/scheduled-backup.js";
import * as serviceCheck from "../../app/systemd/check-services.js";
import { NOTIFY_TIMEOUT_MS } from "../../app/systemd/service-manager.js";
import * as pages from "../../cli/commands/administer/munge-link.js";
import { CONNECT_TIMEOUT_MS } from "../../cli/commands/free-host/pick.js";
import { ATTEMPTS_MAX } from "../../cli/commands/free-host/pick-request.js";
import { PROBE_BATCH_SIZE } from "../../collector/ingest/silent-hosts.js";
import * as audit from "../../collector/people/audit-log.js";
import * as checks from "../../collector/people/sign-in/checks.js";
import * as groups from "../../collector/people/sign-in/groups.js";
import * as munge from "../../collector/people/sign-in/munge.js";
import * as names from "../../collector/people/user-names.js";
import { POOLS_MAX } from "../../collector/pick/config.js";
import { UPDATE_TIMEOUT_MS } from "../../collector/pick/pools.js";
import { PER_CLIENT_MAX, RECOMMENDATIONS_MAX, RETENTION_MS } from "../../collector/pick/ranking.js";
import * as control from "../../collector/serve/control-port/control-server.js";
import { LIVE_BYTES_MAX } from "../../collector/serve/ganglia/documents.js";
import { WAITERS_MAX } from "../../collector/serve/query-port/frame-waiters.js";
import * as picks from "../../collector/serve/query-port/pick-handler.js";
import * as query from "../../collector/serve/query-port/query-server.js";
import * as series from "../../collector/serve/query-port/series-handlers.js";
import * as config from "../../core/config/load.js";
import { SECRET_CHARS_MAX } from "../../core/config/read-secret.js";
import * as renderer from "../../core/image/render-png.js";
import { formatDuration as time } from "../../core/model/util/duration.js";
import { PIPELINED_REQUESTS_MAX } from "../../core/net/client-limit.js";
import { WRITE_LIMITS } from "../../core/net/client-writer.js";
import { ADDRESS_VALID_MS, RESOLVE_TIMEOUT_MS } from "../../core/net/host-addresses.js";
import * as sockets from "../../core/net/private-socket.js";
import * as hosts from "../../core/net/probe-host.js";
import { CLIENTS_MAX } from "../../core/net/tcp-server.js";
import * as tls from "../../core/net/tls-files.js";
import { OUTPUT_BYTES_MAX } from "../../core/process/output-head.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { WAIT_MS_MAX } from "../../core/wire/query-port/request.js";
import { HOST_LIST_CHARS_MAX } from "../../core/wire/query-port/request-values.js";
import { gangliaXmlSchema } from "../../sensors/config.js";
import { DEFAULT_HOST_LIMITS } from "../../sensors/ganglia/listener/listener-hosts.js";
import { DATAGRAM_BYTES_MAX } from "../../sensors/ganglia/listener/packet-reader.js";
import type { SOURCE_TYPES } from "../../sensors/list.js";
import { openMetricsSchema } from "../../sensors/openmetrics/config.js";
import * as exporters from "../../sensors/openmetrics/openmetrics-source.js";
import * as proc from "../../sensors/probes/probe.js";
import * as report from "../../sensors/scheduler/file/index.js";
import * as accounting from "../../sensors/scheduler/grid-engine/index.js";
import * as command from "../../sensors/scheduler/reader.js";
import * as rrdcached from "../../storage/gmetad/archive/daemon/daemon-client.js";
import * as remote from "../../storage/remote/reader.js";
import * as store from "../../storage/worker/worker-client.js";
import { RUNNING_MAX } from "../../triggers/actions/command-queue.js";
import * as commands from "../../triggers/actions/command-runner.js";
import * as manualRuns from "../../triggers/actions/manual-runs.js";
import * as duty from "../../triggers/duty/duty-rosters.js";
import * as calendars from "../../triggers/duty/read-calendar.js";
import * as shifts from "../../triggers/duty/shifts.js";
import * as receivers from "../../triggers/notify/http.js";
import { RUNNING_TESTS_MAX } from "../../triggers/notify/receiver-tests.js";
import * as absence from "../../triggers/policy/planned-absence.js";
import * as jobs from "../../viewer/client/control-client.js";
import * as line from "../../viewer/client/line-client.js";
import * as app from "../../viewer/http/app.js";
import * as hub from "../../viewer/http/hub.js";
import * as images from "../../viewer/http/images/routes.js";
import * as prometheus from "../../viewer/http/prometheus/routes.js";
import * as limiter from "../../viewer/http/request-limiter.js";
import * as people from "../../viewer/http/routes/people.js";
import { UNREAD_BYTES_MAX } from "../../viewer/http/unread.js";
import { IMAGE_BYTES, QUERY_BYTES, REQUEST_BYTES } from "./memory.js";

export interface Row {
  readonly entry: string;
  /** The memory that a single client or source can consume. */
  readonly memory: string;
  readonly time: string;
  readonly concurrency: string;
  /** What remains available to other clients in the meantime. */
  readonly remaining: string;
  /** The source files that open this entry point. */
  readonly code?: readonly string[];
}

export interface RequestRow extends Row {
  /** The routes, verbs or paths to which these limits apply. */
  readonly names: readonly string[];
}

/** Formats a number of bytes in KiB or MiB. */
export function formatSize(bytes: number): string {
  return bytes >= 2 ** 20 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${Math.round(bytes / 2 ** 10)} KiB`;
}

/** Formats the number of slots that one client can use: all but one, with a minimum of one, as in FairLimit. */
const formatClientSlots = (slots: number) => `${Math.max(1, slots - 1)} of ${slots}`;
const ROUND_ROBIN_NOTE = "queued clients are served round-robin";
/** Describes the quota that isWithinShare enforces. */
const QUOTA_NOTE = "10% of the capacity for clusters, metrics and values (`limits`)";

const exporter = openMetricsSchema.parse({ name: "a", type: "openmetrics", cluster: "a", targets: "a:1" });
const xml = gangliaXmlSchema.parse({ name: "a", type: "ganglia-xml", address: "a:1" });

/** Requests to the viewer, grouped by the limits that apply to them; see limits.slow.test.ts. */
export const ROUTES = {
  none: {
    entry: "pages and current state",
    names: [
      "/",
      "/alerts",
      "/api/v1/hosts/:cluster/:host",
      "/api/v1/me",
      "/api/v1/overview",
      "/api/v1/runbooks",
      "/api/v1/status",
      "/assets/*",
      "/compare",
      "/explore",
      "/host/:cluster/:host",
      "/job/:cluster/:id",
      "/job/:id",
      "/jobs",
      "/people",
      "/prometheus",
      "/prometheus/",
      "/prometheus/-/healthy",
      "/prometheus/-/ready",
      "/prometheus/api/v1/alerts",
      "/prometheus/api/v1/format_query",
      "/prometheus/api/v1/metadata",
      "/prometheus/api/v1/query_exemplars",
      "/prometheus/api/v1/rules",
      "/prometheus/api/v1/status/buildinfo",
      "/prometheus/api/v1/targets",
      "/prometheus/graph",
      "/prometheus/query",
      "/run",
      "/runbooks",
      "/runbooks/:trigger",
      "/sign-in",
      "/status",
      "/view",
    ],
    memory: `${formatSize(UNREAD_BYTES_MAX * 0.9)} of ${formatSize(UNREAD_BYTES_MAX)} for unread responses`,
    time: "a few ms to build the response",
    concurrency: "same as the port (see Ports)",
    remaining: "10% of the response memory, plus a reserve of 25% each for users and operators",
  },
  questions: {
    entry: "time series and jobs",
    names: [
      "/api/v1/chart",
      "/api/v1/chart.svg",
      "/api/v1/clusters/:cluster/places",
      "/api/v1/clusters/:cluster/totals",
      "/api/v1/difference",
      "/api/v1/disagreements",
      "/api/v1/history",
      "/api/v1/hosts/:cluster/:host/history",
      "/api/v1/job",
      "/api/v1/jobs",
      "/prometheus/api/v1/label/:name/values",
      "/prometheus/api/v1/labels",
      "/prometheus/api/v1/query",
      "/prometheus/api/v1/query_range",
      "/prometheus/api/v1/series",
    ],
    memory: formatSize(REQUEST_BYTES),
    time: `${time(DEFAULT_QUERY_LIMITS.timeoutMs)} per query (\`limits.queries.time\`), ${time(limiter.SENDING_MS_MAX)} for the client to read the response`,
    concurrency: `${formatClientSlots(limiter.CONCURRENT_REQUESTS_MAX)} slots; ${limiter.WAITING_MAX} more requests can be queued`,
    remaining: `one slot, plus one for each other role; ${ROUND_ROBIN_NOTE}`,
  },
  alerts: {
    entry: "alert history and triggers",
    names: [
      "/api/v1/alerts",
      "/api/v1/incidents",
      "/api/v1/incidents/:id/history",
      "/api/v1/timeline",
      "/api/v1/triggers",
    ],
    memory: "same as for pages, plus a few MiB while the response is being built",
    time: "same as the previous row",
    concurrency: `${formatClientSlots(limiter.CONCURRENT_REQUESTS_MAX)} slots, separate from the time series slots; ${limiter.WAITING_MAX} more requests can be queued`,
    remaining: `one slot, plus one for each other role; ${ROUND_ROBIN_NOTE}`,
  },
  changes: {
    entry: "user-initiated changes, the audit log, and process lists",
    names: [
      "/api/v1/commands",
      "/api/v1/do/*",
      "/api/v1/notes",
      "/api/v1/people/audit",
      "/api/v1/people/sessions",
      "/api/v1/people/tokens",
      "/api/v1/processes",
      "/api/v1/runs",
    ],
    memory: formatSize(people.CHANGE_BYTES_MAX),
    time: `${time(jobs.RESPONSE_TIMEOUT_MS)}`,
    concurrency: `${formatClientSlots(people.CONCURRENT_CHANGES_MAX)} slots; ${limiter.WAITING_MAX} more requests can be queued`,
    remaining: `one slot, plus one for each other role; ${ROUND_ROBIN_NOTE}`,
  },
  "signing in": {
    entry: "signing in and out",
    names: ["/api/v1/sign-in/link", "/api/v1/sign-in/munge", "/api/v1/sign-in/password", "/api/v1/sign-out"],
    memory: formatSize(people.SIGN_IN_BYTES_MAX),
    time: "same as the previous row",
    concurrency: `${formatClientSlots(people.CONCURRENT_CHANGES_MAX)} slots for each method; ${people.SIGN_INS_WAITING_MAX} more requests can be queued`,
    remaining: `one slot, plus one for each other role; ${ROUND_ROBIN_NOTE}`,
  },
  "questions, drawing": {
    entry: "charts as images",
    names: ["/api/v1/chart.png", "/ganglia/graph.php", "/graph.php"],
    memory: `${formatSize(REQUEST_BYTES)}, plus ${formatSize(IMAGE_BYTES)} in a separate process`,
    time: `same as for time series, plus ${time(renderer.TIMEOUT_MS)} to render`,
    concurrency: `same as for time series; ${formatClientSlots(images.CONCURRENT_RENDERS_MAX)} rendering slots, and ${images.WAITING_MAX} more requests can be queued`,
    remaining: `${ROUND_ROBIN_NOTE}; additional requests receive an SVG instead of a PNG`,
    code: ["core/image/render-png.ts"],
  },
  stream: {
    entry: "live page updates",
    names: ["/api/v1/events"],
    memory: `${formatSize(hub.PENDING_BYTES_MAX)} per page`,
    time: "no timeout while the page is open",
    concurrency: `${hub.LISTENERS_MAX} open pages`,
    remaining:
      "at the limit, a new page evicts a page of the role that has the most open, from the client that has the most",
  },
} as const satisfies Record<string, RequestRow>;

/** Query port requests that begin with `grate:2/`, grouped by the limits that apply to them. */
export const VERBS = {
  none: {
    entry: "`serve.query`, current state",
    names: ["changes", "metadata", "alerts", "triggers", "status", "ganglia", "dtd", "schema"],
    memory: `${formatSize(LIVE_BYTES_MAX * 0.9)} of ${formatSize(LIVE_BYTES_MAX)} for responses, shared with \`serve.dump\``,
    time: `${time(WRITE_LIMITS.totalMs)} for the client to read the response; \`changes\` waits up to ${time(WAIT_MS_MAX)} for new data`,
    concurrency: `same as the port; up to ${WAITERS_MAX} requests can wait for new data`,
    remaining: `10% of the response memory; ${ROUND_ROBIN_NOTE}. Building a response with 1,000 hosts blocks the collector for 50 ms`,
  },
  pick: {
    entry: "`serve.query`, free hosts",
    names: ["pick"],
    memory: `${PER_CLIENT_MAX} of ${RECOMMENDATIONS_MAX} tracked recommendations, each retained for ${time(RETENTION_MS)}; responses have the same limits as for the current state`,
    time: `a few ms; host patterns (up to ${HOST_LIST_CHARS_MAX} characters) are matched in 10 ms time slices; \`where\` has the same timeout as time series queries`,
    concurrency: `same as the port; ${formatClientSlots(picks.CONCURRENT_MATCHES_MAX)} slots for pattern matching, and ${picks.WAITING_MATCHES_MAX} more requests can be queued`,
    remaining: `all hosts, because earlier recommendations affect only the ranking; ${ROUND_ROBIN_NOTE}`,
  },
  questions: {
    entry: "`serve.query`, time series",
    names: ["history", "query", "series", "difference"],
    memory: formatSize(QUERY_BYTES),
    time: `${time(DEFAULT_QUERY_LIMITS.timeoutMs)} (\`limits.queries.time\`), evaluated in 10 ms time slices`,
    concurrency: `${formatClientSlots(series.DATA_REQUESTS_MAX)} slots; ${series.WAITING_MAX} more requests can be queued`,
    remaining: `one slot, plus one for each other role; ${ROUND_ROBIN_NOTE}`,
  },
} as const satisfies Record<string, RequestRow>;

export const CONTROL = {
  all: {
    entry: "`serve.control`",
    names: [
      "/livez",
      "/readyz",
      "/metrics",
      "/status",
      "/jobs",
      "/scheduler",
      "/processes",
      "/idle",
      "/explain",
      "/explain-job",
      "/notes",
      "/forgery",
      "/notify-test",
      "/duty",
      "/people/sessions",
      "/people/tokens",
      "/me",
      "/people/audit",
      "/commands",
      "/runs",
      "/alerts",
    ],
    memory:
      "each response is buffered until it is read (up to about 10 MiB for a job list). **No limit on the total size of all responses**",
    time: "a few ms to build the response, during which the collector is blocked; job searches run in 10 ms time slices",
    concurrency: `${formatClientSlots(control.CONCURRENT_READS_MAX)} slots; ${control.WAITING_READS_MAX} more requests can be queued`,
    remaining:
      "one slot, plus one for each other role. Without the token, only `/livez` and the short form of `/readyz` are available",
  },
} as const satisfies Record<string, RequestRow>;

/** Describes the eviction policy that ClientLimit implements. */
const EVICTION_NOTE =
  "at the limit, a new connection evicts an idle connection or a connection of the client that has the most";

export const PORTS: readonly Row[] = [
  {
    entry: "`viewer.listen`, all requests",
    memory: `${formatSize(app.BODY_BYTES_MAX)} per request body by default; ${formatSize(prometheus.FORM_BYTES_MAX)} for a query sent by POST`,
    time: `${time(app.REQUEST_TIMEOUT_MS)} for the client to send the request`,
    concurrency: `${app.CONNECTIONS_MAX} connections, each with up to ${PIPELINED_REQUESTS_MAX} pipelined requests`,
    remaining:
      "at the limit, a new connection evicts one of the role that has the most, from the client that has the most",
    code: ["viewer/http/app.ts", "viewer/listeners.ts"],
  },
  {
    entry: "`serve.dump`",
    memory: `${formatSize(LIVE_BYTES_MAX * 0.9)} of ${formatSize(LIVE_BYTES_MAX)} for responses`,
    time: `${time(WRITE_LIMITS.totalMs)} in total, or ${time(WRITE_LIMITS.stallMs)} without progress`,
    concurrency: `${CLIENTS_MAX} connections`,
    remaining: `10% of the response memory; ${EVICTION_NOTE}`,
    code: ["collector/serve/ganglia/dump-server.ts", "core/net/tcp-server.ts", "core/net/tls-acceptor.ts"],
  },
  {
    entry: "`serve.query`, all requests",
    memory: `${formatSize(query.GANGLIA_LINE_MAX)} per request line; over HTTP, ${formatSize(query.ENCODED_LINE_MAX)} plus ${formatSize(query.HEADER_LIMITS.bytesMax)} of headers; ${formatSize(query.NATIVE_LINE_MAX)} for \`grate:2/...\` requests`,
    time: `${time(query.LINE_LIMITS.timeMs)} for the client to send the request; responses have the same limits as \`serve.dump\``,
    concurrency: `${CLIENTS_MAX} connections`,
    remaining: EVICTION_NOTE,
    code: ["collector/serve/query-port/query-server.ts"],
  },
  {
    entry: "`serve.control`, with the token",
    memory: `${formatSize(control.BODY_BYTES_MAX)} for a request, plus the response`,
    time: `${time(control.REQUEST_MS_MAX)} for the client to send the request. **No limit on the time to read the response**`,
    concurrency: `${control.CONNECTIONS_MAX} connections`,
    remaining: EVICTION_NOTE,
    code: ["collector/serve/control-port/control-server.ts", "collector/serve/servers.ts"],
  },
  {
    entry:
      "Unix sockets for `serve.query` and `serve.control`, accessible to the collector's user and group, and to root",
    memory: "same as the TCP ports, but nothing is reserved for other clients",
    time: "same as the TCP ports",
    concurrency: `${sockets.CLIENTS_MAX} connections each`,
    remaining: "the TCP ports are unaffected",
    code: ["core/net/private-socket.ts", "core/net/port-owner.ts"],
  },
  {
    entry: "`grate-sensor`, requests from its collectors",
    memory: "a few datagrams in the kernel's receive buffer",
    time: "2 ms of processing per second, regardless of the number of requests",
    concurrency: "requests are handled at most 5 times per second",
    remaining: "the kernel drops datagrams from other addresses",
  },
  {
    entry: "`grate-sensor`, datagrams for `hear`",
    memory: "96 bytes per datagram; a 16 MiB kernel receive buffer, if `net.core.rmem_max` allows it",
    time: "at most 16,384 datagrams are read per measurement interval",
    concurrency: "4,096 nodes",
    remaining: "the kernel drops datagrams from ports above 1023 and from other subnets; known nodes keep their slots",
  },
  {
    entry: "`grate-sensor-page.socket`",
    memory: "16 KiB per request",
    time: "10s",
    concurrency: "32 connections",
    remaining: "each address is limited to 8 connections",
  },
];

/** The sources, by their `type` in the configuration. */
export const SOURCES: Readonly<Record<keyof typeof SOURCE_TYPES, Row>> = {
  "ganglia-udp": {
    entry: "packets from gmonds",
    memory: `${formatSize(DATAGRAM_BYTES_MAX)} per packet; ${DEFAULT_HOST_LIMITS.hostsMax} hosts in total across all senders`,
    time: "not applicable (never blocks)",
    concurrency: "not applicable (connectionless)",
    remaining: `${QUOTA_NOTE}. **No limit per address**, because addresses can be forged: use \`allow\` to restrict senders`,
    code: ["sensors/ganglia/listener/socket.ts"],
  },
  "ganglia-xml": {
    entry: "response from a gmond or gmetad",
    memory: `${formatSize(xml["size-limit"])} (\`size-limit\`)`,
    time: `${time(xml.timeout)} (\`timeout\`)`,
    concurrency: "1 connection",
    remaining: `all other sources; ${QUOTA_NOTE}`,
    code: ["sensors/connections/dial.ts", "core/net/tls-client.ts"],
  },
  openmetrics: {
    entry: "response from an exporter",
    memory: `${formatSize(exporter["size-limit"])} (\`size-limit\`), both before and after decompression`,
    time: `${time(exporter.timeout)} (\`timeout\`)`,
    concurrency: `1 of ${exporters.CONNECTIONS_MAX} connections; exporters whose last scrape failed use a separate pool of ${exporters.CONNECTIONS_MAX}`,
    remaining: `all other connections; ${QUOTA_NOTE}`,
    code: ["sensors/openmetrics/scrape.ts", "sensors/openmetrics/access.ts"],
  },
  scheduler: {
    entry: "scheduler command output, or a status file",
    memory: `${formatSize(command.OUTPUT_BYTES_MAX)} of command output (briefly held in memory twice); ${formatSize(report.BYTES_MAX)} for a file; ${formatSize(accounting.BYTES_MAX)} for new accounting lines`,
    time: `${time(command.COMMAND_TIMEOUT_MS)} per command`,
    concurrency: "1 command",
    remaining: "all other sources",
    code: [
      "sensors/scheduler/scheduler-source.ts",
      "sensors/scheduler/file/index.ts",
      "sensors/scheduler/grid-engine/index.ts",
    ],
  },
  "ganglia-files": {
    entry: "recorded documents",
    memory: `${formatSize(xml["size-limit"])} per document (\`size-limit\`)`,
    time: "no timeout (depends on disk I/O)",
    concurrency: "1 file",
    remaining: `all other sources; ${QUOTA_NOTE}`,
    code: ["sensors/replay/documents.ts"],
  },
  sensor: {
    entry: "`/proc` and `/sys` of this machine",
    memory: `${formatSize(proc.FILE_BYTES_MAX)} per file`,
    time: "no timeout (depends on the kernel)",
    concurrency: "1 reading at a time",
    remaining: "all other sources",
    code: ["sensors/probes/probe.ts", "sensors/ganglia/listener/neighbours.ts"],
  },
  emulated: {
    entry: "emulated hosts of `grate demo`",
    memory: "depends on the configured number of hosts",
    time: "not applicable",
    concurrency: "not applicable",
    remaining: QUOTA_NOTE,
    code: ["app/demo/demo-ports.ts", "sensors/emulated/emulated-scheduler.ts"],
  },
};

export const FILES: readonly Row[] = [
  {
    entry: "configuration, secrets, certificates",
    memory: `${formatSize(config.FILE_BYTES_MAX)} per configuration file, ${formatSize(SECRET_CHARS_MAX)} per secret, ${formatSize(tls.FILE_BYTES_MAX)} per certificate file`,
    time: "read at startup and reload; secrets are read on each use",
    concurrency: "1 file",
    remaining: "nothing else is affected; an invalid file is not applied",
    code: [
      "core/config/config-files.ts",
      "core/config/load.ts",
      "core/config/read-secret.ts",
      "core/net/tls-files.ts",
      "core/base/read-text-file.ts",
      "app/config/config-file-tracker.ts",
    ],
  },
  {
    entry: "planned absences (`planned-absence`), from a file or command",
    memory: formatSize(absence.TEXT_BYTES_MAX),
    time: `${time(absence.COMMAND_TIMEOUT_MS)} for a command`,
    concurrency: "1 of each",
    remaining: "nothing else is affected",
    code: ["triggers/alerting.ts"],
  },
  {
    entry: "duty roster calendars, from a file or URL",
    memory: formatSize(calendars.CALENDAR_BYTES_MAX),
    time: `${time(duty.READ_TIMEOUT_MS)} to fetch a calendar, and ${time(shifts.READ_MS_MAX)} to evaluate it in a separate thread`,
    concurrency: "1 of each",
    remaining: "nothing else is affected; the previous calendar stays in use until the new one has been read",
    code: ["app/config/duty-warnings.ts", "triggers/duty/threaded-reader.ts"],
  },
  {
    entry: "gmetad's RRD files (`storage.rrd`)",
    memory: "a header of up to 64 MiB, and the requested rows",
    time: `${time(store.REQUEST_TIMEOUT_MS)} for a request to the store`,
    concurrency: "1 thread",
    remaining: "only access to these files is affected; SQLite runs in a separate thread",
    code: [
      "storage/rrd-ts/bulk/fleet.ts",
      "storage/rrd-ts/file/create-file.ts",
      "storage/rrd-ts/file/rrd-file.ts",
      "storage/gmetad/archive/coverage-file.ts",
      "storage/gmetad/takeover/running-writers.ts",
    ],
  },
  {
    entry: "`grate-sensor`: custom metrics (`files`)",
    memory: "64 KiB and 200 metrics in total across all files",
    time: "no timeout (depends on disk I/O)",
    concurrency: "64 files",
    remaining: "built-in metrics are unaffected; custom metrics cannot reuse their names",
  },
  {
    entry: "the audit log",
    memory: `${audit.FILES_MAX} files of about ${formatSize(audit.FILE_BYTES_MAX)} on disk`,
    time: "no timeout (depends on disk I/O)",
    concurrency: `${control.USER_CHANGES_PER_MINUTE} changes a minute and ${control.USER_CHANGES_PER_DAY} a day for each user who is not an operator`,
    remaining: `${audit.FILES_MAX - 2} files hold only the records of operators and admins`,
    code: ["collector/people/audit-log.ts", "collector/people/audit-reader.ts"],
  },
  {
    entry: "the state directory, and the program's own files",
    memory: "no fixed limit; only Grate writes these files",
    time: "no timeout (depends on disk I/O)",
    concurrency: "only the service user has write access",
    remaining: "frames are kept in memory while disk writes are failing",
    code: [
      "core/record-log/record-log-files.ts",
      "collector/people/token.ts",
      "viewer/http/routes/pages.ts",
      "storage/directory-lock.ts",
      "storage/backup/files.ts",
      "storage/backup/manifest.ts",
      "storage/sqlite/damaged-file.ts",
      "storage/sqlite/database.ts",
      "storage/sqlite/file-system.ts",
      "storage/xml/document-recorder.ts",
      "core/base/directory-owner.ts",
      "app/state/state-file.ts",
      "app/state/unreadable-state.ts",
      "app/state/upgrade-failure.ts",
      "app/process/version.ts",
      "cli/adopt/read-settings.ts",
    ],
  },
];

export const PROCESSES: readonly Row[] = [
  {
    entry: "commands run by triggers and users",
    memory: `${formatSize(2 * OUTPUT_BYTES_MAX)} of output`,
    time: "30s (`timeout`)",
    concurrency: `${RUNNING_MAX} running and ${commands.WAITING_MAX} queued across all triggers; manual runs can use ${RUNNING_MAX - 1} of these slots, with up to ${manualRuns.HOSTS_MAX} hosts per run`,
    remaining: "the next free slot; notifications do not wait for commands",
    code: ["core/process/process-runner.ts", "core/process/socket-runner.ts"],
  },
  {
    entry: "programs that deliver notifications",
    memory: `${formatSize(2 * OUTPUT_BYTES_MAX)} of output`,
    time: "30s (`timeout`); 2m for sendmail",
    concurrency: "1 per receiver",
    remaining: "all other receivers",
    code: ["triggers/notify/program/receiver.ts", "triggers/notify/sendmail/receiver.ts"],
  },
  {
    entry: "password and munge sign-ins, via saslauthd and unmunge",
    memory: `${formatSize(munge.OUTPUT_BYTES_MAX)} of output`,
    time: `${time(checks.TIME_LIMIT_MS)}, including time in the queue`,
    concurrency: `${formatClientSlots(checks.CONCURRENT_CHECKS_MAX)} slots per sign-in method; ${checks.WAITING_MAX} more requests can be queued`,
    remaining: `one slot; ${ROUND_ROBIN_NOTE}. Other sign-in methods keep working`,
    code: ["collector/people/sign-in/password.ts", "collector/people/sign-in/methods.ts"],
  },
  {
    entry: "group lookups, via `id`",
    memory: `${formatSize(groups.OUTPUT_BYTES_MAX)} of output`,
    time: time(groups.TIME_LIMIT_MS),
    concurrency: `${groups.CONCURRENT_LOOKUPS_MAX} concurrent lookups; at most one per user every ${time(groups.CACHE_TTL_MS)}`,
    remaining: `cached group memberships remain valid for up to ${time(groups.STALE_MS_MAX)}`,
    code: ["collector/people/sign-in/groups.ts"],
  },
  {
    entry: "user name lookups for process lists, via `getent`",
    memory: `${formatSize(names.OUTPUT_BYTES_MAX)} of output`,
    time: time(names.TIME_LIMIT_MS),
    concurrency: "1 lookup at a time; each user is looked up at most once an hour",
    remaining: "nothing else is affected; users are shown by numeric ID until their names are resolved",
    code: ["collector/people/user-names.ts"],
  },
  {
    entry: "address lookups for `grate pick`, pools and probes of silent hosts",
    memory: "1 address per named host",
    time: `a request waits for ${time(RESOLVE_TIMEOUT_MS)}`,
    concurrency: `1 lookup at a time; an address is reused for ${time(ADDRESS_VALID_MS)}`,
    remaining: "the last known addresses stay in use",
    code: ["core/net/host-addresses.ts"],
  },
  {
    entry: "DNS updates for `pools`, via `nsupdate`",
    memory: `${formatSize(2 * OUTPUT_BYTES_MAX)} of output`,
    time: time(UPDATE_TIMEOUT_MS),
    concurrency: `1 update per pool, for up to ${POOLS_MAX} pools`,
    remaining: "nothing else is affected, including other pools",
    code: ["app/collector/pick.ts"],
  },
  {
    entry: "`grate ssh` and `grate pick --connect`, in the user's own process",
    memory: "nothing is buffered",
    time: `connection timeout of 10s for grate ssh, and ${time(CONNECT_TIMEOUT_MS)} for grate pick`,
    concurrency: `1 host at a time, up to ${ATTEMPTS_MAX} attempts`,
    remaining: "nothing else is affected",
    code: ["cli/commands/free-host/pick.ts", "cli/commands/free-host/ssh.ts"],
  },
  {
    entry: "collector backups",
    memory: "runs in a separate low-priority process",
    time: time(TIME_LIMIT_MS),
    concurrency: "1 backup at a time",
    remaining: "nothing else is affected",
    code: ["app/state/scheduled-backup.ts"],
  },
  {
    entry: "store threads",
    memory: `${formatSize(store.BYTES_MAX)} of pending writes`,
    time: `${time(store.REQUEST_TIMEOUT_MS)} per response`,
    concurrency: `${store.REQUESTS_MAX} requests`,
    remaining: "all other stores",
    code: ["storage/worker/thread-connection.ts"],
  },
  {
    entry: "the query process",
    memory: "see [Total memory](#total-memory); if memory runs out, this process is killed first",
    time: `killed if it does not respond within \`limits.queries.time\` plus ${time(RESPONSE_GRACE_MS)}`,
    concurrency: "1 process, which runs only while there are queries",
    remaining: "polling, alerting and current values are unaffected; the next query restarts the process",
    code: ["app/query-process/parent.ts"],
  },
  {
    entry: "`systemd-notify`",
    memory: "negligible",
    time: time(NOTIFY_TIMEOUT_MS),
    concurrency: "1 process, four times in each `WatchdogSec=`",
    remaining: "nothing else is affected; systemd restarts the service after four failures in a row",
    code: ["app/systemd/service-manager.ts"],
  },
  {
    entry: "`grate check-services`, and the files and programs that it uses",
    memory: `${formatSize(serviceCheck.OUTPUT_BYTES_MAX)} for each file or output`,
    time: `${time(serviceCheck.COMMAND_TIMEOUT_MS)} for each program, ${time(serviceCheck.DELIVERY_TIMEOUT_MS)} for all deliveries`,
    concurrency: "1 check a minute, in its own unit",
    remaining: "nothing else is affected; the next check retries the deliveries",
    code: ["app/systemd/check-services.ts", "app/systemd/as-collector.ts", "app/systemd/saved-receivers.ts"],
  },
  {
    entry: "`unshare` and `mount`, when root uses a directory that its owner cannot reach",
    memory: "that of the command, which is started again",
    time: `${time(MOUNT_TIMEOUT_MS)} for each mount`,
    concurrency: "1 for each `grate backup`, `grate restore` or `grate check --state`",
    remaining: "the command fails, and nothing is changed",
    code: ["app/state/owned-directories.ts"],
  },
  {
    entry: "collector and viewer, when run by `grate start`",
    memory: "see [Total memory](#total-memory)",
    time: "no timeout; a process that exits is restarted",
    concurrency: "1 of each",
    remaining: "the other process keeps running",
    code: ["cli/commands/run/start.ts"],
  },
];

export const RESPONSES: readonly Row[] = [
  {
    entry: "notification receivers, and the watchdog URL",
    memory: formatSize(receivers.RESPONSE_BYTES_MAX),
    time: time(receivers.REQUEST_TIMEOUT_MS),
    concurrency: `1 connection per receiver, and up to ${RUNNING_TESTS_MAX} test notifications`,
    remaining: "all other receivers",
    code: [
      "triggers/notify/http.ts",
      "triggers/notify/syslog/receiver.ts",
      "triggers/notify/email/receiver.ts",
      "app/process/watchdog.ts",
      "cli/commands/inspect/status-wait.ts",
      "core/net/outgoing.ts",
    ],
  },
  {
    entry: "a remote store or rrdcached",
    memory: `${formatSize(remote.RESPONSE_BYTES_MAX)} for a remote store; ${formatSize(rrdcached.RESPONSE_BYTES_MAX)} for rrdcached`,
    time: `30s (\`timeout\`) for a remote store; ${time(rrdcached.RESPONSE_TIMEOUT_MS)} for rrdcached`,
    concurrency: "1 connection",
    remaining: "all other stores",
    code: ["storage/remote/http.ts", "storage/gmetad/archive/daemon/daemon-client.ts"],
  },
  {
    entry: "the collector's responses to the viewer and to commands",
    memory: `${formatSize(line.RESPONSE_BYTES_MAX)} via \`serve.query\`; ${formatSize(jobs.RESPONSE_BYTES_MAX)} via \`serve.control\``,
    time: `15s for current state, ${time(jobs.RESPONSE_TIMEOUT_MS)} via \`serve.control\``,
    concurrency: "1 connection per request",
    remaining: "pages keep showing the last known state",
    code: ["viewer/client/connection.ts", "viewer/client/control-client.ts", "app/process/embedded.ts"],
  },
  {
    entry: "liveness probes of silent hosts (`ask-silent-hosts`)",
    memory: "negligible; the only reply is a refusal with no payload",
    time: time(hosts.TIMEOUT_MS),
    concurrency: `${PROBE_BATCH_SIZE} hosts`,
    remaining: "nothing else is affected",
    code: ["core/net/probe-host.ts"],
  },
  {
    entry: "the viewer's responses to `grate sign-in` on login nodes",
    memory: formatSize(pages.RESPONSE_BYTES_MAX),
    time: time(pages.TIME_LIMIT_MS),
    concurrency: "1 connection",
    remaining: "nothing else is affected",
    code: ["cli/commands/administer/munge-link.ts"],
  },
];
