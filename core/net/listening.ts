/** Binds ports, and reports failures with the name of the setting to change. */

import type { AddressInfo, Server } from "node:net";
import { GrateError, getErrorCode, getErrorMessage } from "../base/errors.js";
import type { Address } from "./address.js";
import { formatAddress } from "./address.js";
import { describePortHolder } from "./port-owner.js";

/**
 * Starts listening on an address.
 * @param setting the configuration key of the address, for the error message
 * @returns the bound port; if the address has port 0, the operating system assigns one
 * @throws GrateError if the address cannot be bound
 */
export function listen(server: Server, address: Address, setting: string): Promise<number> {
  return new Promise((resolve, reject) => {
    // Both listeners are removed, because a server that has failed may try again.
    const fail = (error: Error) => {
      server.off("listening", succeed);
      reject(createListenError(address, setting, error));
    };
    const succeed = () => {
      server.off("error", fail);
      resolve((server.address() as AddressInfo).port);
    };
    server.once("error", fail).once("listening", succeed);
    server.listen({ host: address.host, port: address.port, backlog: 128 });
  });
}

const ADVICE: Readonly<Record<string, string>> = Object.freeze({
  EADDRINUSE:
    "the port is in use (perhaps by another Grate instance or gmetad); stop that process or choose another port",
  EACCES: "ports below 1024 require privileges; choose a higher port",
  EADDRNOTAVAIL: "this machine has no such address",
  ENOTFOUND: "the name cannot be resolved",
});

/**
 * Converts a bind failure to an error with advice for the user.
 * @param setting the configuration key or option that specifies the address
 */
export function createListenError(address: Address, setting: string, error: unknown): GrateError {
  const holder = describePortHolder(address, error);
  const advice = holder
    ? `the port is in use by ${holder}; find the process with ss -ltnp and stop it, or choose another port`
    : (ADVICE[getErrorCode(error)] ?? getErrorMessage(error));
  return new GrateError(`cannot listen on ${formatAddress(address)} (${setting}): ${advice}`, { cause: error });
}
