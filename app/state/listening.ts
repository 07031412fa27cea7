/** Records the collector's listen addresses in its state directory, so that commands run with --state can find it. */
import { join } from "node:path";
import type { Component } from "../../core/base/component.js";
import { readOwnedFile } from "../../core/base/directory-owner.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { type Address, formatAddress, parseAddress, toConnectAddress } from "../../core/net/address.js";
import { replaceFile } from "./state-file.js";

const ADDRESS_FILE_NAME = "listening.txt";

interface ListenAddresses {
  readonly query: Address;
  readonly control: Address;
}

/**
 * Creates a component that keeps the address file up to date while the collector is running.
 * @param addresses called once the collector's ports are open
 */
export function createAddressFile(stateDir: string, addresses: () => ListenAddresses, logger: Logger): Component {
  const save = async (text: string) => {
    try {
      replaceFile(join(stateDir, ADDRESS_FILE_NAME), text);
    } catch (error) {
      logger.warn(
        { error: getErrorMessage(error) },
        "CLI commands that use --state will not be able to find this collector",
      );
    }
  };
  const formatReachable = (address: Address) => formatAddress(toConnectAddress(address));
  return {
    start() {
      const { query, control } = addresses();
      return save(`${formatReachable(query)} ${formatReachable(control)}\n`);
    },
    stop: () => save(""),
  };
}

/**
 * Reads the addresses of the running collector. Returns undefined if no collector is running or the directory cannot be
 * read.
 */
export function readListenAddresses(stateDir: string): ListenAddresses | undefined {
  try {
    const [query, control] = readOwnedFile(join(stateDir, ADDRESS_FILE_NAME)).text.trim().split(" ").map(parseAddress);
    return query && control && { query, control };
  } catch {
    return undefined;
  }
}
