/** `grate forget`: removes hosts that are out of service, and clears their alerts. */
import { z } from "zod";
import { EXIT, GrateError } from "../../../core/base/errors.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { requestChange } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { printLines, printNote, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .argument("<host...>", "host names or host lists, such as node07 or node[01-04]")
      .option("--cluster <name>", "only hosts in this cluster")
      .option("--dry-run", "only show which hosts would be forgotten"),
  examples: [
    "grate forget node07 -c /etc/grate/grate.yaml",
    "grate forget 'node[01-04]' --dry-run",
    "grate forget 'node[01-04]' --cluster khab --state /var/lib/grate",
  ],
  run: forget,
};

const hostSchema = z.object({ cluster: z.string(), host: z.string() });
const forgetSchema = z.object({ forgotten: z.array(hostSchema), up: z.array(hostSchema) });

/**
 * Tells the collector to forget hosts, and prints the result. Returns a failure exit code if some of them are still
 * reporting.
 */
export async function forget(
  hosts: readonly string[],
  options: TerminalOptions & { readonly cluster?: string; readonly dryRun?: true },
): Promise<number> {
  const isPreview = options.dryRun === true;
  const body = { hosts, cluster: options.cluster, isPreview };
  const result = await requestChange("forget", options, "/forget", body, forgetSchema);
  if (options.json) printLines([printableJson(result)]);
  const formatList = (entries: typeof result.up) => foldHosts(entries.map(({ host }) => printable(host)));
  if (!options.json && result.forgotten.length > 0) {
    printLines([`${isPreview ? "would be forgotten" : "forgotten"}: ${formatList(result.forgotten)}`]);
  }
  if (result.up.length > 0) printNote(`grate: still reporting, not forgotten: ${formatList(result.up)}`);
  if (result.forgotten.length + result.up.length === 0) {
    throw new GrateError(`forget: no host matches ${hosts.map((host) => printable(host)).join(", ")}`);
  }
  return result.up.length > 0 ? EXIT.runtime : EXIT.ok;
}
