/** Sends lines to a syslog server (RFC 5424 over UDP or TCP) or to this machine's log. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { connect } from "node:net";
import { hostname } from "node:os";
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { parsedWith } from "../../../core/config/fields.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import type { Address } from "../../../core/net/address.js";
import type { IncidentReport, Notification } from "../../state/incident.js";
import { factsOf, type Site } from "../facts.js";
import { runProgram } from "../program/receiver.js";
import { deliverTogether, type Receiver, type ReceiverContext } from "../receiver.js";
import { parseServerUrl, type ServerUrl } from "../server-url.js";

const SERVER_EXPECTED = '"udp://loghost:514", "tcp://loghost:514" or a socket such as "/dev/log"';

/** For tcp, RFC 3195 defines port 601, but no server listens there. */
const PORTS = { udp: 514, tcp: 514 };

type SyslogServer = ServerUrl<keyof typeof PORTS> | { readonly scheme: "unix"; readonly path: string };

/** Turns text into a SyslogServer. */
const server = () =>
  z
    .string(`expected ${SERVER_EXPECTED}`)
    .max(4_096)
    .transform(
      parsedWith(
        (text): SyslogServer | undefined =>
          /^\/[^\0]+$/.test(text) ? { scheme: "unix", path: text } : parseServerUrl(text, PORTS),
        () => `expected ${SERVER_EXPECTED}`,
      ),
    );

/** Useful facilities with their numbers. */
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
  server: server().prefault("/dev/log").describe("udp://host:port, tcp://host:port, or the socket of this machine"),
  facility: z
    .enum(Object.keys(FACILITIES) as [Facility, ...Facility[]])
    .default("daemon")
    .describe("The syslog facility"),
});

type SyslogConfig = z.output<typeof syslogSchema>;

const TIMEOUT_MS = 15_000;

export function syslogReceiver(config: SyslogConfig, context: ReceiverContext): Receiver {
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
    context.onStep?.(server.scheme === "udp" ? "sent; UDP does not say whether it arrived" : "sent and accepted");
  };

  return {
    recipients: [name],
    deliver: (notification, recipients, signal) =>
      deliverTogether(recipients, () => send(messagesOf(notification, context.site), signal)),
  };
}

/** Uses logger(1), because /dev/log accepts only Unix datagrams, which Node does not support. */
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

/** Messages are framed by length (RFC 6587). The server does not answer, but closes the connection once it has read them. */
function sendStream(
  { host, port }: Address,
  lines: readonly Buffer[],
  { clock, onStep }: ReceiverContext,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal });
    const late = new Error(`${host}:${port} did not accept it within ${TIMEOUT_MS / 1_000} s`);
    const timer = clock.setTimer(() => socket.destroy(late), TIMEOUT_MS);
    socket.once("connect", () => {
      onStep?.(`connected to ${socket.remoteAddress} port ${socket.remotePort}`);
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
  /** "firing", "ended" ...; "letter" */
  readonly kind: string;
  /** One line. */
  readonly text: string;
}

/** Every server should accept datagrams of 2,048 bytes. */
const TEXT_LENGTH_MAX = 1_500;

const LEVEL_OF: Readonly<Record<Severity, LogMessage["level"]>> = {
  critical: "crit",
  warning: "warning",
  info: "info",
};

/** @returns one message for each incident */
function messagesOf({ letter, reports, id }: Notification, site: Site): LogMessage[] {
  if (letter !== undefined) return [{ level: "info", kind: "letter", text: line([letter.subject], id) }];
  return reports.map((report) => ({
    level: report.kind === "ended" ? "notice" : LEVEL_OF[report.severity],
    kind: report.kind,
    text: line(partsOf(report, site), `${id} incident=${report.incident}`),
  }));
}

function partsOf(report: IncidentReport, site: Site): string[] {
  const { status, about, notes, description } = factsOf(report, site);
  const [first] = report.items;
  const value = report.items.length === 1 && first !== undefined ? [first.evidence] : [];
  return [`${status}: ${about}`, ...value, ...notes, description].filter((part) => part !== "");
}

/** The notification's id is never cut off, because it identifies duplicates. */
function line(parts: readonly string[], id: string): string {
  const names = ` [notification=${id}]`;
  return `${printable(parts.join("; "), TEXT_LENGTH_MAX - names.length)}${names}`;
}

/** @returns the message in the format of RFC 5424 @param host this machine's name */
function formatRfc5424({ level, kind, text }: LogMessage, facility: Facility, host: string, timeMs: number): Buffer {
  const priority = FACILITIES[facility] * 8 + LEVELS[level];
  const hostname = host.replaceAll(/[^!-~]/g, "?").slice(0, 255) || "-";
  return Buffer.from(`<${priority}>1 ${new Date(timeMs).toISOString()} ${hostname} grate - ${kind} - ${text}`);
}
