/** Tokens for the control port, which a collector creates at its first start. */
import { join } from "node:path";
import { readToken, TOKEN_FILE, VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { codeOf, messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";

/**
 * @param stateDir of the collector; a credential from systemd takes precedence
 * @returns a function that reads the viewer's current token; it returns undefined if there is none, and warns if it is unusable
 */
export function viewerTokenOf(stateDir: string, logger: Logger): () => Promise<string | undefined> {
  const credentials = process.env["CREDENTIALS_DIRECTORY"];
  const directories = [...(credentials ? [credentials] : []), stateDir];
  let warned = "";
  const warn = (message: string) => {
    if (message !== warned) logger.warn(`${message}; nobody can sign in to the pages`);
    warned = message;
  };
  return () => tokenIn(directories, warn, VIEWER_TOKEN_FILE);
}

/**
 * @param onFault called for each token file that exists but is unusable
 * @returns undefined if no directory has a token that we can read
 */
export async function tokenIn(
  directories: readonly string[],
  onFault: (message: string) => void,
  name = TOKEN_FILE,
): Promise<string | undefined> {
  for (const directory of directories) {
    try {
      return await readToken(join(directory, name));
    } catch (error) {
      if (codeOf(error) !== "ENOENT") onFault(messageOf(error));
    }
  }
  return undefined;
}
