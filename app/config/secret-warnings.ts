/** Warnings about secrets of receivers and stores that are sent to a peer that has not proved its identity. */

import type { ConfigProblem } from "../../core/base/errors.js";
import { isExposedUrl } from "../../core/config/http.js";
import { formatAddress } from "../../core/net/address.js";
import type { LocatedConfiguration } from "./unmatched-names.js";

/** The settings that contain the address of a peer. */
const URL_KEYS = ["url", "calendar", "write", "query"];
/** A webhook's signing key is the only secret that is never sent. */
const UNSENT_KEY = "secret";

/** Returns a warning for each receiver or store whose secrets can reach an impostor or an eavesdropper. */
export function findSecretWarnings({ config, createProblemAt }: LocatedConfiguration): ConfigProblem[] {
  const warnings: ConfigProblem[] = [];
  const checkUrls = (path: readonly string[], section: object) => {
    const entries = Object.entries(section);
    if (!entries.some(([key, value]) => key !== UNSENT_KEY && containsSecret(value))) return;
    for (const [key, value] of entries) {
      if (!URL_KEYS.includes(key) || typeof value !== "string" || !isExposedUrl(value)) continue;
      const message = `the secret is sent unencrypted to whoever is listening at ${new URL(value).host}; use https://`;
      warnings.push(createProblemAt([...path, key], message));
    }
  };
  checkUrls(["storage", "remote"], config.storage.remote ?? {});
  for (const [name, receiver] of Object.entries(config.receivers)) {
    checkUrls(["receivers", name], receiver);
    if (receiver.type !== "email" || receiver.password === undefined || (receiver.tls ?? "verified") === "verified")
      continue;
    if (!isExposedUrl(`http://${formatAddress(receiver.smtp)}`)) continue;
    const message = "the password is sent to a server whose identity is not verified; use tls: verified";
    warnings.push(createProblemAt(["receivers", name, "tls"], message));
  }
  return warnings;
}

/** Checks whether a setting, or any setting below it, refers to a secret in a file or an environment variable. */
function containsSecret(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const entries = Object.entries(value);
  const isReference = entries.length === 1 && ["file", "env"].includes(entries[0]?.[0] ?? "");
  return isReference || entries.some(([, child]) => containsSecret(child));
}
