/** Facts from gmond.conf: the cluster, and where its gmond listens. */
import { groupBy } from "../../../core/model/util/group-by.js";
import type { Address } from "../../../core/net/address.js";
import { type Setting, settingOf } from "../setting.js";

export interface GmondFacts {
  /** "unspecified" by default. */
  readonly cluster: string;
  /** Where it serves its XML document; empty if it only sends. */
  readonly addresses: readonly Address[];
}

const PORT = 8649;

export function gmondFacts(settings: readonly Setting[]): GmondFacts {
  const accepting = settings.filter(({ name }) => /^tcp_accept_channel\.(?:port|bind)$/.test(name));
  const addresses = [...groupBy(accepting, ({ group }) => group).values()].map((channel) => ({
    host: settingOf(channel, "tcp_accept_channel.bind") ?? "127.0.0.1",
    port: Number(settingOf(channel, "tcp_accept_channel.port")) || PORT,
  }));
  return { cluster: settingOf(settings, "cluster.name") ?? "unspecified", addresses };
}
