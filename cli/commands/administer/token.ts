/** `grate token`: manages the tokens with which scripts sign in. */
import { Argument, Option } from "commander";
import { z } from "zod";
import { UsageError } from "../../../core/base/errors.js";
import { newTokenSchema, tokensSchema } from "../../../core/control-port/people-response.js";
import { formatTime, withTimes } from "../../terminal/output.js";
import { formatTokens } from "../../terminal/people.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { change, readControl } from "../control-access.js";
import { asDuration, type CommandDefinition, roleOption, terminalOptions } from "../options.js";
import { note, printLines, printList, type TerminalOptions } from "../terminal.js";

const ACTIONS = ["list", "create", "end"] as const;

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .addArgument(new Argument("[action]", "what to do").choices(ACTIONS).default("list"))
      .argument("[name]", "what a new token is for; to end one, its id")
      .addOption(roleOption())
      .addOption(new Option("--for <duration>", "how long it is valid (default: 90d)").argParser(asDuration)),
  examples: [
    "grate token create grafana --for 365d                  print a new token that can only read",
    "grate token create chat-bot --role operator",
    "grate token                                            list them, with their last use",
    "grate token end 4f1c09a2b7d3e856",
  ],
  run: token,
};

interface TokenOptions extends TerminalOptions {
  readonly role?: string;
  /** ms */
  readonly for?: number;
}

export async function token(action: (typeof ACTIONS)[number], name: string | undefined, options: TokenOptions) {
  if (action === "list") {
    const { tokens } = await readControl("token", options, "/people/tokens", {}, tokensSchema);
    return printList(tokens, options, formatTokens, "no tokens");
  }
  if (name === undefined) {
    throw new UsageError(
      `token: expected ${action === "end" ? "the id of a token" : "a name that says what it is for"}`,
    );
  }
  if (action === "end") {
    const ended = await change("token", options, "/token/end", { id: name }, z.object({ id: z.string() }));
    printLines([options.json ? printableJson(ended) : printable(`ended: ${ended.id}`)]);
    return;
  }
  const body = { title: name, role: options.role, forMs: options.for };
  const created = await change("token", options, "/token", body, newTokenSchema);
  printLines([options.json ? printableJson(withTimes(created)) : created.secret]);
  if (!options.json) {
    note(
      printable(`valid until ${formatTime(created.expiresMs)} with the role ${created.role}; it is not shown again`),
    );
  }
}
