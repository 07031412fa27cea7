/** `grate sign-in`: prints a sign-in link for the web UI. */
import { hostname } from "node:os";
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { printableLines } from "../../../core/base/printable.js";
import { linkSchema } from "../../../core/control-port/people-response.js";
import { formatAge, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { createControlClient, requestChange } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, createRoleOption } from "../options.js";
import { printLines, printNote, type TerminalOptions } from "../terminal.js";
import { requestMungeLink } from "./munge-link.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .argument("[address]", "URL of the web pages; on a login node with munge, signs you in as yourself")
      .addOption(
        new Option(
          "--as <name>",
          "create a link for another user (default role: their configured role, otherwise user)",
        ),
      )
      .addOption(createRoleOption()),
  examples: [
    "grate sign-in                                          sign in as an admin",
    "grate sign-in --as eva --role operator                 create a link for a colleague",
    "grate sign-in https://grate.example.org                on a login node, as yourself",
  ],
  run: signIn,
};

interface SignInOptions extends TerminalOptions {
  readonly as?: string;
  readonly role?: string;
}

/** Prints a single-use sign-in link, obtained from the control port or, if an address is given, through munge. */
export async function signIn(address: string | undefined, options: SignInOptions): Promise<void> {
  if (address !== undefined) {
    process.stdout.write(printableLines(await requestMungeLink(address)));
    return;
  }
  if (!(await (await createControlClient(options)).hasToken())) {
    throw new GrateError(
      "sign-in: no control token; run this command as root on the collector's machine, or on a login node with the URL of the web pages: grate sign-in https://grate.example.org",
    );
  }
  const { links, name, role, expiresMs } = await createLinks("sign-in", options, {
    name: options.as,
    role: options.role,
  });
  const [link, alternative] = links;
  if (link === undefined) {
    throw new GrateError(
      'sign-in: the pages are served to other machines without HTTPS; set "notifications.link" to their https address',
    );
  }
  if (options.json) {
    printLines([printableJson(withTimes({ link, name, role, expiresMs }))]);
    return;
  }
  printLines([printable(link)]);
  printNote(
    printable(
      `this link signs in ${name} as ${role}; single use, expires in ${formatAge(expiresMs, systemClock.nowMs())}`,
    ),
  );
  if (alternative !== undefined) printNote(printable(`if the browser cannot reach that address, use: ${alternative}`));
  const { port, protocol } = new URL(link);
  if (process.env["SSH_CONNECTION"] && protocol === "http:") {
    printNote(
      `to open the link on your own computer, first run this command there: ssh -L ${port}:localhost:${port} ${hostname()}`,
    );
  }
}

/**
 * Creates single-use sign-in links and returns them in order of preference.
 * @throws GrateError
 */
export async function createLinks(command: string, options: TerminalOptions, request: object = {}) {
  const response = await requestChange(command, options, "/sign-in/create", request, linkSchema);
  return { ...response, links: response.pages.map((page) => `${page}sign-in#${response.secret}`) };
}
