/** `grate sign-in`: prints a link that signs somebody in to the pages. */
import { hostname } from "node:os";
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { printableLines } from "../../../core/base/printable.js";
import { linkSchema } from "../../../core/control-port/people-response.js";
import { formatAge, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { change, controlClient } from "../control-access.js";
import { type CommandDefinition, roleOption, terminalOptions } from "../options.js";
import { note, printLines, type TerminalOptions } from "../terminal.js";
import { mungeLink } from "./munge-link.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .argument("[address]", "of the pages, on a login node with munge: signs you in as yourself")
      .addOption(new Option("--as <name>", "for somebody else; by default as a user, or as configured"))
      .addOption(roleOption()),
  examples: [
    "grate sign-in                                          sign in as an admin",
    "grate sign-in --as eva --role operator                 a link for a colleague",
    "grate sign-in https://grate.example.org                on a login node, as yourself",
  ],
  run: signIn,
};

interface SignInOptions extends TerminalOptions {
  readonly as?: string;
  readonly role?: string;
}

export async function signIn(address: string | undefined, options: SignInOptions): Promise<void> {
  if (address !== undefined) {
    process.stdout.write(printableLines(await mungeLink(address)));
    return;
  }
  if (!(await (await controlClient(options)).hasToken())) {
    throw new GrateError(
      "sign-in: no control token; run it as root where the collector runs, or from a login node with the pages' address: grate sign-in https://grate.example.org",
    );
  }
  const { links, name, role, expiresMs } = await createLinks("sign-in", options, {
    name: options.as,
    role: options.role,
  });
  const [link, other] = links;
  if (link === undefined) {
    throw new GrateError(
      'sign-in: the pages are served to other machines without HTTPS; write their https address to "notifications.link"',
    );
  }
  if (options.json) {
    printLines([printableJson(withTimes({ link, name, role, expiresMs }))]);
    return;
  }
  printLines([printable(link)]);
  note(printable(`signs in ${name} as ${role}, once within ${formatAge(expiresMs, systemClock.nowMs())}`));
  if (other !== undefined) note(printable(`if the browser does not find that address: ${other}`));
  const { port, protocol } = new URL(link);
  if (process.env["SSH_CONNECTION"] && protocol === "http:") {
    note(`to open it on your own computer, first run there: ssh -L ${port}:localhost:${port} ${hostname()}`);
  }
}

/** @returns links that work once, the best first @throws GrateError */
export async function createLinks(command: string, options: TerminalOptions, wanted: object = {}) {
  const answer = await change(command, options, "/sign-in/create", wanted, linkSchema);
  return { ...answer, links: answer.pages.map((page) => `${page}sign-in#${answer.secret}`) };
}
