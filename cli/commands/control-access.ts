/** Helpers for sending authenticated requests to the control port on behalf of the current user. */
import { userInfo } from "node:os";
import type { z } from "zod";
import { readFirstToken } from "../../app/state/control-token.js";
import { systemClock } from "../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { resolveStateDir } from "../../core/base/state-dir.js";
import { CollectorRejected, CollectorUnreachable, MalformedResponse } from "../../viewer/client/client.js";
import { ControlClient, type Parameters } from "../../viewer/client/control-client.js";
import { printable } from "../terminal/printable.js";
import { findCollectorAddresses, printNote, type TerminalOptions } from "./terminal.js";

export interface ControlAccess {
  readonly client: ControlClient;
  /** Name of the user running the command. */
  readonly user: string;
}

/**
 * Runs a request against the control port.
 * @param command name of the command, for error messages
 * @throws GrateError with a one-line message if the token cannot be read or there is no valid response
 */
export async function withControlClient<T>(
  command: string,
  options: TerminalOptions,
  request: (access: ControlAccess) => Promise<T | undefined>,
): Promise<T> {
  const client = await createControlClient(options);
  if (!(await client.hasToken())) {
    throw new GrateError(
      `${command}: no control token; run this command as the collector's user, or specify its state directory with --state`,
    );
  }
  try {
    const response = await request({ client, user: getUserName(process.env) });
    if (response !== undefined) return response;
  } catch (error) {
    throw isRequestFailure(error) ? new GrateError(`${command}: ${printable(getErrorMessage(error))}`) : error;
  }
  throw new GrateError(`${command}: the collector is running an older version that does not support this`);
}

/** Reads one response from the control port; see withControlClient. */
export function readControl<S extends z.ZodType>(
  command: string,
  options: TerminalOptions,
  path: string,
  parameters: Parameters,
  schema: S,
) {
  return withControlClient(command, options, ({ client }) => client.read(path, parameters, schema));
}

/** Requests a change on the user's behalf; see withControlClient. */
export function requestChange<S extends z.ZodType>(
  command: string,
  options: TerminalOptions,
  path: string,
  body: object,
  schema: S,
) {
  return withControlClient(command, options, ({ client, user }) => client.change(path, user, body, schema));
}

/** Creates a control port client for the collector selected by the options. */
export async function createControlClient(options: TerminalOptions): Promise<ControlClient> {
  const { control, tls } = await findCollectorAddresses(options);
  return new ControlClient(control, () => findToken(options), systemClock, tls);
}

/**
 * The state directory used by deploy/grate-collector.service. It is searched by default so that root does not have to
 * pass --state.
 */
const SERVICE_STATE_DIR = "/var/lib/grate";

/**
 * Reads the control token. Returns undefined if no token is available, for example when the collector belongs to
 * another user or runs on another machine.
 */
async function findToken({ state }: TerminalOptions): Promise<string | undefined> {
  const stateDir = resolveStateDir(state, process.env);
  if (state === undefined) return readFirstToken([stateDir, SERVICE_STATE_DIR], () => {});
  // Report an unusable token only if the directory was specified explicitly.
  return readFirstToken([stateDir], (message) => printNote(`grate: ${printable(message)}`));
}

/**
 * Checks whether an error means that the collector cannot be reached, rejected the request, or sent an invalid
 * response.
 */
export function isRequestFailure(error: unknown): error is Error {
  return [CollectorUnreachable, CollectorRejected, MalformedResponse].some((kind) => error instanceof kind);
}

/** Returns the current user's name. Under sudo, returns the name of the invoking user. */
function getUserName({ SUDO_USER }: NodeJS.ProcessEnv): string {
  if (SUDO_USER) return SUDO_USER;
  try {
    return userInfo().username;
  } catch {
    // The user ID has no passwd entry.
    return `user ${process.getuid?.() ?? "unknown"}`;
  }
}
