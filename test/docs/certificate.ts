/**
 * Creates a self-signed certificate without openssl, because `npm test` must not depend on it. The structure follows
 * RFC 5280.
 */
import { generateKeyPairSync, sign, X509Certificate } from "node:crypto";

const [INTEGER, BIT_STRING, OBJECT_ID, UTF8_STRING, UTC_TIME, GENERALIZED_TIME, SEQUENCE, SET] = [
  2, 3, 6, 12, 23, 24, 48, 49,
];

/** Encodes a DER value of up to 255 bytes. */
function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const length = content.length < 128 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
}

/** Returns a non-expiring certificate and its key, both in PEM format. */
export function createCertificate(): { cert: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const ed25519 = encode(SEQUENCE, encode(OBJECT_ID, Buffer.from([43, 101, 112])));
  const commonName = encode(OBJECT_ID, Buffer.from([85, 4, 3]));
  const name = encode(SEQUENCE, encode(SET, encode(SEQUENCE, commonName, encode(UTF8_STRING, Buffer.from("test")))));
  const validity = encode(
    SEQUENCE,
    encode(UTC_TIME, Buffer.from("200101000000Z")),
    encode(GENERALIZED_TIME, Buffer.from("99991231235959Z")),
  );
  const serial = encode(INTEGER, Buffer.from([1]));
  const body = encode(
    SEQUENCE,
    serial,
    ed25519,
    name,
    validity,
    name,
    publicKey.export({ type: "spki", format: "der" }),
  );
  const signature = encode(BIT_STRING, Buffer.from([0]), sign(null, body, privateKey));
  return {
    cert: new X509Certificate(encode(SEQUENCE, body, ed25519, signature)).toString(),
    key: String(privateKey.export({ type: "pkcs8", format: "pem" })),
  };
}
