/**
 * Connects with mutual TLS: we present our certificate, and the peer's certificate must be signed by our CA and have
 * the expected name. The files are read for each connection, so renewing a certificate does not require a restart.
 */
import { isIP } from "node:net";
import { connect, createSecureContext, type TLSSocket } from "node:tls";
import { getErrorCode } from "../base/errors.js";
import type { Address } from "./address.js";
import { readTlsFiles, type TlsPaths } from "./tls-files.js";

export interface TlsPeer extends TlsPaths {
  /** The name in the peer's certificate, if it differs from the host in its address. */
  readonly serverName?: string | undefined;
}

/** The event that a TLS socket emits once the peer has been verified. */
export const TLS_READY = "secureConnect";

/**
 * Opens a mutual TLS connection to the address.
 * @throws GrateError if a certificate or key file is invalid
 */
export function dialTls(address: Address, peer: TlsPeer): TLSSocket {
  const { cert, key, ca } = readTlsFiles(peer, "tls");
  const secureContext = createSecureContext({ cert, key, ca, minVersion: "TLSv1.2" });
  // IP addresses cannot be sent as a server name, but are still checked against the certificate.
  const servername = peer.serverName ?? (isIP(address.host) === 0 ? address.host : undefined);
  return connect({
    host: address.host,
    port: address.port,
    secureContext,
    ...(servername === undefined ? {} : { servername }),
  });
}

/** Explains a TLS error in terms that users can act on. Returns undefined if the error is unrelated to TLS. */
export function describeTlsError(
  error: unknown,
  address: Address,
  { cert, ca, serverName }: TlsPeer,
): string | undefined {
  const code = getErrorCode(error);
  switch (code) {
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
    case "UNABLE_TO_GET_ISSUER_CERT":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "CERT_SIGNATURE_FAILURE":
      return `its certificate is not signed by tls.ca ${ca}`;
    case "CERT_HAS_EXPIRED":
      return "its certificate has expired";
    case "CERT_NOT_YET_VALID":
      return "its certificate is not valid yet; is one of the clocks wrong?";
    case "ERR_TLS_CERT_ALTNAME_INVALID": {
      const name = JSON.stringify(serverName ?? address.host);
      return `its certificate is not valid for ${name}; set tls.server-name to the name in the certificate`;
    }
    case "ERR_SSL_WRONG_VERSION_NUMBER":
    case "ERR_SSL_PACKET_LENGTH_TOO_LONG":
      return "it does not speak TLS";
  }
  // The peer sends these TLS alerts when it rejects our certificate. The alert names vary between OpenSSL versions.
  if (/ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_|UNSUPPORTED_CERT)/.test(code)) {
    return `it rejected our certificate, tls.cert ${cert} (${code})`;
  }
  return undefined;
}

/**
 * Explains a connection that was closed right after the handshake. With TLS 1.3, a peer checks our certificate after
 * the connection is established, and may close it without an error.
 */
export function describeCloseAfterHandshake({ cert }: TlsPeer): string {
  return (
    "it closed the connection without responding; " +
    `check that it trusts the issuer of tls.cert ${cert} and allows this machine's address`
  );
}
