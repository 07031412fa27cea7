/** Reads the control port tokens, which the collector creates on first startup. */
import { join } from "node:path";
import { readToken, TOKEN_FILE, VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";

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
  return () => readFirstToken(directories, warn, VIEWER_TOKEN_FILE);
}

/**
 * Returns the first readable token in the directories, or undefined if there is none.
 * @param onError called for each token file that exists but is unusable
 */
export async function readFirstToken(
  directories: readonly string[],
  onError: (message: string) => void,
  name = TOKEN_FILE,
): Promise<string | undefined> {
  for (const directory of directories) {
    try {
      return await readToken(join(directory, name));
    } catch (error) {
      if (getErrorCode(error) !== "ENOENT") onError(getErrorMessage(error));
    }
  }
  return undefined;
}
