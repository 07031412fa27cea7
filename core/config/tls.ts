/** The setting `tls` of several sections: PEM files for mutual TLS. */
import { resolve } from "node:path";
import { z } from "zod";
import { isLoopback } from "../net/access-list.js";
import { type Address, formatAddress } from "../net/address.js";
import type { TlsPeer } from "../net/tls-client.js";
import type { TlsPaths } from "../net/tls-files.js";

const pemFile = (what: string) => {
  const expected = `expected the path of a PEM file with ${what}`;
  return z.string(expected).min(1, expected);
};

const files = {
  cert: pemFile("our certificate").describe("Grate's certificate, with any intermediate ones"),
  key: pemFile("the key of our certificate").describe("The private key of that certificate, readable only by Grate"),
  ca: pemFile("the certificates that the peer's must be signed by").describe(
    "The authority that signs the peer's certificate",
  ),
};

const DESCRIPTION = "Mutual TLS; paths are relative to the configuration file";

/** For servers. */
export const tlsServer = () => z.strictObject(files).meta({ description: DESCRIPTION });

export const serverName = () =>
  z
    .string()
    .regex(/^[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?$/, "expected a host name")
    .optional()
    .describe("The name in the peer's certificate, if it differs from the host in its address");

/** For clients. */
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

type TlsClientKey = z.output<ReturnType<typeof tlsClient>>;

/** @returns the parameters for a connection; undefined for plain TCP */
export function tlsPeer(key: TlsClientKey | undefined): TlsPeer | undefined {
  return key === undefined ? undefined : { cert: key.cert, key: key.key, ca: key.ca, serverName: key["server-name"] };
}

/** @returns the same settings, with paths relative to the directory made absolute */
export function withTlsFilesIn<T extends TlsPaths>(tls: T, directory: string): T {
  const at = (path: string) => resolve(directory, path);
  return { ...tls, cert: at(tls.cert), key: at(tls.key), ca: at(tls.ca) };
}
