/** Sends log messages to a syslog server (RFC 5424 over UDP or TCP) or to the local system log. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { connect } from "node:net";
import { hostname } from "node:os";
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { createTransform } from "../../../core/config/fields.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import { COMMON_LOCATION_LENGTH_MAX, formatCommonLocation } from "../../../core/model/alerts/common-location.js";
import type { Address } from "../../../core/net/address.js";
import type { IncidentReport, Notification } from "../../state/incident.js";
import { describeReport, type Site } from "../facts.js";
import { runProgram } from "../program/receiver.js";
import { createPacingSchema, deliverTogether, type Receiver, type ReceiverContext } from "../receiver.js";
import { parseServerUrl, type ServerUrl } from "../server-url.js";
import { getStepListener } from "../steps.js";

const SERVER_EXPECTED = '"udp://loghost:514", "tcp://loghost:514" or a socket such as "/dev/log"';

/** Default ports. RFC 3195 specifies port 601 for TCP, but servers do not use it in practice. */
const DEFAULT_PORTS = { udp: 514, tcp: 514 };

type SyslogServer = ServerUrl<keyof typeof DEFAULT_PORTS> | { readonly scheme: "unix"; readonly path: string };

/** Creates a schema that parses a URL or socket path into a SyslogServer. */
const createServerSchema = () =>
  z
    .string(`expected ${SERVER_EXPECTED}`)
    .max(4_096)
    .transform(
      createTransform(
        (text): SyslogServer | undefined =>
          /^\/[^\0]+$/.test(text) ? { scheme: "unix", path: text } : parseServerUrl(text, DEFAULT_PORTS),
        () => `expected ${SERVER_EXPECTED}`,
      ),
    );

/** Supported facilities and their numeric codes. */
export const FACILITIES = {
  user: 1,
  mail: 2,
  daemon: 3,
  local0: 16,
  local1: 17,
  local2: 18,
  local3: 19,
  local4: 20,
  local5: 21,
  local6: 22,
  local7: 23,
} as const;

export type Facility = keyof typeof FACILITIES;

export const syslogSchema = z.strictObject({
  type: z.literal("syslog").describe("Writes to syslog"),
  server: createServerSchema()
    .prefault("/dev/log")
    .describe("udp://host:port, tcp://host:port, or the path of a local socket"),
  facility: z
    .enum(Object.keys(FACILITIES) as [Facility, ...Facility[]])
    .default("daemon")
    .describe("The syslog facility"),
  pacing: createPacingSchema(),
});

type SyslogConfig = z.output<typeof syslogSchema>;

const TIMEOUT_MS = 15_000;

/** Creates a receiver that writes one syslog message for each incident. */
export function createSyslogReceiver(config: SyslogConfig, context: ReceiverContext): Receiver {
  const { server, facility } = config;
  const name = server.scheme === "unix" ? server.path : `${server.host}:${server.port}`;

  const send = async (messages: readonly LogMessage[], signal: AbortSignal) => {
    if (server.scheme === "unix") {
      for (const message of messages) await sendLocally(server.path, config, message, context, signal);
      return;
    }
    const host = hostname();
    const lines = messages.map((message) => formatRfc5424(message, facility, host, context.clock.nowMs()));
    await (server.scheme === "udp" ? sendDatagrams(server, lines) : sendStream(server, lines, context, signal));
    getStepListener(signal)?.(server.scheme === "udp" ? "sent; UDP does not confirm delivery" : "sent and accepted");
  };

  return {
    recipients: [name],
    deliver: (notification, recipients, signal) =>
      deliverTogether(recipients, () => send(buildMessages(notification, context.site), signal)),
  };
}

/** Sends a message through logger(1), because /dev/log accepts only Unix datagrams, which Node does not support. */
async function sendLocally(
  path: string,
  { facility }: SyslogConfig,
  { level, text }: LogMessage,
  context: ReceiverContext,
  signal: AbortSignal,
): Promise<void> {
  const options = ["--socket", path, "--socket-errors=on", "--tag", "grate", "--priority", `${facility}.${level}`];
  const argv = ["logger", ...options, "--size", "8192", "--", text];
  await runProgram({ argv, timeoutMs: TIMEOUT_MS }, context, signal);
}

async function sendDatagrams({ host, port }: Address, lines: readonly Buffer[]): Promise<void> {
  const { address, family } = await lookup(host);
  const socket = createSocket(family === 6 ? "udp6" : "udp4");
  try {
    for (const line of lines) {
      await new Promise<void>((resolve, reject) => {
        socket.send(line, port, address, (error) => (error === null ? resolve() : reject(error)));
      });
    }
  } finally {
    socket.close();
  }
}

/**
 * Sends messages over TCP with octet-counting framing (RFC 6587). The server does not respond; it just closes the
 * connection after reading the messages.
 */
function sendStream(
  { host, port }: Address,
  lines: readonly Buffer[],
  { clock }: ReceiverContext,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal });
    const timeoutError = new Error(`${host}:${port} did not accept the message within ${TIMEOUT_MS / 1_000} s`);
    const timer = clock.setTimer(() => socket.destroy(timeoutError), TIMEOUT_MS);
    socket.once("connect", () => {
      getStepListener(signal)?.(`connected to ${socket.remoteAddress} port ${socket.remotePort}`);
      socket.end(Buffer.concat(lines.flatMap((line) => [Buffer.from(`${line.length} `), line])));
    });
    socket.once("error", reject);
    socket.once("close", () => {
      timer.cancel();
      resolve();
    });
    socket.resume();
  });
}

const LEVELS = { crit: 2, warning: 4, notice: 5, info: 6 } as const;

interface LogMessage {
  readonly level: keyof typeof LEVELS;
  /** The report kind (such as "firing" or "ended"), or "letter" for a preformatted notification. */
  readonly kind: string;
  /** The message text, as a single line. */
  readonly text: string;
}

/** Maximum length of the message text. Every server should accept datagrams of up to 2,048 bytes. */
const TEXT_LENGTH_MAX = 1_500;

const LEVEL_BY_SEVERITY: Readonly<Record<Severity, LogMessage["level"]>> = {
  critical: "crit",
  warning: "warning",
  info: "info",
};

/** Builds one log message for each incident or, without pacing, for each alert. */
function buildMessages({ letter: plainMessage, reports, id, isUnpaced }: Notification, site: Site): LogMessage[] {
  if (plainMessage !== undefined)
    return [{ level: "info", kind: "letter", text: formatLine([plainMessage.subject], id) }];
  return (isUnpaced ? reports.flatMap(splitByAlert) : reports).map((report) => ({
    level: report.kind === "ended" ? "notice" : LEVEL_BY_SEVERITY[report.severity],
    kind: report.kind,
    text: formatLine(listMessageParts(report, site), `${id} incident=${report.incident}`),
  }));
}

function splitByAlert(report: IncidentReport): IncidentReport[] {
  return report.items.map((item) => ({
    ...report,
    items: [item],
    count: 1,
    cluster: item.labels["cluster"] ?? "",
    place: printable(formatCommonLocation([item.labels]), COMMON_LOCATION_LENGTH_MAX),
  }));
}

function listMessageParts(report: IncidentReport, site: Site): string[] {
  const { status, about, notes, description } = describeReport(report, site);
  const [first] = report.items;
  const value = report.items.length === 1 && first !== undefined ? [first.evidence] : [];
  return [`${status}: ${about}`, ...value, ...notes, description].filter((part) => part !== "");
}

/** Joins the parts into one line. The notification id is never truncated, because it is needed to detect duplicates. */
function formatLine(parts: readonly string[], id: string): string {
  const suffix = ` [notification=${id}]`;
  return `${printable(parts.join("; "), TEXT_LENGTH_MAX - suffix.length)}${suffix}`;
}

/**
 * Formats a message according to RFC 5424.
 * @param host the local host name
 */
function formatRfc5424({ level, kind, text }: LogMessage, facility: Facility, host: string, timeMs: number): Buffer {
  const priority = FACILITIES[facility] * 8 + LEVELS[level];
  const hostname = host.replaceAll(/[^!-~]/g, "?").slice(0, 255) || "-";
  return Buffer.from(`<${priority}>1 ${new Date(timeMs).toISOString()} ${hostname} grate - ${kind} - ${text}`);
}
