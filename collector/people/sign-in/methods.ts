import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { createProcessRunner } from "../../../core/process/process-runner.js";
import type { SignInConfig } from "./config.js";
import type { SignInMethods } from "./method.js";
import { MungeSignIn } from "./munge.js";
import { PasswordSignIn } from "./password.js";

/**
 * Creates a function that returns the sign-in methods enabled in the configuration.
 * @param config called on each request, so that a reload takes effect immediately
 * @param pages returns the configured URLs of the web UI
 */
export function createSignInMethods(
  config: () => SignInConfig,
  pages: () => readonly string[],
  clock: Clock,
  logger: Logger,
): () => SignInMethods {
  const uid = process.getuid?.() ?? -1;
  const munge = new MungeSignIn({
    config: () => config().munge,
    pages,
    uid,
    run: createProcessRunner(clock),
    clock,
    logger,
  });
  const password = new PasswordSignIn({ socket: () => config().pam, clock, logger });
  return () => {
    const { munge: settings, pam } = config();
    return {
      ...(settings !== false && { munge }),
      ...(pam !== undefined && { password }),
    };
  };
}
