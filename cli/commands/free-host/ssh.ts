/** `grate ssh`: ssh to the best host, by its real name, so that known_hosts and ssh_config apply as usual. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import type { Command } from "commander";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import type { CommandDefinition } from "../options.js";
import { note } from "../terminal.js";
import { type NeedOptions, needOptions, withBestHost } from "./pick-request.js";

export const command: CommandDefinition = {
  details: "The host is the one that grate pick recommends.",
  define: (command) =>
    needOptions(command)
      .usage("[options] [hosts...] [-- [options of ssh] [command]]")
      .argument("[hosts...]", "only these: names, lists or patterns; hosts in infra are offered only if named here"),
  examples: ["grate ssh", "grate ssh --gpus 1 -- python train.py", "grate ssh --memory 64G 'lab*' -- -t -l eva htop"],
  run(words: readonly string[], options: NeedOptions, { parent }: Command) {
    // Commander drops the "--".
    const { rawArgs } = parent as Command & { readonly rawArgs: readonly string[] };
    const forSsh = rawArgs.includes("--") ? rawArgs.slice(rawArgs.indexOf("--") + 1) : [];
    return withBestHost(words.slice(0, words.length - forSsh.length), options, ({ name }) => ssh(name, forSsh));
  },
};

/** ssh's exit code for its own errors. */
const SSH_FAILED = 255;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** @returns the exit code of ssh; undefined if it never reached the host, so that the command has certainly not run */
async function ssh(host: string, args: readonly string[]): Promise<number | undefined> {
  if (process.stderr.isTTY) note(`grate: connecting to ${host}`);
  // ssh would wait two minutes for a dead host. Of two values it takes the first, so ours gives way to the user's.
  const timeout = args.some((word) => /^(?:-o)?ConnectTimeout\b/i.test(word)) ? [] : ["-o", "ConnectTimeout=10"];
  const child = spawn("ssh", [...timeout, host, ...args], { stdio: ["inherit", "inherit", "pipe"] });
  let start = "";
  child.stderr.on("data", (chunk: Buffer) => {
    start ||= chunk.toString();
  });
  child.stderr.pipe(process.stderr, { end: false });
  const pass = (signal: NodeJS.Signals) => child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, pass);
  try {
    const [exitCode, signal] = (await once(child, "close")) as [number | null, NodeJS.Signals];
    const failures = [`ssh: connect to host ${host} `, `ssh: Could not resolve hostname ${host}:`];
    const isUnreachable =
      exitCode === SSH_FAILED && failures.some((text) => start.toLowerCase().startsWith(text.toLowerCase()));
    return isUnreachable ? undefined : (exitCode ?? 128 + constants.signals[signal]);
  } catch (error) {
    throw new GrateError(`cannot run ssh: ${messageOf(error)}`);
  } finally {
    for (const signal of SIGNALS) process.off(signal, pass);
  }
}
