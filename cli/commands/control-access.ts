/** Access to the control port, with the token and the user's name. */
import { userInfo } from "node:os";
import type { z } from "zod";
import { tokenIn } from "../../app/state/control-token.js";
import { systemClock } from "../../core/base/clock.js";
import { GrateError, messageOf } from "../../core/base/errors.js";
import { stateDirPath } from "../../core/base/state-dir.js";
import { CollectorRejected, CollectorUnreachable, MalformedAnswer } from "../../viewer/client/client.js";
import { ControlClient, type Parameters } from "../../viewer/client/control-client.js";
import { printable } from "../terminal/printable.js";
import { collectorAddresses, type TerminalOptions } from "./terminal.js";

export interface ControlAccess {
  readonly client: ControlClient;
  /** The person's name. */
  readonly user: string;
}

/**
 * Asks the control port.
 * @param command its name, for errors
 * @throws GrateError with a one-line message if the token cannot be read or there is no valid answer
 */
export async function askControl<T>(
  command: string,
  options: TerminalOptions,
  question: (access: ControlAccess) => Promise<T | undefined>,
): Promise<T> {
  const client = await controlClient(options);
  if (!(await client.hasToken())) {
    throw new GrateError(
      `${command}: no control token; run it as the collector's user, or name its state directory with --state`,
    );
  }
  try {
    const answer = await question({ client, user: userName(process.env) });
    if (answer !== undefined) return answer;
  } catch (error) {
    throw isNoAnswer(error) ? new GrateError(`${command}: ${printable(messageOf(error))}`) : error;
  }
  throw new GrateError(`${command}: the collector is an earlier version, which does not support this`);
}

/** Reads one answer from the control port; see askControl. */
export function readControl<S extends z.ZodType>(
  command: string,
  options: TerminalOptions,
  path: string,
  parameters: Parameters,
  schema: S,
) {
  return askControl(command, options, ({ client }) => client.read(path, parameters, schema));
}

/** Requests a change in the user's name; see askControl. */
export function change<S extends z.ZodType>(
  command: string,
  options: TerminalOptions,
  path: string,
  body: object,
  schema: S,
) {
  return askControl(command, options, ({ client, user }) => client.change(path, user, body, schema));
}

export async function controlClient(options: TerminalOptions): Promise<ControlClient> {
  const { control, tls } = await collectorAddresses(options);
  return new ControlClient(control, () => tokenOf(options), systemClock, tls);
}

/** The state directory of deploy/grate-collector.service, which root need not specify. */
const SERVICE_STATE_DIR = "/var/lib/grate";

/** @returns undefined if we have none, as for a collector of another user or on another machine */
async function tokenOf({ state }: TerminalOptions): Promise<string | undefined> {
  const own = stateDirPath(state, process.env);
  if (state === undefined) return tokenIn([own, SERVICE_STATE_DIR], () => {});
  // With an explicit directory, an unusable token is worth a message.
  return tokenIn([own], (message) => process.stderr.write(`grate: ${printable(message)}\n`));
}

/** The collector cannot be reached, rejected the request, or gave an invalid answer. */
export function isNoAnswer(error: unknown): error is Error {
  return [CollectorUnreachable, CollectorRejected, MalformedAnswer].some((kind) => error instanceof kind);
}

/** With sudo, the user who called it. */
function userName({ SUDO_USER }: NodeJS.ProcessEnv): string {
  if (SUDO_USER) return SUDO_USER;
  try {
    return userInfo().username;
  } catch {
    // A user id without an entry in the password file.
    return `user ${process.getuid?.() ?? "unknown"}`;
  }
}
