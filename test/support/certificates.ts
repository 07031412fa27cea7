/** Creates a certificate authority and signed certificates in a test's directory, using openssl. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../setup/peers.mjs";

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

export interface Authority {
  readonly ca: string;
  /** Issues a certificate for the given name, which is also its only subject alternative name. */
  sign(name: string, days?: number): CertificateFiles;
}

/**
 * Creates a self-signed certificate authority that is valid for two days.
 * @param name the authority's common name, which must be unique within the directory
 */
export function makeAuthority(folder: string, name = "ca"): Authority {
  const [ca, caKey] = [join(folder, `${name}.pem`), join(folder, `${name}.key`)];
  openssl("req", "-x509", ...buildKeyArgs(caKey), "-out", ca, "-days", "2", "-subj", `/CN=${name}`);
  return {
    ca,
    sign(subject, days = 2) {
      const base = join(folder, `${name}-${subject}`);
      const [cert, key, request, extensions] = [`${base}.pem`, `${base}.key`, `${base}.csr`, `${base}.ext`];
      openssl("req", "-new", ...buildKeyArgs(key), "-out", request, "-subj", `/CN=${subject}`);
      writeFileSync(extensions, `subjectAltName=DNS:${subject}\n`);
      const signingArgs = [
        "-CA",
        ca,
        "-CAkey",
        caKey,
        "-CAcreateserial",
        "-days",
        String(days),
        "-extfile",
        extensions,
      ];
      openssl("x509", "-req", "-in", request, "-out", cert, ...signingArgs);
      return { cert, key };
    },
  };
}

/**
 * Returns the openssl arguments for a new elliptic-curve key, which takes only milliseconds to generate. openssl sets
 * the file mode to 0600.
 */
function buildKeyArgs(file: string): string[] {
  return ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", file];
}

function openssl(...args: string[]): void {
  const run = spawnSync(findProgram("openssl") ?? "openssl", args, { encoding: "utf8" });
  if (run.status !== 0) throw new Error(`openssl ${args.join(" ")}: ${run.stderr}`);
}
