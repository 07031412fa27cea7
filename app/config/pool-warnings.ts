/** What `grate check` says about pools. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { takenNameFault } from "../../collector/pick/config.js";
import type { ConfigFault } from "../../core/base/errors.js";
import { DEFAULT_PATH } from "../../core/process/process-runner.js";
import type { PlacedConfiguration } from "./written-names.js";

/** Where nsupdate is searched. */
export const nsupdatePath = () => process.env["PATH"] ?? DEFAULT_PATH;

export function poolWarnings({ config, faultAt }: PlacedConfiguration): ConfigFault[] {
  const isInstalled = nsupdatePath()
    .split(":")
    .some((folder) => existsSync(join(folder, "nsupdate")));
  if (config.pools.length === 0 || isInstalled) return [];
  return [faultAt(["pools"], "nsupdate is not installed; it is in the package bind9-dnsutils or bind-utils", "key")];
}

/** @param hosts names of the hosts that the collector knows */
export function takenPoolNames({ config, faultAt }: PlacedConfiguration, hosts: readonly string[]): ConfigFault[] {
  return config.pools.flatMap((pool, i) => {
    const message = takenNameFault(pool, hosts);
    return message === undefined ? [] : [faultAt(["pools", i, "name"], message)];
  });
}

/** @returns lines; none without pools */
export function hostKeyAdvice({ config }: PlacedConfiguration): string[] {
  const names = config.pools.flatMap(({ name }) => [name.split(".")[0], name]).join(",");
  if (names === "") return [];
  return [
    "A pool's name leads to different hosts, so ssh warns of a changed host key unless each has a certificate for that name:",
    `  for each host:  ssh-keygen -s ca -h -I HOST -n HOST,${names} ssh_host_ed25519_key.pub`,
    "  sshd_config:    HostCertificate /etc/ssh/ssh_host_ed25519_key-cert.pub",
    "  known_hosts:    @cert-authority * CONTENTS-OF-ca.pub",
  ];
}
