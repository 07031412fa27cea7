/** Helpers for sending authenticated requests to the control port on behalf of the current user. */
import { userInfo } from "node:os";
import type { z } from "zod";
import { readFirstToken } from "../../app/state/control-token.js";
import { systemClock } from "../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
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
  // There is no token if the collector belongs to another user or runs on another machine. An unusable token is
  // reported only if its directory was specified explicitly.
  const onError = (message: string) => {
    if (options.state !== undefined) printNote(`grate: ${printable(message)}`);
  };
  return new ControlClient(control, () => readFirstToken([control.tokenFile], onError), systemClock, tls);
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
