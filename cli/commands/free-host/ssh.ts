/** `grate ssh`: connects to the best host by its real name, so that known_hosts and ssh_config apply as usual. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import type { Command } from "commander";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import type { CommandDefinition } from "../options.js";
import { printNote } from "../terminal.js";
import { addRequirementOptions, type RequirementOptions, withBestHost } from "./pick-request.js";

export const command: CommandDefinition = {
  details: "Connects to the host that grate pick recommends.",
  define: (command) =>
    addRequirementOptions(command)
      .usage("[options] [hosts...] [-- [ssh options] [command]]")
      .argument(
        "[hosts...]",
        "candidate hosts (names, lists or patterns); infra hosts are considered only if named here",
      ),
  examples: ["grate ssh", "grate ssh --gpus 1 -- python train.py", "grate ssh --memory 64G 'lab*' -- -t -l eva htop"],
  run(words: readonly string[], options: RequirementOptions, { parent }: Command) {
    // Use the raw arguments, because Commander drops the "--".
    const { rawArgs } = parent as Command & { readonly rawArgs: readonly string[] };
    const sshArgs = rawArgs.includes("--") ? rawArgs.slice(rawArgs.indexOf("--") + 1) : [];
    return withBestHost(words.slice(0, words.length - sshArgs.length), options, ({ name }) => runSsh(name, sshArgs));
  },
};

/** The exit code that ssh uses for its own errors. */
const SSH_ERROR_EXIT_CODE = 255;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs ssh and returns its exit code. Returns undefined if ssh never reached the host, in which case the remote command
 * definitely did not run.
 */
async function runSsh(host: string, args: readonly string[]): Promise<number | undefined> {
  if (process.stderr.isTTY) printNote(`grate: connecting to ${host}`);
  // By default, ssh waits two minutes for an unreachable host. ssh uses the first value given for an option, so omit
  // our timeout if the user specifies ConnectTimeout.
  const timeout = args.some((word) => /^(?:-o)?ConnectTimeout\b/i.test(word)) ? [] : ["-o", "ConnectTimeout=10"];
  const child = spawn("ssh", [...timeout, host, ...args], { stdio: ["inherit", "inherit", "pipe"] });
  let firstOutput = "";
  child.stderr.on("data", (chunk: Buffer) => {
    firstOutput ||= chunk.toString();
  });
  child.stderr.pipe(process.stderr, { end: false });
  const forwardSignal = (signal: NodeJS.Signals) => child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, forwardSignal);
  try {
    const [exitCode, signal] = (await once(child, "close")) as [number | null, NodeJS.Signals];
    const failures = [`ssh: connect to host ${host} `, `ssh: Could not resolve hostname ${host}:`];
    const isUnreachable =
      exitCode === SSH_ERROR_EXIT_CODE &&
      failures.some((text) => firstOutput.toLowerCase().startsWith(text.toLowerCase()));
    return isUnreachable ? undefined : (exitCode ?? 128 + constants.signals[signal]);
  } catch (error) {
    throw new GrateError(`cannot run ssh: ${getErrorMessage(error)}`);
  } finally {
    for (const signal of SIGNALS) process.off(signal, forwardSignal);
  }
}
