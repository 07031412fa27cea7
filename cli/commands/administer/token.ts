/** `grate token`: manages the tokens that scripts use to authenticate. */
import { Argument, Option } from "commander";
import { z } from "zod";
import { UsageError } from "../../../core/base/errors.js";
import { newTokenSchema, tokensSchema } from "../../../core/control-port/people-response.js";
import { formatTime, withTimes } from "../../terminal/output.js";
import { formatTokens } from "../../terminal/people.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { readControl, requestChange } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, createRoleOption, parseDurationArgument } from "../options.js";
import { printLines, printList, printNote, type TerminalOptions } from "../terminal.js";

const ACTIONS = ["list", "create", "end"] as const;

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .addArgument(new Argument("[action]", "the action to perform").choices(ACTIONS).default("list"))
      .argument("[name]", "the purpose of a new token, or the ID of the token to revoke")
      .addOption(createRoleOption())
      .addOption(
        new Option("--for <duration>", "how long the token is valid (default: 90d)").argParser(parseDurationArgument),
      ),
  examples: [
    "grate token create grafana --for 365d                  print a new read-only token",
    "grate token create chat-bot --role operator",
    "grate token                                            list tokens and when they were last used",
    "grate token end 4f1c09a2b7d3e856",
  ],
  run: manageTokens,
};

interface TokenOptions extends TerminalOptions {
  readonly role?: string;
  /** Lifetime in ms. */
  readonly for?: number;
}

/** Lists, creates or revokes tokens, depending on the action. */
export async function manageTokens(action: (typeof ACTIONS)[number], name: string | undefined, options: TokenOptions) {
  if (action === "list") {
    const { tokens } = await readControl("token", options, "/people/tokens", {}, tokensSchema);
    return printList(tokens, options, formatTokens, "no tokens");
  }
  if (name === undefined) {
    throw new UsageError(
      `token: ${action === "end" ? "a token ID" : "a name describing the token's purpose"} is required`,
    );
  }
  if (action === "end") {
    const revoked = await requestChange("token", options, "/token/end", { id: name }, z.object({ id: z.string() }));
    printLines([options.json ? printableJson(revoked) : printable(`revoked: ${revoked.id}`)]);
    return;
  }
  const body = { title: name, role: options.role, forMs: options.for };
  const created = await requestChange("token", options, "/token", body, newTokenSchema);
  printLines([options.json ? printableJson(withTimes(created)) : created.secret]);
  if (!options.json) {
    printNote(
      printable(
        `valid until ${formatTime(created.expiresMs)} with the role ${created.role}; it will not be shown again`,
      ),
    );
  }
}
