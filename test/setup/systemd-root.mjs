/** The Debian root file system that the tests in test/e2e/systemd boot. It is created once and cached. */
import { readFileSync } from "node:fs";
import { ensureDebianRoot, findDebianRoot } from "../../scripts/release/tools.mjs";

/** Besides systemd, these are the programs that the tests and the recipes in docs/admin use. */
const PACKAGES = ["systemd-sysv", "libnss-systemd", "dbus", "procps", "iproute2", "curl", "python3", "sasl2-bin"];

/** Returns this machine's Debian release. The root must match it, because it runs programs that were compiled here. */
function readSuite() {
  return /^VERSION_CODENAME=(\w+)$/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1] ?? "stable";
}

/**
 * Finds the cached root.
 * @returns {string | undefined} its directory, if it has been created
 */
export function findSystemdRoot() {
  return findDebianRoot(readSuite(), PACKAGES);
}

/** Creates the root, unless it is cached. This requires root and takes a minute or two. */
export function ensureSystemdRoot() {
  ensureDebianRoot(readSuite(), PACKAGES);
}
