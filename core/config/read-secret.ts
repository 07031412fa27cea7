/** Reads passwords and tokens each time they are needed, so that secrets in files can be rotated without a restart. */
import { getErrorMessage } from "../base/errors.js";
import { readTextFile } from "../base/read-text-file.js";

/** Where a secret is stored: in a file or in an environment variable. */
export type Secret = { readonly file: string } | { readonly env: string };

/** Maximum length of a secret. Tokens are short, so a longer value indicates that the wrong file was configured. */
export const SECRET_CHARS_MAX = 64 * 1_024;

/**
 * Reads a single-line secret from its file or environment variable.
 * @param description how error messages refer to the secret, such as "the mail server password"
 * @throws Error that names the file or variable but never includes its contents
 */
export async function readSecret(secret: Secret, description: string): Promise<string> {
  const location = "file" in secret ? secret.file : `the variable ${secret.env}`;
  let text: string;
  try {
    text =
      "file" in secret
        ? (await readTextFile(secret.file, SECRET_CHARS_MAX)).replace(/\r?\n$/, "")
        : readVariable(secret.env);
  } catch (error) {
    throw new Error(`cannot read ${description}: ${getErrorMessage(error)}`);
  }
  if (text === "" || text.length > SECRET_CHARS_MAX || /[\0\r\n]/.test(text)) {
    throw new Error(`cannot use ${description}: expected a single line in ${location}`);
  }
  return text;
}

function readVariable(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`the environment variable ${name} is not set`);
  return value;
}
