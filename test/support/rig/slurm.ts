import { randomBytes } from "node:crypto";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "./eventually.js";
import { BRIDGE_ADDRESS, type Rig } from "./namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "./process.js";

export const SLURM_PROGRAMS = ["munged", "slurmctld", "slurmd", "squeue"];

/** Scheduler settings that make jobs start as soon as possible. */
export const FAST_SCHEDULING_SETTINGS = "SchedulerParameters=batch_sched_delay=0,sched_min_interval=0";

type Settings = Readonly<Record<string, string | number>>;

/**
 * Runs Debian's Slurm on a rig: the controller on the bridge, nodes cn01, cn02 etc. on the hosts, and munge for
 * all of them.
 */
export class SlurmRig {
  readonly env: Readonly<Record<string, string>>;
  readonly #rig: Rig;
  readonly #folder: string;
  readonly #running: RunningProcess[] = [];
  #controller: RunningProcess | undefined;

  /**
   * Writes the configuration without starting anything.
   * @param folder the directory for all files, which the caller removes
   * @param settings additional settings for slurm.conf
   */
  constructor(rig: Rig, folder: string, settings: Settings = {}) {
    this.#rig = rig;
    this.#folder = join(folder, "slurm");
    this.env = { SLURM_CONF: this.#file("slurm.conf") };
    mkdirSync(this.#folder);
    writeFileSync(this.#file("munge.key"), randomBytes(128), { mode: 0o400 });
    writeFileSync(this.#file("slurm.conf"), this.#buildConfig(settings));
    writeFileSync(this.#file("gres.conf"), "Name=gpu File=/dev/tty[0-1]\n");
    // The cgroup plugin is not used, but the daemons fail to start if the default plugin does not work.
    writeFileSync(this.#file("cgroup.conf"), "CgroupPlugin=cgroup/v1\n");
  }

  /** Starts the daemons and resolves once all nodes are usable. */
  async start(): Promise<void> {
    this.#start("munged", this.#rig.bridge, ["--foreground", "--force", ...this.#mungeFiles()]);
    this.startController();
    for (const [i, { namespace }] of this.#rig.hosts.entries()) {
      // The daemon looks up its node in the configuration by host name.
      const script = 'hostname "$0" && exec "$@"';
      const daemon = findProgram("slurmd") ?? "slurmd";
      this.#running.push(
        startProcess("unshare", ["--uts", "sh", "-c", script, nodeName(i), daemon, "-D"], { namespace, env: this.env }),
      );
    }
    await this.waitUntilReady();
  }

  startController(): void {
    this.#controller = this.#start("slurmctld", this.#rig.bridge, ["-D"]);
  }

  /** Changes the configuration of a running controller. */
  async set(setting: string): Promise<void> {
    appendFileSync(this.#file("slurm.conf"), `${setting}\n`);
    await this.run("scontrol", "reconfigure");
  }

  /**
   * Stops the controller gracefully. The controller saves its state only every few seconds, so after a SIGKILL it could
   * restore a job that had just finished.
   */
  async stopController(): Promise<void> {
    await this.#controller?.stop("SIGTERM");
  }

  /** Resolves once the controller responds and all nodes are idle. */
  async waitUntilReady(): Promise<void> {
    const count = this.#rig.hosts.length;
    await eventually(`${count} nodes of Slurm are idle`, async () => {
      const idle = await this.run("sinfo", "--noheader", "--states=idle", "--responding", "--format=%D");
      if (Number(idle) !== count) throw new Error(`${idle.trim() || 0} are`);
    });
  }

  /**
   * Runs a Slurm command and returns its output.
   * @throws Error if it fails
   */
  async run(program: string, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await runProcess(program, args, { namespace: this.#rig.bridge, env: this.env });
    if (code !== 0) throw new Error(`${program} ${args.join(" ")} exited ${code}: ${stderr}${stdout}`);
    return stdout.trim();
  }

  /** Submits a job and returns its id. */
  async submit(command: string, ...options: readonly string[]): Promise<string> {
    const output = await this.run("sbatch", "--parsable", "--output=/dev/null", ...options, `--wrap=${command}`);
    return output.split(";", 1)[0] as string;
  }

  async stop(): Promise<void> {
    for (const process of [...this.#running].reverse()) await process.stop("SIGKILL");
  }

  #start(program: string, namespace: string, args: readonly string[]): RunningProcess {
    const running = startProcess(findProgram(program) ?? program, args, { namespace, env: this.env });
    this.#running.push(running);
    return running;
  }

  #file(name: string): string {
    return join(this.#folder, name);
  }

  #mungeFiles(): string[] {
    const files = { key: "munge.key", pid: "munge.pid", log: "munge.log", seed: "munge.seed" };
    const options = Object.entries(files).map(([kind, name]) => `--${kind}-file=${this.#file(name)}`);
    return [`--socket=${this.#file("munge.socket")}`, ...options];
  }

  /**
   * Builds a configuration with minimal delays and without accounting plugins or cgroups, which are rarely available in
   * containers.
   */
  #buildConfig(additional: Settings): string {
    const nodes = this.#rig.hosts.map(
      ({ address }, i) =>
        `NodeName=${nodeName(i)} NodeAddr=${address} CPUs=4 RealMemory=100 Gres=gpu:2 Feature=${i === 0 ? "ib,big" : "ib"}`,
    );
    const settings = {
      ClusterName: "rig",
      SlurmctldHost: `${hostname().split(".", 1)[0]}(${BRIDGE_ADDRESS})`,
      SlurmUser: "root",
      AuthInfo: `socket=${this.#file("munge.socket")}`,
      StateSaveLocation: this.#file("state"),
      SlurmdSpoolDir: this.#file("spool.%n"),
      SlurmctldPidFile: this.#file("slurmctld.pid"),
      SlurmdPidFile: this.#file("slurmd.%n.pid"),
      SlurmctldLogFile: this.#file("slurmctld.log"),
      SlurmdLogFile: this.#file("slurmd.%n.log"),
      ProctrackType: "proctrack/linuxproc",
      TaskPlugin: "task/none",
      JobAcctGatherType: "jobacct_gather/none",
      SelectType: "select/cons_tres",
      SelectTypeParameters: "CR_CPU",
      GresTypes: "gpu",
      SlurmdParameters: "config_overrides",
      ReturnToService: 2,
      KillWait: 1,
      // Allow nodes to be rebooted and powered down. No node stays idle long enough to be powered down automatically.
      RebootProgram: "/bin/true",
      SuspendProgram: "/bin/true",
      ResumeProgram: "/bin/true",
      SuspendTime: 3600,
      SuspendTimeout: 1,
      ResumeTimeout: 60,
      ...additional,
    };
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
    return `${[...lines, FAST_SCHEDULING_SETTINGS, ...nodes, "PartitionName=batch Nodes=ALL Default=YES MaxTime=60 State=UP"].join("\n")}\n`;
  }
}

const nodeName = (i: number) => `cn${String(i + 1).padStart(2, "0")}`;
