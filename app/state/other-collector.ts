/** Detects a second collector that would use the same ports with another state directory. */
import type { ServeConfig } from "../../collector/config.js";
import { GrateError } from "../../core/base/errors.js";
import { formatAddress } from "../../core/net/address.js";
import { connectToPrivateSocket } from "../../core/net/private-socket.js";

/**
 * Checks that no other collector serves the query or control port, because both would send every notification. The
 * evidence is that collector's private socket. A port that is merely in use proves nothing: any user can occupy it.
 * @throws GrateError naming the port
 */
export async function rejectSecondCollector(serve: ServeConfig): Promise<void> {
  for (const name of ["query", "control"] as const) {
    const socket = await connectToPrivateSocket(serve[name]);
    if (socket === undefined) continue;
    socket.destroy();
    throw new GrateError(
      `cannot listen on ${formatAddress(serve[name])} (serve.${name}): the port is in use by another Grate collector; stop it or choose other ports`,
    );
  }
}
