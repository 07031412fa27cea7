/**
 * Every way to reach Grate from outside, and how much one client or source can use. docs/reference/limits.md is generated from
 * it, and test/deploy/limits.slow.test.ts compares it with what the program opens. Figures are the program's own constants.
 */

import { RESPONSE_GRACE_MS } from "../../app/query-process/parent.js";
import { TIME_LIMIT_MS } from "../../app/state/scheduled-backup.js";
import * as pages from "../../cli/commands/administer/munge-link.js";
import { CONNECT_LIMIT_MS } from "../../cli/commands/free-host/pick.js";
import { ATTEMPTS_MAX } from "../../cli/commands/free-host/pick-request.js";
import { AT_ONCE } from "../../collector/ingest/silent-hosts.js";
import * as checks from "../../collector/people/sign-in/checks.js";
import * as groups from "../../collector/people/sign-in/groups.js";
import * as munge from "../../collector/people/sign-in/munge.js";
import * as names from "../../collector/people/user-names.js";
import { POOLS_MAX } from "../../collector/pick/config.js";
import { UPDATE_LIMIT_MS } from "../../collector/pick/pools.js";
import { PER_CLIENT_MAX, RECOMMENDATIONS_MAX, REMEMBERED_MS } from "../../collector/pick/ranking.js";
import * as control from "../../collector/serve/control-port/control-server.js";
import { LIVE_BYTES_MAX } from "../../collector/serve/ganglia/documents.js";
import { WAITERS_MAX } from "../../collector/serve/query-port/frame-waiters.js";
import * as picks from "../../collector/serve/query-port/pick-handler.js";
import * as query from "../../collector/serve/query-port/query-server.js";
import * as questions from "../../collector/serve/query-port/series-handlers.js";
import * as config from "../../core/config/load.js";
import { SECRET_CHARS_MAX } from "../../core/config/read-secret.js";
import * as picture from "../../core/image/render-png.js";
import { formatDuration as time } from "../../core/model/util/duration.js";
import { WRITE_LIMITS } from "../../core/net/client-writer.js";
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
import * as byHand from "../../triggers/actions/manual-runs.js";
import * as duty from "../../triggers/duty/duty-rosters.js";
import * as calendars from "../../triggers/duty/read-calendar.js";
import * as shifts from "../../triggers/duty/shifts.js";
import * as receivers from "../../triggers/notify/http.js";
import * as absence from "../../triggers/policy/planned-absence.js";
import * as jobs from "../../viewer/client/control-client.js";
import * as line from "../../viewer/client/line-client.js";
import * as app from "../../viewer/http/app.js";
import * as hub from "../../viewer/http/hub.js";
import * as pictures from "../../viewer/http/images/routes.js";
import * as prometheus from "../../viewer/http/prometheus/routes.js";
import * as asker from "../../viewer/http/request-limiter.js";
import * as people from "../../viewer/http/routes/people.js";
import { UNREAD_BYTES_MAX } from "../../viewer/http/unread.js";
import { PICTURE_BYTES, QUESTION_BYTES, REQUEST_BYTES } from "./memory.js";

export interface Row {
  readonly entry: string;
  /** What one client or source can use. */
  readonly memory: string;
  readonly time: string;
  readonly places: string;
  /** What remains for others in the meantime. */
  readonly left: string;
  /** Files of the program that open it. */
  readonly code?: readonly string[];
}

export interface RequestRow extends Row {
  /** The routes, verbs or paths to which these limits apply. */
  readonly names: readonly string[];
}

/** Formats a number of bytes in KiB or MiB. */
export function size(bytes: number): string {
  return bytes >= 2 ** 20 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${Math.round(bytes / 2 ** 10)} KiB`;
}

/** As in FairLimit: all slots but one, and at least one. */
const mostOf = (slots: number) => `${Math.max(1, slots - 1)} of ${slots}`;
const TURNS = "clients take turns";
/** As in isWithinShare. */
const SHARE = "a tenth of all clusters, metrics and values (`limits`)";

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
    memory: `${size(UNREAD_BYTES_MAX * 0.9)} of ${size(UNREAD_BYTES_MAX)} for answers that have not been read yet`,
    time: "a few ms to create it",
    places: "as for the port",
    left: "a tenth of the memory",
  },
  questions: {
    entry: "values over time, jobs",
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
    memory: size(REQUEST_BYTES),
    time: `${time(DEFAULT_QUERY_LIMITS.timeoutMs)} for each query (\`limits.queries.time\`), ${time(asker.SENDING_MS_MAX)} to read the answer`,
    places: `${mostOf(asker.REQUESTS_AT_ONCE)}; ${asker.WAITING_MAX} more wait`,
    left: `one slot; ${TURNS}`,
  },
  alerts: {
    entry: "past alerts, triggers",
    names: [
      "/api/v1/alerts",
      "/api/v1/incidents",
      "/api/v1/incidents/:id/history",
      "/api/v1/timeline",
      "/api/v1/triggers",
    ],
    memory: "as for pages, plus a few MiB while it is created",
    time: "as above",
    places: `${mostOf(asker.REQUESTS_AT_ONCE)}, separate from those above; ${asker.WAITING_MAX} more wait`,
    left: `one slot; ${TURNS}`,
  },
  changes: {
    entry: "changes, what people have changed, and processes of hosts",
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
    memory: size(people.CHANGE_BYTES_MAX),
    time: `${time(jobs.ANSWER_LIMIT_MS)}`,
    places: `${mostOf(people.CHANGES_AT_ONCE)}; ${asker.WAITING_MAX} more wait`,
    left: `one slot; ${TURNS}`,
  },
  "signing in": {
    entry: "signing in and out",
    names: ["/api/v1/sign-in/link", "/api/v1/sign-in/munge", "/api/v1/sign-in/password", "/api/v1/sign-out"],
    memory: size(people.SIGN_IN_BYTES_MAX),
    time: "as above",
    places: "as above, separate from changes",
    left: `one slot; ${TURNS}`,
  },
  "questions, drawing": {
    entry: "charts as pictures",
    names: ["/api/v1/chart.png", "/ganglia/graph.php", "/graph.php"],
    memory: `${size(REQUEST_BYTES)}, plus ${size(PICTURE_BYTES)} in a separate process`,
    time: `as above, plus ${time(picture.TIMEOUT_MS)} to draw`,
    places: `as above; ${mostOf(pictures.RENDERED_AT_ONCE)} for drawing, and ${pictures.WAITING_MAX} more wait`,
    left: `${TURNS}; further requests get an SVG`,
    code: ["core/image/render-png.ts"],
  },
  stream: {
    entry: "live updates of pages",
    names: ["/api/v1/events"],
    memory: `${size(hub.PENDING_BYTES_MAX)} for each page`,
    time: "while the page is open",
    places: `${hub.LISTENERS_MAX}`,
    left: "a new page replaces one of the client with the most pages",
  },
} as const satisfies Record<string, RequestRow>;

/** Lines of the query port that begin with `grate:2/`, grouped by the limits that apply to them. */
export const VERBS = {
  none: {
    entry: "`serve.query`, current state",
    names: ["changes", "metadata", "alerts", "triggers", "status", "ganglia", "dtd", "schema"],
    memory: `${size(LIVE_BYTES_MAX * 0.9)} of ${size(LIVE_BYTES_MAX)} for answers, shared with \`serve.dump\``,
    time: `${time(WRITE_LIMITS.totalMs)} to read it; \`changes\` waits up to ${time(WAIT_MS_MAX)} for changes`,
    places: `as for the port; ${WAITERS_MAX} wait for changes`,
    left: `a tenth of the memory; ${TURNS}. Creating an answer with 1,000 hosts takes 50 ms, during which the collector does nothing else`,
  },
  pick: {
    entry: "`serve.query`, free hosts",
    names: ["pick"],
    memory: `${PER_CLIENT_MAX} of ${RECOMMENDATIONS_MAX} recommended hosts, for ${time(REMEMBERED_MS)}; the answer as for the current state`,
    time: `a few ms; patterns of up to ${HOST_LIST_CHARS_MAX} characters in slices of 10 ms; \`where\` as for values over time`,
    places: `as for the port; patterns: ${mostOf(picks.MATCHING_AT_ONCE)}, and ${picks.MATCHING_WAITING_MAX} more wait`,
    left: `all hosts, because recommendations change only their order; ${TURNS}`,
  },
  questions: {
    entry: "`serve.query`, values over time",
    names: ["history", "query", "series", "difference"],
    memory: size(QUESTION_BYTES),
    time: `${time(DEFAULT_QUERY_LIMITS.timeoutMs)} (\`limits.queries.time\`), in slices of 10 ms`,
    places: `${mostOf(questions.QUESTIONS_AT_ONCE)}; ${questions.WAITING_MAX} more wait`,
    left: `one slot; ${TURNS}`,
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
      "/duty",
      "/people/sessions",
      "/people/tokens",
      "/me",
      "/people/audit",
      "/commands",
      "/runs",
      "/events",
    ],
    memory: "the answer until it is read, up to about 10 MiB of jobs. **No limit for all answers together**",
    time: "a few ms to create it, during which the collector does nothing else",
    places: "as for the port",
    left: "as for the port. Without the token, only `/livez` and the short form of `/readyz` are available",
  },
} as const satisfies Record<string, RequestRow>;

/** As in ClientLimit. */
const NEWCOMER = "a new client replaces an idle one, or one of the client with the most connections";

export const PORTS: readonly Row[] = [
  {
    entry: "`viewer.listen`, every request",
    memory: `${size(app.BODY_BYTES_MAX)}, ${size(prometheus.FORM_BYTES_MAX)} for a query sent by POST`,
    time: `${time(app.REQUEST_LIMIT_MS)} to send it`,
    places: `${app.CONNECTIONS_MAX} connections`,
    left: NEWCOMER,
    code: ["viewer/http/app.ts"],
  },
  {
    entry: "`serve.dump`",
    memory: `${size(LIVE_BYTES_MAX * 0.9)} of ${size(LIVE_BYTES_MAX)} for answers`,
    time: `${time(WRITE_LIMITS.totalMs)}, ${time(WRITE_LIMITS.stallMs)} without progress`,
    places: `${CLIENTS_MAX} connections`,
    left: `a tenth of the memory; ${NEWCOMER}`,
    code: ["collector/serve/ganglia/dump-server.ts", "core/net/tcp-server.ts", "core/net/tls-acceptor.ts"],
  },
  {
    entry: "`serve.query`, every line",
    memory: `${size(query.GANGLIA_LINE_MAX)}; by HTTP ${size(query.ENCODED_LINE_MAX)} and ${size(query.HEADER_LIMITS.bytesMax)} of headers; \`grate:2/...\` ${size(query.EXTENSION_LINE_MAX)}`,
    time: `${time(query.LINE_LIMITS.timeMs)} to send it; the answer as for \`serve.dump\``,
    places: `${CLIENTS_MAX} connections`,
    left: NEWCOMER,
    code: ["collector/serve/query-port/query-server.ts"],
  },
  {
    entry: "`serve.control`, with the token",
    memory: `${size(control.BODY_BYTES_MAX)} for a request; the answer`,
    time: `${time(control.REQUEST_MS_MAX)} to send it. **No limit for reading the answer**`,
    places: `${control.CONNECTIONS_MAX} connections`,
    left: NEWCOMER,
    code: ["collector/serve/control-port/control-server.ts", "collector/serve/servers.ts"],
  },
  {
    entry: "Unix sockets for `serve.query` and `serve.control`, used by the same user and group, and by root",
    memory: "as for the ports, without a share for others",
    time: "as for the ports",
    places: `${sockets.CLIENTS_MAX} connections each`,
    left: "all connections of the ports",
    code: ["core/net/private-socket.ts"],
  },
  {
    entry: "`grate-sensor`, requests from its collectors",
    memory: "a few datagrams in the kernel",
    time: "2 ms a second, however many there are",
    places: "5 a second",
    left: "the kernel drops datagrams from other addresses",
  },
  {
    entry: "`grate-sensor`, datagrams for `hear`",
    memory: "96 bytes each; 16 MiB in the kernel, if `net.core.rmem_max` allows",
    time: "16,384 datagrams a round",
    places: "4,096 nodes",
    left: "the kernel drops datagrams from ports above 1023 and from other subnets; known nodes keep their place",
  },
  {
    entry: "`grate-sensor-page.socket`",
    memory: "16 KiB for a request",
    time: "10s",
    places: "32 connections",
    left: "8 connections for each address",
  },
];

/** By `type` in the configuration. */
export const SOURCES: Readonly<Record<keyof typeof SOURCE_TYPES, Row>> = {
  "ganglia-udp": {
    entry: "packets from gmonds",
    memory: `${size(DATAGRAM_BYTES_MAX)} for each packet; ${DEFAULT_HOST_LIMITS.hostsMax} hosts from all senders together`,
    time: "no waiting",
    places: "no connections",
    left: `${SHARE}. **No limit by address**, because addresses can be forged: use \`allow\` to restrict senders`,
    code: ["sensors/ganglia/listener/socket.ts"],
  },
  "ganglia-xml": {
    entry: "answer of a gmond or gmetad",
    memory: `${size(xml["size-limit"])} (\`size-limit\`)`,
    time: `${time(xml.timeout)} (\`timeout\`)`,
    places: "1 connection",
    left: `all other sources; ${SHARE}`,
    code: ["sensors/connections/dial.ts", "core/net/tls-client.ts"],
  },
  openmetrics: {
    entry: "answer of an exporter",
    memory: `${size(exporter["size-limit"])} (\`size-limit\`), compressed and uncompressed`,
    time: `${time(exporter.timeout)} (\`timeout\`)`,
    places: `1 of ${exporters.CONNECTIONS_MAX} connections; exporters that failed last time use ${exporters.CONNECTIONS_MAX} separate ones`,
    left: `all other connections; ${SHARE}`,
    code: ["sensors/openmetrics/scrape.ts", "sensors/openmetrics/access.ts"],
  },
  scheduler: {
    entry: "output of a scheduler's commands, or its file",
    memory: `${size(command.OUTPUT_BYTES_MAX)} twice; ${size(report.BYTES_MAX)} for a file; ${size(accounting.BYTES_MAX)} for new accounting lines`,
    time: `${time(command.LIMIT_MS)} for each command`,
    places: "1 command",
    left: "all other sources",
    code: [
      "sensors/scheduler/scheduler-source.ts",
      "sensors/scheduler/file/index.ts",
      "sensors/scheduler/grid-engine/index.ts",
    ],
  },
  "ganglia-files": {
    entry: "recorded documents",
    memory: `${size(xml["size-limit"])} for each document (\`size-limit\`)`,
    time: "as long as the disk takes",
    places: "1 file",
    left: `all other sources; ${SHARE}`,
    code: ["sensors/replay/documents.ts"],
  },
  sensor: {
    entry: "`/proc` and `/sys` of this machine",
    memory: `${size(proc.FILE_BYTES_MAX)} for each file`,
    time: "as long as the kernel takes",
    places: "1 reading at a time",
    left: "all other sources",
    code: ["sensors/probes/probe.ts", "sensors/ganglia/listener/neighbours.ts"],
  },
  emulated: {
    entry: "made-up hosts of `grate demo`",
    memory: "as configured",
    time: "none",
    places: "none",
    left: SHARE,
    code: ["app/demo/demo-ports.ts", "sensors/emulated/emulated-scheduler.ts"],
  },
};

export const FILES: readonly Row[] = [
  {
    entry: "configuration, secrets, certificates",
    memory: `${size(config.FILE_BYTES_MAX)}, ${size(SECRET_CHARS_MAX)} and ${size(tls.FILE_BYTES_MAX)} for each file`,
    time: "read at startup and reload; secrets at each use",
    places: "1 file",
    left: "everything; an invalid file changes nothing",
    code: [
      "core/config/config-files.ts",
      "core/config/load.ts",
      "core/config/read-secret.ts",
      "core/net/tls-files.ts",
      "core/base/read-text-file.ts",
      "app/config/files-as-read.ts",
    ],
  },
  {
    entry: "planned absences (`planned-absence`), from a file or command",
    memory: size(absence.TEXT_BYTES_MAX),
    time: `${time(absence.COMMAND_LIMIT_MS)} for a command`,
    places: "1 of each",
    left: "everything",
    code: ["triggers/alerting.ts"],
  },
  {
    entry: "calendars of duty rosters, from a file or URL",
    memory: size(calendars.CALENDAR_BYTES_MAX),
    time: `${time(duty.ANSWER_MS_MAX)}, and ${time(shifts.READ_MS_MAX)} to evaluate it in a thread of its own`,
    places: "1 of each",
    left: "everything; the last copy is used meanwhile",
    code: ["app/config/duty-warnings.ts", "triggers/duty/read-aside.ts"],
  },
  {
    entry: "gmetad's RRD files (`storage.rrd`)",
    memory: "a header of up to 64 MiB, and the requested rows",
    time: `${time(store.ANSWER_MAX_MS)} for a request to the store`,
    places: "1 thread",
    left: "everything except these files; SQLite has its own thread",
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
    memory: "64 KiB for all files, 200 metrics",
    time: "as long as the disk takes",
    places: "64 files",
    left: "the sensor's own metrics; names that it has itself are rejected",
  },
  {
    entry: "the state directory, and the program's own files",
    memory: "as written by Grate",
    time: "as long as the disk takes",
    places: "only the service's user has write access",
    left: "frames are kept in memory while the disk cannot be written",
    code: [
      "core/record-log/record-log-files.ts",
      "collector/people/audit-log.ts",
      "collector/people/audit-reader.ts",
      "collector/people/token.ts",
      "viewer/http/routes/pages.ts",
      "storage/directory-lock.ts",
      "storage/backup/files.ts",
      "storage/backup/manifest.ts",
      "storage/sqlite/damaged-file.ts",
      "storage/sqlite/database.ts",
      "storage/sqlite/file-system.ts",
      "storage/xml/document-recorder.ts",
      "app/state/listening.ts",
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
    entry: "commands of triggers and people",
    memory: `${size(2 * OUTPUT_BYTES_MAX)} of output`,
    time: "30s (`timeout`)",
    places: `${RUNNING_MAX} at once, ${commands.WAITING_MAX} waiting, for all triggers together; of these ${RUNNING_MAX - 1} at once for people, on ${byHand.HOSTS_MAX} hosts each time`,
    left: "the next free slot; notifications do not wait for commands",
    code: ["core/process/process-runner.ts", "core/process/socket-runner.ts"],
  },
  {
    entry: "programs that deliver notifications",
    memory: `${size(2 * OUTPUT_BYTES_MAX)} of output`,
    time: "30s (`timeout`), sendmail 2m",
    places: "1 for each receiver",
    left: "all other receivers",
    code: ["triggers/notify/program/receiver.ts", "triggers/notify/sendmail/receiver.ts"],
  },
  {
    entry: "people who sign in with a password or munge, by saslauthd and unmunge",
    memory: `${size(munge.OUTPUT_BYTES_MAX)} of output`,
    time: `${time(checks.TIME_LIMIT_MS)}, including the wait for a turn`,
    places: `${mostOf(checks.CHECKS_AT_ONCE)} for each of the two; ${checks.WAITING_MAX} more wait`,
    left: `one slot; ${TURNS}. Other ways to sign in keep working`,
    code: ["collector/people/sign-in/password.ts", "collector/people/sign-in/methods.ts"],
  },
  {
    entry: "groups of people, by `id`",
    memory: `${size(groups.OUTPUT_BYTES_MAX)} of output`,
    time: time(groups.TIME_LIMIT_MS),
    places: `${groups.LOOKUPS_AT_ONCE} at once, one for each person in ${time(groups.FRESH_MS)}`,
    left: `everybody keeps their previous groups for ${time(groups.KEPT_MS)}`,
    code: ["collector/people/sign-in/groups.ts"],
  },
  {
    entry: "names of users whose processes are shown, by `getent`",
    memory: `${size(names.OUTPUT_BYTES_MAX)} of output`,
    time: time(names.TIME_LIMIT_MS),
    places: "1, for each user once an hour",
    left: "everything; users are shown by number",
    code: ["collector/people/user-names.ts"],
  },
  {
    entry: "updates of `pools`, by `nsupdate`",
    memory: `${size(2 * OUTPUT_BYTES_MAX)} of output`,
    time: time(UPDATE_LIMIT_MS),
    places: `1 for each of ${POOLS_MAX} pools`,
    left: "everything, including other pools",
    code: ["app/collector/pick.ts"],
  },
  {
    entry: "`grate ssh` and `grate pick --connect`, in the user's own process",
    memory: "nothing is buffered",
    time: `10s and ${time(CONNECT_LIMIT_MS)} to connect`,
    places: `1 host, and up to ${ATTEMPTS_MAX} in turn`,
    left: "everything",
    code: ["cli/commands/free-host/pick.ts", "cli/commands/free-host/ssh.ts"],
  },
  {
    entry: "backups of the collector",
    memory: "a separate process with low priority",
    time: time(TIME_LIMIT_MS),
    places: "1",
    left: "everything else",
    code: ["app/state/scheduled-backup.ts"],
  },
  {
    entry: "threads of the stores",
    memory: `${size(store.BYTES_MAX)} waiting to be written`,
    time: `${time(store.ANSWER_MAX_MS)} for each answer`,
    places: `${store.REQUESTS_MAX} requests`,
    left: "all other stores",
    code: ["storage/worker/thread-connection.ts"],
  },
  {
    entry: "the process that answers queries",
    memory: "see below; where it runs out, this process ends first",
    time: `ended when it has answered nothing for ${time(RESPONSE_GRACE_MS)} longer than \`limits.queries.time\``,
    places: "1, while somebody asks",
    left: "polls, alerts and current values do not need it; it starts again with the next query",
    code: ["app/query-process/parent.ts"],
  },
  {
    entry: "collector and viewer, by `grate start`",
    memory: "see below",
    time: "restarted when one ends",
    places: "1 of each",
    left: "the other process keeps running",
    code: ["cli/commands/run/start.ts"],
  },
];

export const ANSWERS: readonly Row[] = [
  {
    entry: "receivers of notifications, and the watchdog's address",
    memory: size(receivers.ANSWER_BYTES_MAX),
    time: time(receivers.REQUEST_TIMEOUT_MS),
    places: "1 connection for each receiver",
    left: "all other receivers",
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
    entry: "a remote store, rrdcached",
    memory: `${size(remote.ANSWER_BYTES_MAX)}, ${size(rrdcached.ANSWER_BYTES_MAX)}`,
    time: `30s (\`timeout\`), ${time(rrdcached.ANSWER_MAX_MS)}`,
    places: "1 connection",
    left: "all other stores",
    code: ["storage/remote/http.ts", "storage/gmetad/archive/daemon/daemon-client.ts"],
  },
  {
    entry: "the collector, to the viewer and to commands",
    memory: `${size(line.ANSWER_BYTES_MAX)}, ${size(jobs.ANSWER_BYTES_MAX)} by \`serve.control\``,
    time: `15s for current state, ${time(jobs.ANSWER_LIMIT_MS)} by \`serve.control\``,
    places: "1 connection for each request",
    left: "pages keep showing the last known state",
    code: ["viewer/client/connection.ts", "viewer/client/control-client.ts", "app/process/embedded.ts"],
  },
  {
    entry: "silent hosts that are asked whether they are running (`ask-silent-hosts`)",
    memory: "a refusal without content",
    time: time(hosts.LIMIT_MS),
    places: `${AT_ONCE} hosts`,
    left: "everything",
    code: ["core/net/probe-host.ts"],
  },
  {
    entry: "the pages, to `grate sign-in` on login nodes",
    memory: size(pages.ANSWER_BYTES_MAX),
    time: time(pages.TIME_LIMIT_MS),
    places: "1 connection",
    left: "everything",
    code: ["cli/commands/administer/munge-link.ts"],
  },
];
