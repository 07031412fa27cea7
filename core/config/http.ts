/** URLs, headers and credentials of HTTP requests, for all parts of the configuration. */
import { z } from "zod";
import { SECRET_EXPECTED, secret } from "./fields.js";
import { readSecret, type Secret } from "./read-secret.js";

/** Rejects credentials in URLs, because they would appear in logs. */
export function isHttpUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username, password } = new URL(text);
  return /^https?:$/.test(protocol) && username === "" && password === "";
}

/**
 * @param example a valid URL for the error message
 * @param key the setting for credentials
 */
export const httpUrl = (example: string, key = "headers") =>
  z
    .string(`expected a URL such as "${example}"`)
    .max(2_000)
    .refine(isHttpUrl, `expected a URL such as "${example}", without user and password ("${key}" is for them)`);

const headerValue = z.union(
  [z.string().regex(/^[\x20-\x7e]*$/, "expected printable ASCII"), secret()],
  `expected a text or ${SECRET_EXPECTED}`,
);

/** @param own headers that Grate sets itself */
export const httpHeaders = (own: RegExp) =>
  z
    .record(
      z
        .string()
        .regex(/^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/, "expected the name of an HTTP header")
        .refine((name) => !own.test(name), "this header is set by Grate"),
      headerValue,
    )
    .default({});

/** A password in the form "user:password" must not appear in a message, so this uses custom issues, which omit the value. */
export const basicAuth = () =>
  z.union([
    z.strictObject({
      user: z
        .string()
        .refine((user) => /^[^:\0-\x1f\x7f]{1,256}$/.test(user), 'expected a name without ":"')
        .describe("The user name"),
      password: secret().describe("The password"),
    }),
    z
      .string()
      .transform((_text, context) => {
        context.addIssue({ code: "custom", message: 'expected { user: NAME, password: { file: "/path" } }' });
        return z.NEVER;
      })
      .meta({ not: {} }),
  ]);

type Values = Readonly<Record<string, string | Secret>>;

/** The configured settings. */
export interface RequestConfig {
  readonly headers?: Values;
  readonly "basic-auth"?: { readonly user: string; readonly password: Secret } | undefined;
  readonly "bearer-token"?: Secret | undefined;
}

/**
 * Reads all secrets for each request, so that a new one does not require a restart.
 * @throws Error with the name of the invalid file or variable, never its contents
 */
export async function requestHeaders(config: RequestConfig): Promise<Record<string, string>> {
  const { headers = {}, "basic-auth": basic, "bearer-token": bearer } = config;
  const read = await readValues(headers, "the header");
  if (basic !== undefined) {
    const pair = `${basic.user}:${await readSecret(basic.password, "the password of basic-auth")}`;
    read["authorization"] = `Basic ${Buffer.from(pair, "utf8").toString("base64")}`;
  }
  if (bearer !== undefined) {
    const token = await readSecret(bearer, "the access token");
    if (!/^[\x21-\x7e]+$/.test(token)) {
      throw new Error("cannot use the access token: expected printable ASCII without blanks");
    }
    read["authorization"] = `Bearer ${token}`;
  }
  return read;
}

/**
 * @param what their name for error messages: "the header"
 * @throws Error that names the one whose secret cannot be read
 */
export async function readValues(values: Values, what: string): Promise<Record<string, string>> {
  const read: Record<string, string> = {};
  for (const [name, value] of Object.entries(values)) {
    read[name] = typeof value === "string" ? value : await readSecret(value, `${what} ${name}`);
  }
  return read;
}
