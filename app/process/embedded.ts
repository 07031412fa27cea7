/**
 * The built-in configuration that `grate start` uses when no file is given. It reads from the local gmond if one is
 * running, and otherwise monitors this machine.
 */
import { connect } from "node:net";
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import { replaceFile } from "../state/state-file.js";

/** The default address of the local gmond. */
export const LOCAL_GMOND: Address = Object.freeze({ host: "127.0.0.1", port: 8649 });

/**
 * Timeout for connecting to the local gmond. It accepts connections in microseconds, but may take longer to send its
 * first bytes when busy.
 */
const CONNECT_TIMEOUT_MS = 500;
const FIRST_BYTES_TIMEOUT_MS = 1_000;
/**
 * Number of leading characters to inspect. gmond's output begins with an XML declaration and a DTD, and "GANGLIA_XML"
 * appears within this range.
 */
const HEAD_CHARS = 4_096;

/** Checks whether gmond is responding at the given address. Never rejects. */
export function isGmondAt(address: Address, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    let head = "";
    const socket = connect({ host: address.host, port: address.port });
    const settle = (found: boolean) => {
      timer.cancel();
      socket.removeAllListeners().on("error", () => {});
      // Close the socket early, because gmond holds a lock while it writes the document.
      socket.destroy();
      resolve(found);
    };
    let timer = clock.setTimer(() => settle(false), CONNECT_TIMEOUT_MS);
    socket.on("connect", () => {
      timer.cancel();
      timer = clock.setTimer(() => settle(false), FIRST_BYTES_TIMEOUT_MS);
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

/**
 * Generates the YAML configuration that `grate start` uses when no file is given.
 * @param hasGmond whether gmond is responding at LOCAL_GMOND
 */
export function generateEmbeddedConfiguration(hasGmond: boolean): string {
  const source = hasGmond
    ? `  # The local gmond, which has data for the whole cluster.
  - name: local
    type: ganglia-xml
    address: ${formatAddress(LOCAL_GMOND)}
    every: 15s`
    : `  # No gmond responded on ${formatAddress(LOCAL_GMOND)}: this machine monitors itself.
  - name: self
    type: sensor
    cluster: local
    # Update frequently for interactive use.
    every: 2s
    each-core: true`;
  const triggers = hasGmond ? "" : "trigger-packs: [machine]\n";
  return `# Written by "grate start" on every start. To customize this file, copy it elsewhere
# and start with the copy: grate start -c FILE. deploy/grate.yaml shows all settings.
sources:
${source}
${triggers}`;
}

/** Writes the generated configuration to start.yaml in the state directory, and returns its path. */
export function writeEmbeddedConfiguration(stateDir: string, hasGmond: boolean): string {
  const file = join(stateDir, "start.yaml");
  try {
    replaceFile(file, generateEmbeddedConfiguration(hasGmond));
  } catch (error) {
    throw new GrateError(`cannot write ${file}: ${getErrorMessage(error)}`);
  }
  return file;
}
