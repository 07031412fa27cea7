/**
 * Sends jobs over a Unix socket to a program that systemd starts with the required permissions. The request and the
 * response are each one line of JSON.
 */
import { connect } from "node:net";
import { z } from "zod";
import type { Clock } from "../base/clock.js";
import { getErrorMessage } from "../base/errors.js";
import { printable } from "../base/printable.js";
import { readLine } from "../net/line-reader.js";
import { OUTPUT_BYTES_MAX } from "./output-head.js";
import type { ProcessJob, ProcessResult, RunningProcess, RunProcess } from "./process-runner.js";

/** Prefix that marks a job's program as a socket address. */
const SOCKET_PREFIX = "unix:";

const responseSchema = z.object({ ok: z.boolean(), message: z.string().default("") });

/**
 * Wraps a runner so that jobs whose program starts with "unix:" are sent to that socket.
 * @param run runs all other jobs
 */
export function withSockets(run: RunProcess, clock: Clock): RunProcess {
  return (job) => (job.argv[0]?.startsWith(SOCKET_PREFIX) ? sendToSocket(job, clock) : run(job));
}

/**
 * Sends a job to its socket. The result mimics a process result: the exit code is 0 or 1, and the output is the
 * response message.
 */
function sendToSocket({ argv: [address = "", ...args], env, timeoutMs }: ProcessJob, clock: Clock): RunningProcess {
  const startedMs = clock.monotonicMs();
  const socket = connect(address.slice(SOCKET_PREFIX.length));
  let error = "";
  let isConnected = false;
  let stopped = false;
  socket.on("connect", () => {
    isConnected = true;
    const grateEnv = Object.fromEntries(Object.entries(env).filter(([name]) => name.startsWith("GRATE_")));
    socket.write(`${JSON.stringify({ arguments: args, environment: grateEnv })}\n`);
  });
  socket.on("error", (cause) => {
    error = getErrorMessage(cause);
  });
  const awaitResult = async (): Promise<ProcessResult> => {
    const line = await readLine(socket, clock, { timeMs: timeoutMs, bytesMax: () => OUTPUT_BYTES_MAX });
    socket.destroy();
    const response = line.kind === "line" ? parseResponse(line.bytes) : undefined;
    const output = response?.message ?? (error || 'it did not send a JSON response with the fields "ok" and "message"');
    return {
      exitCode: isConnected ? Number(response?.ok !== true) : undefined,
      signal: undefined,
      // Once a connection was established, the program may have run, so this is not reported as a failure to start.
      error: isConnected ? "" : error || "no connection",
      timedOut: line.kind === "too-late",
      stopped,
      durationMs: Math.round(clock.monotonicMs() - startedMs),
      stdout: response?.ok === true ? printable(output, OUTPUT_BYTES_MAX) : "",
      isCut: false,
      stderr: response?.ok === true ? "" : printable(output, OUTPUT_BYTES_MAX),
    };
  };
  return {
    result: awaitResult(),
    terminate() {
      stopped = true;
      socket.destroy();
    },
  };
}

function parseResponse(line: Buffer): z.output<typeof responseSchema> | undefined {
  try {
    return responseSchema.safeParse(JSON.parse(line.toString("utf8"))).data;
  } catch {
    return undefined;
  }
}
