/** Reads the control port tokens, which the collector creates on first startup. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readToken, TOKEN_FILE, VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { resolveStateDir } from "../../core/base/state-dir.js";

/**
 * Creates a function that reads the viewer's current token. The function returns undefined if there is no token, and
 * logs a warning if the token is unusable.
 * @param stateDir the collector's state directory; a systemd credential takes precedence
 */
export function createViewerTokenReader(stateDir: string, logger: Logger): () => Promise<string | undefined> {
  const credentials = process.env["CREDENTIALS_DIRECTORY"];
  const directories = [...(credentials ? [credentials] : []), stateDir];
  let lastWarning = "";
  const warn = (message: string) => {
    if (message !== lastWarning) logger.warn(`${message}; users cannot sign in to the web pages`);
    lastWarning = message;
  };
  const files = directories.map((directory) => join(directory, VIEWER_TOKEN_FILE));
  return () => readFirstToken(files, warn);
}

/**
 * The state directory used by deploy/grate-collector.service. It is searched by default so that root does not have to
 * pass --state.
 */
const SERVICE_STATE_DIR = "/var/lib/grate";

/**
 * Returns the path of the control token that a command uses. The file may be missing or unreadable.
 * @param state the value of --state
 */
export function findControlTokenFile(state: string | undefined): string {
  const file = join(resolveStateDir(state, process.env), TOKEN_FILE);
  return state !== undefined || existsSync(file) ? file : join(SERVICE_STATE_DIR, TOKEN_FILE);
}

/**
 * Returns the first readable token in the files, or undefined if there is none.
 * @param onError called for each token file that exists but is unusable
 */
export async function readFirstToken(
  files: readonly string[],
  onError: (message: string) => void,
): Promise<string | undefined> {
  for (const file of files) {
    try {
      return await readToken(file);
    } catch (error) {
      if (getErrorCode(error) !== "ENOENT") onError(getErrorMessage(error));
    }
  }
  return undefined;
}
