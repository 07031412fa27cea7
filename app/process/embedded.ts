/** The configuration of `grate start` without a file: reads the local gmond, or else measures this machine. */
import { connect } from "node:net";
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import { GrateError, messageOf } from "../../core/base/errors.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import { replaceFile } from "../state/state-file.js";

/** Where a gmond listens by default. */
export const LOCAL_GMOND: Address = Object.freeze({ host: "127.0.0.1", port: 8649 });

/** A local gmond accepts connections in microseconds, but a busy one may take longer to send its first bytes. */
const CONNECT_LIMIT_MS = 500;
const FIRST_BYTES_LIMIT_MS = 1_000;
/** gmond's document begins with an XML declaration and a DTD, which names GANGLIA_XML within this length. */
const HEAD_CHARS = 4_096;

/** @returns whether a gmond answers at the address. Never rejects. */
export function isGmondAt(address: Address, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    let head = "";
    const socket = connect({ host: address.host, port: address.port });
    const settle = (found: boolean) => {
      timer.cancel();
      socket.removeAllListeners().on("error", () => {});
      // Closed early, because gmond holds a lock while it writes the document.
      socket.destroy();
      resolve(found);
    };
    let timer = clock.setTimer(() => settle(false), CONNECT_LIMIT_MS);
    socket.on("connect", () => {
      timer.cancel();
      timer = clock.setTimer(() => settle(false), FIRST_BYTES_LIMIT_MS);
    });
    socket.on("data", (chunk: Buffer) => {
      head += chunk.toString("latin1");
      if (!"<?xml".startsWith(head.slice(0, 5))) settle(false);
      else if (head.includes("GANGLIA_XML")) settle(true);
      else if (head.length > HEAD_CHARS) settle(false);
    });
    socket.on("error", () => settle(false));
    socket.on("close", () => settle(false));
  });
}

/** @param gmond whether one answers at LOCAL_GMOND */
export function embeddedConfiguration(gmond: boolean): string {
  const source = gmond
    ? `  # The gmond of this machine, which knows the whole cluster.
  - name: local
    type: ganglia-xml
    address: ${formatAddress(LOCAL_GMOND)}
    every: 15s`
    : `  # No gmond answered on ${formatAddress(LOCAL_GMOND)}: this machine monitors itself.
  - name: self
    type: sensor
    cluster: local
    # Somebody sits in front of it.
    every: 2s
    each-core: true`;
  const triggers = gmond ? "" : "trigger-packs: [machine]\n";
  return `# Written by "grate start" at each start. To change something, copy it elsewhere
# and start with the copy: grate start -c FILE. deploy/grate.yaml shows all settings.
sources:
${source}
${triggers}`;
}

/** @returns the file's path */
export function writeEmbeddedConfiguration(stateDir: string, gmond: boolean): string {
  const file = join(stateDir, "start.yaml");
  try {
    replaceFile(file, embeddedConfiguration(gmond));
  } catch (error) {
    throw new GrateError(`cannot write ${file}: ${messageOf(error)}`);
  }
  return file;
}
