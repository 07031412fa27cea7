/**
 * A Debian machine with a real systemd as its PID 1, booted in namespaces from a cached root with a throw-away overlay.
 *
 * Users, sandboxes, credentials, sockets, timers, restarts and the journal are real. The kernel is the host's, so limits
 * such as MemoryMax= may have no effect, and a power cut loses no writes.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { describe, onTestFinished } from "vitest";
import { PROJECT } from "../../../scripts/release/tools.mjs";
import { findSystemdRoot } from "../../setup/systemd-root.mjs";
import { eventually } from "./eventually.js";
import { type MailSink, startMailSink } from "./mail-sink.js";
import { findRigProblem, makeEmptyNamespace } from "./namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "./process.js";

const INIT = join(import.meta.dirname, "systemd-init.sh");
const ENVIRONMENT = ["HOME=/root", "LANG=C.UTF-8", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"];

/** SIGRTMIN+4, on which systemd stops all units and exits. */
const POWER_OFF_SIGNAL = 38;

/** Moves a shell into the cgroup in its first argument, and replaces it with the command in the other arguments. */
const JOIN_CGROUP = ["-ec", 'echo $$ > "$0/cgroup.procs"; exec "$@"'];

export interface SystemdOptions {
  /** The root file system, which is never changed. The default is the one that `npm test -- --install` creates. */
  readonly root?: string;
  /**
   * Maps paths on the machine to the host's files or directories that are mounted there read-only. The default is this
   * source tree at /opt/grate, and this Node.js at /usr/local/bin/node.
   */
  readonly mounts?: Readonly<Record<string, string>>;
  /** The network namespace to use, such as a host of `makeRig`. The default is a new one that has only loopback. */
  readonly namespace?: string;
}

/** Like `describe`, but for suites that boot systemd. If the suite is skipped, the reason is added to its title. */
export function describeWithSystemd(name: string, body: () => void): void {
  const skipReason = findRigProblem() ?? (findSystemdRoot() ? undefined : "no Debian root; run with --install");
  if (skipReason === undefined) describe(name, body);
  else describe.skip(`${name} (${skipReason})`, body);
}

/** Returns this process's directory in the cgroup v2 tree. */
function findOwnCgroup(): string {
  const tree = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/mounts", "utf8"))?.[1];
  if (tree === undefined) throw new Error("cannot boot systemd: no cgroup2 file system is mounted");
  return join(tree, /^0::(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1] ?? "");
}

/** A machine that runs systemd. Its disk and its network survive reboots. */
export class SystemdMachine {
  /** The machine's network namespace, in which `startProcess` can run the host's programs as its peers. */
  readonly namespace: string;
  readonly #directory = mkdtempSync(join(tmpdir(), "grate-systemd-"));
  readonly #cgroup = join(findOwnCgroup(), basename(this.#directory));
  readonly #initArgs: readonly string[];
  readonly #network: { remove(): void };
  readonly #sinks: MailSink[] = [];
  #container: RunningProcess | undefined;

  /** Boots a machine that is removed at the end of the current test. If the test fails, the journal is printed. */
  static start(options: SystemdOptions = {}): Promise<SystemdMachine> {
    return new SystemdMachine(options).startForTest();
  }

  /** Prepares a machine that several tests share: call `powerOn` in `beforeAll`, and `remove` in `afterAll`. */
  constructor({ root = findSystemdRoot(), mounts, namespace }: SystemdOptions = {}) {
    if (root === undefined) throw new Error("cannot boot systemd: create its root with npm test -- --install test/e2e");
    const pairs = Object.entries(mounts ?? { "/opt/grate": PROJECT, "/usr/local/bin/node": process.execPath });
    this.#initArgs = [INIT, root, this.#directory, ...pairs.flatMap(([target, source]) => [source, target])];
    const network = namespace === undefined ? makeEmptyNamespace() : { namespace, remove() {} };
    this.namespace = network.namespace;
    this.#network = network;
  }

  protected async startForTest(): Promise<this> {
    onTestFinished(async ({ task }) => {
      try {
        const [error] = task.result?.errors ?? [];
        if (error !== undefined) error.message += `\n\nThe end of the journal:\n${await this.#readJournalEnd()}`;
      } finally {
        await this.remove();
      }
    });
    await this.powerOn();
    return this;
  }

  /** Boots the machine, and waits until every unit has started or failed. */
  async powerOn(): Promise<void> {
    mkdirSync(this.#cgroup);
    const container = startProcess("sh", [
      ...[...JOIN_CGROUP, this.#cgroup],
      // The machine must not outlive a test process that is killed.
      ...["setpriv", "--pdeathsig=KILL", "nsenter", `--net=/run/netns/${this.namespace}`],
      ...["unshare", "--pid", "--mount", "--uts", "--ipc", "--cgroup", "--kill-child", "bash", ...this.#initArgs],
    ]);
    this.#container = container;
    await eventually("systemd has booted", async () => {
      if (container.child.exitCode !== null) return;
      const { output } = await this.try("systemctl is-system-running");
      if (output !== "running" && output !== "degraded") throw new Error(output);
    });
    if (container.child.exitCode !== null) throw new Error(`systemd did not boot: ${container.stderr()}`);
  }

  /** Kills all of the machine's processes at once, and discards /run. */
  async cutPower(): Promise<void> {
    if (this.#container === undefined) return;
    await this.#container.stop("SIGKILL");
    await eventually("the machine's processes have exited", () =>
      execFileSync("find", [this.#cgroup, "-depth", "-type", "d", "-exec", "rmdir", "{}", "+"], { stdio: "pipe" }),
    );
    this.#container = undefined;
  }

  /** Shuts the machine down in an orderly way, and boots it again. */
  async reboot(): Promise<void> {
    process.kill(Number(this.#findInitPid()), POWER_OFF_SIGNAL);
    await this.#container?.exited;
    await this.cutPower();
    await this.powerOn();
  }

  /** Kills the machine, and removes its files, cgroups and network. */
  async remove(): Promise<void> {
    await Promise.all([this.cutPower(), ...this.#sinks.map((sink) => sink.stop())]);
    this.#network.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Runs bash commands as root until one fails. The output includes stderr, and is trimmed. */
  async try(script: string): Promise<{ readonly code: number; readonly output: string }> {
    const { code, stdout, stderr } = await runProcess("sh", [
      // This cgroup exists only after systemd has started, so a command can never run in the host's file system.
      ...[...JOIN_CGROUP, join(this.#cgroup, "init.scope")],
      ...["nsenter", "--target", this.#findInitPid(), "--all", "env", "-i", ...ENVIRONMENT],
      ...["bash", "-ec", `exec 2>&1; ${script}`],
    ]);
    return { code, output: (stdout + stderr).trim() };
  }

  /**
   * Runs bash commands as root, and returns their output.
   * @throws if one fails
   */
  async run(script: string): Promise<string> {
    const { code, output } = await this.try(script);
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${output}`);
    return output;
  }

  /** Writes a file of at most 90 kB, and creates its directory if necessary. */
  async writeFile(path: string, text: string, mode = "644"): Promise<void> {
    const encoded = Buffer.from(text).toString("base64");
    await this.run(`install -D -m ${mode} /dev/null '${path}'; base64 -d <<< '${encoded}' > '${path}'`);
  }

  /** Returns a property of a unit, such as ActiveState, MainPID or NRestarts. */
  readProperty(unit: string, property: string): Promise<string> {
    return this.run(`systemctl show --value --property=${property} ${unit}`);
  }

  /** Installs the `grate` command, the units in deploy/ and a configuration from the source tree, but starts nothing. */
  async installGrate(config: string): Promise<void> {
    await this.writeFile("/etc/grate/grate.yaml", config);
    await this.run(`ln -s /opt/grate/dist/cli/grate.js /usr/local/bin/grate
      install -m 644 /opt/grate/deploy/grate-*.* /etc/systemd/system
      systemctl daemon-reload`);
  }

  /** Starts one of the host's programs among the machine's processes and in its network. It dies with the machine. */
  startHostProgram(program: string, args: readonly string[]): RunningProcess {
    return startProcess("nsenter", ["--target", this.#findInitPid(), "--pid", "--net", program, ...args]);
  }

  /** Starts an SMTP server that the machine reaches at 127.0.0.1, and waits until it listens. It survives reboots. */
  async startMailSink(port: number): Promise<MailSink> {
    const sink = startMailSink(this.namespace, port);
    this.#sinks.push(sink);
    await eventually("the mail server listens", () => JSON.parse(sink.stdout().split("\n")[0] ?? ""));
    return sink;
  }

  #findInitPid(): string {
    const pid = this.#container?.child.pid;
    const initPid = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
    if (initPid === "") throw new Error("the machine is not running");
    return initPid;
  }

  async #readJournalEnd(): Promise<string> {
    if (this.#container?.child.exitCode !== null) return "(the machine is off)";
    return (await this.try("journalctl --no-pager --no-hostname --lines=60 | cut -c 1-400")).output;
  }
}
