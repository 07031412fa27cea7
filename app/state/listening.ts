/** Records where the collector of a state directory listens, for commands with --state. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { type Address, formatAddress, parseAddress, reachable } from "../../core/net/address.js";
import { replaceFile } from "./state-file.js";

const FILE = "listening.txt";

interface Listening {
  readonly query: Address;
  readonly control: Address;
}

/** Keeps the file up to date while the collector runs. @param addresses called when its ports are open */
export function listening(stateDir: string, addresses: () => Listening, logger: Logger): Component {
  const save = async (text: string) => {
    try {
      replaceFile(join(stateDir, FILE), text);
    } catch (error) {
      logger.warn({ error: messageOf(error) }, "commands with --state cannot find this collector");
    }
  };
  const reached = (address: Address) => formatAddress(reachable(address));
  return {
    start() {
      const { query, control } = addresses();
      return save(`${reached(query)} ${reached(control)}\n`);
    },
    stop: () => save(""),
  };
}

/** @returns undefined if no collector is running, or we cannot read the directory */
export function whereListening(stateDir: string): Listening | undefined {
  try {
    const [query, control] = readFileSync(join(stateDir, FILE), "utf8").trim().split(" ").map(parseAddress);
    return query && control && { query, control };
  } catch {
    return undefined;
  }
}
