/** Opens remote archives for tests. */
import { systemClock } from "../../../../core/base/clock.js";
import { type RemoteConfig, remoteSchema } from "../../../../storage/remote/config.js";
import { RemoteArchive } from "../../../../storage/remote/remote-archive.js";
import { RecordingLog } from "../../support/sqlite.js";

/** Parses the settings of a remote store, and applies the defaults. */
export function parseRemoteConfig(input: Record<string, unknown>): RemoteConfig {
  return remoteSchema.parse(input);
}

/** Opens a remote archive that uses the system clock. */
export function openRemote(config: RemoteConfig, log = new RecordingLog()): RemoteArchive {
  return new RemoteArchive({ config, clock: systemClock, log });
}
