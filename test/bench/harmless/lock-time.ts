/**
 * Measures how long a gmond spends on each TCP client, from accept to close. During this time, gmond holds the lock
 * that its packet receiver needs. strace uses a seccomp filter to intercept only these system calls, so tracing has
 * little effect on the result.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";

/** Writes the configuration of a gmond that only receives, accepts unicast from anyone, and never forgets a host. */
export function writeListeningGmondConfig(folder: string, cluster: string): string {
  const file = join(folder, `gmond-${cluster}.conf`);
  const lines = [
    "globals { daemonize = no setuid = no mute = yes deaf = no host_dmax = 0 cleanup_threshold = 300 }",
    `cluster { name = "${cluster}" }`,
    "udp_recv_channel { port = 8649 buffer = 4194304 }",
    "tcp_accept_channel { port = 8649 }",
    'modules { module { name = "core_metrics" } }',
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
}

/**
 * Starts a gmond under strace. It exits when its namespace is removed.
 * @param traceFile where strace writes its output
 */
export function startTracedGmond(namespace: string, configFile: string, traceFile: string): RunningProcess {
  const trace = ["-f", "--seccomp-bpf", "-tt", "-e", "trace=accept,accept4,close", "-o", traceFile];
  const gmond = [findProgram("gmond") ?? "gmond", "-c", configFile, "-f"];
  return startProcess(findProgram("strace") ?? "strace", [...trace, ...gmond], { namespace });
}

export interface Visit {
  /** Address of the client. */
  readonly client: string;
  readonly heldMs: number;
}

/** Matches a line of strace output. Process ids with fewer than five digits are padded with spaces. */
const LINE = /^(\d+) +(\d\d):(\d\d):(\d\d\.\d+) (.*)$/;
const ACCEPTED = /accept4?[( ].*inet_addr\("([0-9.]+)"\).* = (\d+)$/;
const CLOSED = /^close\((\d+)\b/;

/** Reads a trace file, and returns the clients whose connections were closed, in order. */
export function readVisits(traceFile: string): Visit[] {
  return parseVisits(readFileSync(traceFile, "utf8"));
}

/** Parses strace output into one visit for each connection that was accepted and closed. */
export function parseVisits(trace: string): Visit[] {
  const open = new Map<string, { client: string; atMs: number }>();
  const visits: Visit[] = [];
  for (const text of trace.split("\n")) {
    const [, , hours, minutes, seconds, call = ""] = LINE.exec(text) ?? [];
    const atMs = (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * 1_000;
    const accepted = ACCEPTED.exec(call);
    if (accepted !== null) open.set(accepted[2] as string, { client: accepted[1] as string, atMs });
    const closed = CLOSED.exec(call)?.[1] ?? "";
    const visit = open.get(closed);
    if (visit === undefined) continue;
    open.delete(closed);
    visits.push({ client: visit.client, heldMs: atMs - visit.atMs });
  }
  return visits;
}

/**
 * Returns the median lock time. The median is used because other load on the machine distorts individual measurements.
 */
export function computeMedianMs(visits: readonly Visit[]): number {
  const sorted = visits.map(({ heldMs }) => heldMs).sort((a, b) => a - b);
  return sorted[sorted.length >> 1] ?? Number.NaN;
}
