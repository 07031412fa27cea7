/** `grate hosts`: lists hosts with their load, CPU and memory. */
import { Store } from "../../../viewer/client/store.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatHosts } from "./hosts-output.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command).argument("[names...]", "only these hosts (names, lists or patterns)"),
  examples: [
    "grate hosts",
    "grate hosts 'cn[001-016]' 'gpu*'",
    "grate hosts -c /etc/grate/grate.yaml --no-header",
    "grate hosts --query 10.0.0.1:8662 --json",
  ],
  run: listHosts,
};

/**
 * Fetches the current values from the collector and prints a table of hosts.
 * @param names host patterns; if empty, all hosts are listed
 */
export async function listHosts(names: readonly string[], options: TerminalOptions): Promise<void> {
  const store = await withQueryClient(
    options,
    async (client, signal) => {
      const store = new Store();
      store.apply(await client.changes(undefined, 0, signal));
      return store;
    },
    { acceptsOtherUsers: true },
  );
  printLines(formatHosts(store, getOutputOptions(options), names), options);
}
