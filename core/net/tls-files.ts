/**
 * The files for mutual TLS: our certificate and key, and the CA that signed the peer's certificate. They are checked at
 * startup, so that an invalid file is reported by name instead of making a later handshake fail.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { GrateError, getErrorCode, getErrorMessage } from "../base/errors.js";

/** Paths of PEM files. */
export interface TlsPaths {
  /** Our certificate, optionally followed by intermediate certificates. */
  readonly cert: string;
  /** The certificate's private key, unencrypted. */
  readonly key: string;
  /** Certificates of the CAs that may sign the peer's certificate. */
  readonly ca: string;
}

export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** Non-fatal warnings about the files, one line each. */
  readonly warnings: readonly string[];
}

/** A problem with one of the files. */
export interface TlsFileProblem {
  readonly name: keyof TlsPaths;
  /** The message, which names the setting and the file. */
  readonly message: string;
}

/** Maximum size of a PEM file. A certificate chain is only about 10 kB. */
export const FILE_BYTES_MAX = 2 ** 20;

const READABLE_BY_OTHERS = 0o077;

/**
 * Reads and validates the certificate, key and CA files.
 * @param setting the configuration key of the paths, for error messages
 * @throws GrateError that names the setting and the file
 */
export function readTlsFiles(paths: TlsPaths, setting: string): TlsFiles {
  const { texts, problems } = inspectTlsFiles(paths, setting);
  const [problem] = problems;
  if (problem !== undefined) throw new GrateError(problem.message, { cause: problem.cause });
  return {
    cert: texts.cert ?? "",
    key: texts.key ?? "",
    ca: texts.ca ?? "",
    warnings: getTlsFileWarnings(paths, setting),
  };
}

/**
 * Returns all problems with the files, including those that do not prevent startup: certificates that have expired or
 * are not yet valid.
 * @param nowMs epoch ms
 */
export function findTlsFileProblems(paths: TlsPaths, setting: string, nowMs: number): TlsFileProblem[] {
  const { texts, problems } = inspectTlsFiles(paths, setting);
  const results: TlsFileProblem[] = problems.map(({ name, message }) => ({ name, message }));
  for (const name of ["cert", "ca"] as const) {
    const text = texts[name];
    if (text === undefined || problems.some((problem) => problem.name === name)) continue;
    const message = checkValidityPeriods(text, name, nowMs);
    if (message !== undefined) results.push({ name, message: `${formatLocation(paths, setting, name)} ${message}` });
  }
  return results;
}

/** Returns a one-line warning if other users can access the key file. */
export function getTlsFileWarnings(paths: TlsPaths, setting: string): string[] {
  const mode = statSync(paths.key).mode & 0o777;
  if ((mode & READABLE_BY_OTHERS) === 0) return [];
  const octal = mode.toString(8).padStart(4, "0");
  return [`${formatLocation(paths, setting, "key")} has mode ${octal}: other users can access it, expected 0600`];
}

function formatLocation(paths: TlsPaths, setting: string, name: keyof TlsPaths): string {
  return `${setting}.${name}: ${paths[name]}`;
}

interface InspectionResult {
  /** Contents of the readable files. */
  readonly texts: Partial<Record<keyof TlsPaths, string>>;
  readonly problems: readonly (TlsFileProblem & { readonly cause?: unknown })[];
}

function inspectTlsFiles(paths: TlsPaths, setting: string): InspectionResult {
  const texts: Partial<Record<keyof TlsPaths, string>> = {};
  const problems: (TlsFileProblem & { readonly cause?: unknown })[] = [];
  const attempt = <T>(
    name: keyof TlsPaths,
    formatMessage: (reason: string) => string,
    action: () => T,
  ): T | undefined => {
    try {
      return action();
    } catch (cause) {
      problems.push({ name, message: formatMessage(REASONS[getErrorCode(cause)] ?? getErrorMessage(cause)), cause });
      return undefined;
    }
  };
  for (const name of ["cert", "key", "ca"] as const) {
    const location = formatLocation(paths, setting, name);
    const text = attempt(
      name,
      (reason) => `cannot read ${location}: ${reason}`,
      () => readText(paths[name]),
    );
    if (text !== undefined) texts[name] = text;
  }
  const parseFile = <T>(name: keyof TlsPaths, expected: string, parse: (text: string) => T): T | undefined => {
    const text = texts[name];
    if (text === undefined) return undefined;
    const formatMessage = (reason: string) =>
      `${formatLocation(paths, setting, name)} cannot be used (${reason}), expected ${expected}`;
    return attempt(name, formatMessage, () => parse(text));
  };
  const certificate = parseFile("cert", "a certificate in PEM format", (text) => new X509Certificate(text));
  const key: KeyObject | undefined = parseFile("key", "an unencrypted private key in PEM format", (text) =>
    createPrivateKey(text),
  );
  parseFile("ca", "certificates in PEM format", (text) => new X509Certificate(text));
  if (certificate !== undefined && key !== undefined && !certificate.checkPrivateKey(key)) {
    const message = `${formatLocation(paths, setting, "key")} does not match ${paths.cert}, expected that certificate's private key`;
    problems.push({ name: "key", message });
  }
  return { texts, problems };
}

/**
 * Checks validity periods. Every certificate in our own chain must be valid, but only one of the CA certificates has to
 * be.
 */
function checkValidityPeriods(text: string, name: "cert" | "ca", nowMs: number): string | undefined {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  const problems = blocks.map((block) => checkValidityPeriod(new X509Certificate(block), nowMs));
  const isValid = name === "cert" ? problems.every((problem) => problem === undefined) : problems.includes(undefined);
  return isValid ? undefined : problems.find((problem) => problem !== undefined);
}

function checkValidityPeriod({ validFrom, validTo }: X509Certificate, nowMs: number): string | undefined {
  if (Date.parse(validTo) < nowMs) return `expired on ${formatDate(validTo)}; renew the certificate`;
  if (Date.parse(validFrom) > nowMs)
    return `is not valid before ${formatDate(validFrom)}; is this machine's clock wrong?`;
  return undefined;
}

function formatDate(text: string): string {
  return `${new Date(Date.parse(text)).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

function readText(path: string): string {
  if (statSync(path).size > FILE_BYTES_MAX) throw new Error(`it is larger than ${FILE_BYTES_MAX} bytes`);
  return readFileSync(path, "latin1");
}

const REASONS: Readonly<Record<string, string>> = Object.freeze({
  ENOENT: "no such file",
  EACCES: "permission denied",
  EISDIR: "it is a directory",
});
