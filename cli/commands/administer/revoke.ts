/** `grate revoke`: revokes all sessions, tokens and sign-in links of a user, or of everybody. */
import { UsageError } from "../../../core/base/errors.js";
import { revokedSchema } from "../../../core/control-port/people-response.js";
import { pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { requestChange } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { printLines, printNote, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  details:
    "This includes unused sign-in links, and everything that the user's sessions have created for others. " +
    'It does not prevent signing in again; for that, lock the account or change "access".',
  define: (command) =>
    addTerminalOptions(command)
      .argument("[user]", "the user's name")
      .option("--all", "revoke the sessions and tokens of everybody"),
  examples: [
    "grate revoke eva                       after her laptop was stolen",
    "grate revoke --all                     scripts need new tokens afterwards",
    "grate token end 4f1c09a2b7d3e856       revoke a single token instead",
  ],
  run: revoke,
};

/** Maximum number of owners to name. */
const OWNERS_SHOWN_MAX = 10;

async function revoke(name: string | undefined, options: TerminalOptions & { readonly all?: true }): Promise<void> {
  if ((name === undefined) === (options.all === undefined)) {
    throw new UsageError("revoke: expected either a user's name or --all");
  }
  const body = { name, isEverybody: options.all };
  const revoked = await requestChange("revoke", options, "/people/revoke", body, revokedSchema);
  if (options.json) return printLines([printableJson(revoked)]);
  const { sessions, tokens, links, owners } = revoked;
  if (owners.length === 0) return printLines([printable(`nothing to revoke${name ? ` for ${name}` : ""}`)]);
  const counts = `${pluralize(sessions, "session")}, ${pluralize(tokens, "token")} and ${pluralize(links, "link")}`;
  const more = owners.length > OWNERS_SHOWN_MAX ? ` and ${owners.length - OWNERS_SHOWN_MAX} more` : "";
  printLines([printable(`revoked ${counts} of ${owners.slice(0, OWNERS_SHOWN_MAX).join(", ")}${more}`)]);
  printNote("they can no longer make changes; read access stops within 10 s");
}
