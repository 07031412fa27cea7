/** Pool-related warnings and advice for `grate check`. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { findNameConflict } from "../../collector/pick/config.js";
import type { ConfigProblem } from "../../core/base/errors.js";
import { DEFAULT_PATH } from "../../core/process/process-runner.js";
import type { LocatedConfiguration } from "./unmatched-names.js";

/** Returns the search path for nsupdate. */
export const getNsupdatePath = () => process.env["PATH"] ?? DEFAULT_PATH;

/** Returns a warning if pools are configured but nsupdate is not installed. */
export function findPoolWarnings({ config, createProblemAt }: LocatedConfiguration): ConfigProblem[] {
  const isInstalled = getNsupdatePath()
    .split(":")
    .some((directory) => existsSync(join(directory, "nsupdate")));
  if (config.pools.length === 0 || isInstalled) return [];
  return [
    createProblemAt(["pools"], "nsupdate is not installed; install the bind9-dnsutils or bind-utils package", "key"),
  ];
}

/**
 * Returns a problem for each pool whose name conflicts with a host name.
 * @param hosts host names known to the collector
 */
export function findPoolNameConflicts(
  { config, createProblemAt }: LocatedConfiguration,
  hosts: readonly string[],
): ConfigProblem[] {
  return config.pools.flatMap((pool, i) => {
    const message = findNameConflict(pool, hosts);
    return message === undefined ? [] : [createProblemAt(["pools", i, "name"], message)];
  });
}

/** Returns instructions for setting up SSH host certificates for the pools, or an empty list if there are no pools. */
export function formatHostKeyAdvice({ config }: LocatedConfiguration): string[] {
  const names = config.pools.flatMap(({ name }) => [name.split(".")[0], name]).join(",");
  if (names === "") return [];
  return [
    "A pool's name resolves to different hosts, so ssh will warn that the host key has changed. To avoid this, give each host a certificate for that name:",
    `  for each host:  ssh-keygen -s ca -h -I HOST -n HOST,${names} ssh_host_ed25519_key.pub`,
    "  sshd_config:    HostCertificate /etc/ssh/ssh_host_ed25519_key-cert.pub",
    "  known_hosts:    @cert-authority * CONTENTS-OF-ca.pub",
  ];
}
