/**
 * An isolated, container-like machine on this host, with its own files, processes, network and host name. All of its
 * state is discarded when it stops.
 */
import { readFileSync } from "node:fs";
import { eventually } from "./eventually.js";
import { type RunningProcess, runProcess, type StartOptions, startProcess } from "./process.js";

export interface Machine {
  /** The command prefix for running a command on the machine. */
  readonly enter: string;
  /** Runs a shell command to completion and returns its output, including stderr. */
  run(line: string): Promise<string>;
  /** Starts a program on the machine and leaves it running. */
  start(program: string, args: readonly string[]): RunningProcess;
  stop(): Promise<void>;
}

/**
 * Starts an isolated machine and waits until it is ready.
 * @param setup shell commands that prepare the machine, such as mounts
 * @param env the environment for everything that runs on it
 */
export async function startMachine(setup: string, env: StartOptions["env"] = {}): Promise<Machine> {
  const script = `set -e\n${setup}\necho ready\nexec sleep infinity`;
  const namespaceFlags = ["--mount", "--net", "--uts", "--pid", "--fork", "--mount-proc", "--kill-child"];
  const outer = startProcess("unshare", [...namespaceFlags, "sh", "-c", script], { env });
  const isReady = () => outer.stdout().includes("ready");
  await eventually("the isolated machine is ready", () => {
    if (!isReady() && outer.child.exitCode === null) throw new Error(outer.stderr());
  });
  if (!isReady()) throw new Error(`the machine's setup failed: ${outer.stderr()}`);
  const { pid } = outer.child;
  const initPid = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
  const buildEnterArgs = (...command: string[]) => ["--target", initPid, "--all", ...command];
  return {
    enter: ["nsenter", ...buildEnterArgs()].join(" "),
    async run(line) {
      const { stdout } = await runProcess("nsenter", buildEnterArgs("sh", "-c", `{ ${line}\n} 2>&1`), { env });
      return stdout;
    },
    start: (program, args) => startProcess("nsenter", buildEnterArgs(program, ...args), { env }),
    // When the machine's init process exits, all its other processes are killed.
    stop: async () => void (await outer.stop("SIGKILL")),
  };
}
