/** `grate sign-in`: prints a sign-in link for the web UI. */
import { hostname } from "node:os";
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { printableLines } from "../../../core/base/printable.js";
import { resolveStateDir } from "../../../core/base/state-dir.js";
import { linkSchema } from "../../../core/control-port/people-response.js";
import { findImpostorAtUrl, findOwnerUid, readListeners, selectListener } from "../../../core/net/port-owner.js";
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
      .addOption(createRoleOption())
      .option("--keep", "keep the device that opens the link signed in for 30 days (operators and admins)")
      .option("--force", "do not check who holds the viewer's port, because the viewer runs on another machine"),
  examples: [
    "grate sign-in                                          sign in as an admin",
    "grate sign-in --as eva --role operator                 create a link for a colleague",
    "grate sign-in --as eva --keep                          for the phone of somebody on call",
    "grate sign-in https://grate.example.org                on a login node, as yourself",
  ],
  run: signIn,
};

interface SignInOptions extends TerminalOptions {
  readonly as?: string;
  readonly role?: string;
  readonly keep?: true;
  readonly force?: true;
}

/** Prints a single-use sign-in link, obtained from the control port or, if an address is given, through munge. */
export async function signIn(address: string | undefined, options: SignInOptions): Promise<void> {
  const addOptions = (text: string) => (options.keep ? text.replace("/sign-in#", "/sign-in?keep=1#") : text);
  if (address !== undefined) {
    process.stdout.write(printableLines(addOptions(await requestMungeLink(address))));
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
  if (options.keep && role === "user") {
    throw new GrateError(`sign-in: only operators and admins can keep a device signed in; ${name} has the role user`);
  }
  const [link = "", direct = link] = links.map(addOptions);
  const isHeld = !options.force && checkPorts(new URL(link), new URL(direct), options);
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
  if (link.startsWith("https:")) {
    if (isHeld) printNote(printable(`if the browser cannot reach that address, use: ${direct}`));
  } else if (process.env["SSH_CONNECTION"] && isHeld) {
    const tunnel = formatTunnel(new URL(link), new URL(direct));
    printNote(printable(`to open the link on your own computer, first run this command there: ${tunnel}`));
  }
}

/**
 * Checks that the link cannot reach another user's process, and returns whether the viewer's port is held by Grate.
 * @param direct the viewer's own address on this machine
 * @throws GrateError
 */
function checkPorts(link: URL, direct: URL, { state }: TerminalOptions): boolean {
  const trustedUid = findOwnerUid(resolveStateDir(state, process.env));
  const viewer = { host: direct.hostname, port: Number(direct.port || 80) };
  // The table of sockets can skip an entry while other ports are closing, so it is read again if necessary.
  const isHeld = (selectListener(readListeners(), viewer) ?? selectListener(readListeners(), viewer)) !== undefined;
  // A tunnel or a proxy may forward to localhost, which is any loopback address.
  for (const url of [new URL(`http://localhost:${viewer.port}/`), link]) {
    const problem = findImpostorAtUrl(url.href, trustedUid);
    if (problem !== undefined) throw new GrateError(`sign-in: ${url.host} would receive the link, but ${problem}`);
  }
  if (isHeld || link.protocol === "https:") return isHeld;
  throw new GrateError(
    `sign-in: the viewer is not listening on ${direct.host}, so any user could take that port and receive the link; start the viewer, or use --force if it runs on another machine`,
  );
}

/**
 * Formats an SSH command that forwards the link's port. Both ends are IP addresses, and ssh exits if it cannot bind one,
 * because otherwise another user of either machine could receive the link.
 */
function formatTunnel(link: URL, direct: URL): string {
  const hosts = link.hostname.endsWith("localhost") ? ["127.0.0.1", "[::1]"] : [link.hostname];
  const forwards = hosts.map((host) => `${host}:${link.port || 80}:127.0.0.1:${direct.port || 80}`);
  const quoted = forwards.map((forward) => (forward.startsWith("[") ? `'${forward}'` : forward));
  return `ssh -o ExitOnForwardFailure=yes -L ${quoted.join(" -L ")} ${hostname()}`;
}

/**
 * Creates single-use sign-in links and returns them in order of preference.
 * @throws GrateError
 */
export async function createLinks(command: string, options: TerminalOptions, request: object = {}) {
  const response = await requestChange(command, options, "/sign-in/create", request, linkSchema);
  return { ...response, links: response.pages.map((page) => `${page}sign-in#${response.secret}`) };
}
