/** The `tls` setting shared by several sections, which names the PEM files for mutual TLS. */
import { resolve } from "node:path";
import { z } from "zod";
import { isLoopback } from "../net/access-list.js";
import { type Address, formatAddress } from "../net/address.js";
import type { TlsPeer } from "../net/tls-client.js";
import type { TlsPaths } from "../net/tls-files.js";

const pemFile = (contents: string) => {
  const expected = `expected the path of a PEM file with ${contents}`;
  return z.string(expected).min(1, expected);
};

const files = {
  cert: pemFile("Grate's certificate").describe("Grate's certificate, with any intermediate certificates"),
  key: pemFile("the private key for Grate's certificate").describe(
    "The certificate's private key; it must be readable only by Grate",
  ),
  ca: pemFile("the trusted CA certificates").describe("The certificate authority that signs the peer's certificate"),
};

const DESCRIPTION = "Mutual TLS; paths are relative to the configuration file";

/** Schema for the TLS settings of a server. */
export const tlsServer = () => z.strictObject(files).meta({ description: DESCRIPTION });

/** Schema for the optional host name that is expected in the peer's certificate. */
export const serverName = () =>
  z
    .string()
    .regex(/^[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?$/, "expected a host name")
    .optional()
    .describe("The name in the peer's certificate, if it differs from the host in its address");

/** Schema for the TLS settings of a client. */
export const tlsClient = () =>
  z.strictObject({ ...files, "server-name": serverName() }).meta({ description: DESCRIPTION });

/** Requires TLS for a remote `control` address, because tokens must not be sent over a network in plain text. */
export function requireControlTls(part: "serve" | "viewer") {
  return ({ control, tls }: { readonly control: Address; readonly tls?: unknown }, context: z.RefinementCtx): void => {
    if (tls !== undefined || isLoopback(control.host)) return;
    const address = JSON.stringify(formatAddress(control));
    const message = `${address} is not a loopback address and requires ${part}.tls, because tokens must not cross a network in plain text`;
    context.addIssue({ code: "custom", path: ["control"], message });
  };
}

type TlsClientConfig = z.output<ReturnType<typeof tlsClient>>;

/** Converts a client's TLS settings to connection parameters. Returns undefined for plain TCP. */
export function toTlsPeer(key: TlsClientConfig | undefined): TlsPeer | undefined {
  return key === undefined ? undefined : { cert: key.cert, key: key.key, ca: key.ca, serverName: key["server-name"] };
}

/** Returns the settings with relative paths resolved against the directory. */
export function resolveTlsPaths<T extends TlsPaths>(tls: T, directory: string): T {
  const toAbsolute = (path: string) => resolve(directory, path);
  return { ...tls, cert: toAbsolute(tls.cert), key: toAbsolute(tls.key), ca: toAbsolute(tls.ca) };
}
