/**
 * Credentials and TLS options for exporters that require a password or token, or whose certificates were signed by a
 * private CA.
 */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext, type SecureContext } from "node:tls";
import { getErrorMessage } from "../../core/base/errors.js";
import { buildRequestHeaders, type RequestConfig } from "../../core/config/http.js";

/** The relevant keys of the source's configuration. */
export interface AccessConfig extends Pick<RequestConfig, "basic-auth" | "bearer-token"> {
  readonly ca?: string | undefined;
  readonly "server-name"?: string | undefined;
}

/** Headers and TLS options of one request. */
export interface Access {
  readonly headers: Readonly<Record<string, string>>;
  /** TLS connection options; empty to use the system's CAs. */
  readonly tls: { readonly secureContext?: SecureContext; readonly servername?: string };
}

/**
 * Loads the credentials for one request.
 * @throws Error that names the unusable file or variable, but never includes its contents
 */
export type ReadAccess = () => Promise<Access>;

/**
 * Creates a function that loads credentials and TLS options. Files are reread for each request, so that changing a
 * password or certificate does not require a restart.
 */
export function createAccess(config: AccessConfig): ReadAccess {
  const { ca, "server-name": servername } = config;
  let cached: { readonly pem: string; readonly secureContext: SecureContext } | undefined;
  return async () => {
    const headers = await buildRequestHeaders(config);
    if (ca === undefined) return { headers, tls: {} };
    const pem = readCaCertificates(ca);
    // The context is cached because a full CA bundle takes milliseconds to parse.
    if (cached?.pem !== pem) cached = { pem, secureContext: createSecureContext({ ca: pem, minVersion: "TLSv1.2" }) };
    const { secureContext } = cached;
    return { headers, tls: servername === undefined ? { secureContext } : { secureContext, servername } };
  };
}

/**
 * Reads CA certificates in PEM format from a file.
 * @throws Error naming the file
 */
export function readCaCertificates(ca: string): string {
  let pem: string;
  try {
    pem = readFileSync(ca, "latin1");
  } catch (error) {
    throw new Error(`cannot read ca: ${getErrorMessage(error)}`);
  }
  try {
    new X509Certificate(pem);
  } catch {
    throw new Error(`cannot use ca: expected certificates in PEM format in ${ca}`);
  }
  return pem;
}
