import { groupBy } from "../../../core/model/util/group-by.js";
import type { Address } from "../../../core/net/address.js";
import { findSetting, type Setting } from "../setting.js";

export interface GmondFacts {
  /** The cluster name; "unspecified" by default. */
  readonly cluster: string;
  /** Addresses at which gmond serves its XML document; empty if gmond is send-only. */
  readonly addresses: readonly Address[];
}

const DEFAULT_PORT = 8649;

/** Extracts the cluster name and listen addresses from the gmond.conf settings. */
export function extractGmondFacts(settings: readonly Setting[]): GmondFacts {
  const channelSettings = settings.filter(({ name }) => /^tcp_accept_channel\.(?:port|bind)$/.test(name));
  const addresses = [...groupBy(channelSettings, ({ group }) => group).values()].map((channel) => ({
    host: findSetting(channel, "tcp_accept_channel.bind") ?? "127.0.0.1",
    port: Number(findSetting(channel, "tcp_accept_channel.port")) || DEFAULT_PORT,
  }));
  return { cluster: findSetting(settings, "cluster.name") ?? "unspecified", addresses };
}
