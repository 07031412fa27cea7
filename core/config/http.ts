/** Settings for the URLs, headers and credentials of HTTP requests, shared by all configuration sections. */

import { z } from "zod";
import { isLoopback } from "../net/access-list.js";
import { SECRET_EXPECTED, secret } from "./fields.js";
import { readSecret, type Secret } from "./read-secret.js";

/**
 * Returns whether the string is an HTTP or HTTPS URL without credentials. Credentials in a URL would leak into logs.
 */
export function isHttpUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username, password } = new URL(text);
  return /^https?:$/.test(protocol) && username === "" && password === "";
}

/**
 * Returns whether a secret sent to a URL can reach an impostor or an eavesdropper. Plain HTTP is safe only on a
 * loopback port below 1024, because any user can listen on a higher port while its service is stopped.
 */
export function isExposedUrl(url: string): boolean {
  if (!URL.canParse(url)) return false;
  const { protocol, hostname, port } = new URL(url);
  return protocol === "http:" && !(isLoopback(hostname.replace(/^\[|\]$/g, "")) && Number(port) < 1_024);
}

/**
 * Schema for an HTTP or HTTPS URL without credentials.
 * @param example a valid URL for the error message
 * @param key the setting to use for credentials
 */
export const httpUrl = (example: string, key = "headers") =>
  z
    .string(`expected a URL such as "${example}"`)
    .max(2_000)
    .refine(isHttpUrl, `expected a URL such as "${example}", without a user name or password (use "${key}" for those)`);

const headerValue = z.union(
  [z.string().regex(/^[\x20-\x7e]*$/, "expected printable ASCII"), secret()],
  `expected a string or ${SECRET_EXPECTED}`,
);

/**
 * Schema for additional HTTP headers.
 * @param reserved matches the headers that Grate sets itself
 */
export const httpHeaders = (reserved: RegExp) =>
  z
    .record(
      z
        .string()
        .regex(/^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/, "expected an HTTP header name")
        .refine((name) => !reserved.test(name), "this header is set by Grate"),
      headerValue,
    )
    .default({});

/**
 * Schema for basic authentication. A password in the form "user:password" must not appear in a message, so this uses
 * custom issues, which omit the value.
 */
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

/** The configured settings for an HTTP request. */
export interface RequestConfig {
  readonly headers?: Values;
  readonly "basic-auth"?: { readonly user: string; readonly password: Secret } | undefined;
  readonly "bearer-token"?: Secret | undefined;
}

/**
 * Builds the headers for a request. Secrets are reread on every call, so that they can be rotated without a restart.
 * @throws Error that names the invalid file or variable but never includes its contents
 */
export async function buildRequestHeaders(config: RequestConfig): Promise<Record<string, string>> {
  const { headers = {}, "basic-auth": basic, "bearer-token": bearer } = config;
  const resolved = await readValues(headers, "the header");
  if (basic !== undefined) {
    const pair = `${basic.user}:${await readSecret(basic.password, "the basic-auth password")}`;
    resolved["authorization"] = `Basic ${Buffer.from(pair, "utf8").toString("base64")}`;
  }
  if (bearer !== undefined) {
    const token = await readSecret(bearer, "the access token");
    if (!/^[\x21-\x7e]+$/.test(token)) {
      throw new Error("cannot use the access token: expected printable ASCII without spaces");
    }
    resolved["authorization"] = `Bearer ${token}`;
  }
  return resolved;
}

/**
 * Resolves a map of literal values and secrets to strings.
 * @param description how error messages refer to an entry, such as "the header"
 * @throws Error that names the entry whose secret cannot be read
 */
export async function readValues(values: Values, description: string): Promise<Record<string, string>> {
  const resolved: Record<string, string> = {};
  for (const [name, value] of Object.entries(values)) {
    resolved[name] = typeof value === "string" ? value : await readSecret(value, `${description} ${name}`);
  }
  return resolved;
}
