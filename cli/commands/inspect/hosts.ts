/** `grate hosts`. */
import { Store } from "../../../viewer/client/store.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatHosts } from "./hosts-output.js";

export const command: CommandDefinition = {
  define: (command) => terminalOptions(command).argument("[names...]", "only these: names, lists or patterns"),
  examples: [
    "grate hosts",
    "grate hosts 'cn[001-016]' 'gpu*'",
    "grate hosts -c /etc/grate/grate.yaml --no-header",
    "grate hosts --query 10.0.0.1:8662 --json",
  ],
  run: hosts,
};

/** @param names patterns; none: all hosts */
export async function hosts(names: readonly string[], options: TerminalOptions): Promise<void> {
  const store = await ask(options, async (client, signal) => {
    const store = new Store();
    store.apply(await client.changes(undefined, 0, signal));
    return store;
  });
  printLines(formatHosts(store, outputOptions(options), names));
}
