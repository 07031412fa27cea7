/** The control port tokens, which are created on first startup: one for CLI commands and one for the viewer. */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { open, rename } from "node:fs/promises";
import { join } from "node:path";
import { readOwnedFile } from "../../core/base/directory-owner.js";
import { GrateError, getErrorCode, getErrorMessage } from "../../core/base/errors.js";

/** The control token file, relative to the state directory. Anyone who can read it has full access. */
export const TOKEN_FILE = "control.token";
/** The viewer's token file. On its own, this token grants only anonymous read access. */
export const VIEWER_TOKEN_FILE = "viewer.token";

/** Token length in bytes (256 bits). */
const TOKEN_BYTES = 32;
const TOKEN_PATTERN = /^[A-Za-z0-9_-]{32,256}$/;
const READABLE_BY_ALL = 0o004;

/**
 * Reads a token file, creating it if it is missing. This cannot race, because only one process uses the state directory
 * at a time.
 * @throws GrateError if the file is unusable or cannot be created
 */
export async function readOrCreateToken(stateDir: string, name = TOKEN_FILE): Promise<string> {
  const file = join(stateDir, name);
  try {
    return await readToken(file);
  } catch (error) {
    if (getErrorCode(error) !== "ENOENT") throw error;
  }
  const token = randomBytes(TOKEN_BYTES).toString("base64url");
  try {
    await writeToken(file, token);
  } catch (error) {
    throw new GrateError(`cannot create ${file}: ${getErrorMessage(error)}`, { cause: error });
  }
  return token;
}

/**
 * Reads a token file and checks its format and permissions.
 * @throws an error with code ENOENT if the file is missing, otherwise GrateError
 */
export async function readToken(file: string): Promise<string> {
  const { text, mode } = readTokenFile(file);
  const token = text.trim();
  if (!TOKEN_PATTERN.test(token)) {
    throw new GrateError(
      `${file} does not contain a valid token, expected 32 or more letters and digits; delete it to generate a new token`,
    );
  }
  if ((mode & READABLE_BY_ALL) !== 0) {
    throw new GrateError(`${file} is world-readable, expected mode 0600; delete it to generate a new token`);
  }
  return token;
}

function readTokenFile(file: string): ReturnType<typeof readOwnedFile> {
  try {
    return readOwnedFile(file);
  } catch (error) {
    if (getErrorCode(error) === "ENOENT") throw error;
    throw new GrateError(`cannot read ${file}: ${getErrorMessage(error)}`, { cause: error });
  }
}

/** Replaces the file atomically, so that a crash cannot leave an empty token behind. */
async function writeToken(file: string, token: string): Promise<void> {
  const tempFile = `${file}.new`;
  const handle = await open(tempFile, "w", 0o600);
  try {
    // Set the mode explicitly, because a leftover temporary file would keep its old mode.
    await handle.chmod(0o600);
    await handle.writeFile(`${token}\n`);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(tempFile, file);
}

/** Compares two tokens in constant time. */
export function isSameToken(given: string, expected: string): boolean {
  return timingSafeEqual(digest(given), digest(expected));
}

function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
