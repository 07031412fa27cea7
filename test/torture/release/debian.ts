import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { ensureDebianRoot } from "../../../scripts/release/tools.mjs";
import { eventually } from "../../support/rig/eventually.js";
import { type Machine, startMachine } from "../../support/rig/machine.js";
import { type RunningProcess, runProcess } from "../../support/rig/process.js";

const SINK = join(import.meta.dirname, "../../support/rig/smtp-sink.mjs");
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** A fresh Debian system with no network and a stand-in for systemctl. The release files are in /srv. */
export class Debian {
  readonly #directory = mkdtempSync(join(tmpdir(), "grate-debian-"));
  readonly #setup: string;
  readonly #sinks: (readonly [port: number, sink: RunningProcess])[] = [];
  #machine: Machine | undefined;

  /**
   * Starts a system that is removed at the end of the test.
   * @param files the directory to mount at /srv
   */
  static async start(suite: string, files: string): Promise<Debian> {
    const debian = new Debian(suite, files);
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") process.stderr.write((await debian.try("tail -n 15 /var/log/grate-*")).output);
      await debian.#machine?.stop();
      rmSync(debian.#directory, { recursive: true });
    });
    await debian.powerOn();
    return debian;
  }

  private constructor(suite: string, files: string) {
    for (const name of ["upper", "work", "root"]) mkdirSync(join(this.#directory, name));
    const lower = ensureDebianRoot(suite, suite === "bookworm" ? ["systemd", "rpm"] : ["systemd"]);
    this.#setup = `cd ${this.#directory}
      ip link set lo up
      mount -t overlay -o lowerdir=${lower},upperdir=upper,workdir=work overlay root
      mount -t proc proc root/proc
      # The systemd-analyze of Debian 11 needs to see cgroups, and would create one if it could.
      mount --rbind /sys root/sys
      for path in $(findmnt -Rrno TARGET root/sys); do mount -o remount,bind,ro $path; done
      echo '127.0.0.1 localhost' > root/etc/hosts
      mount -t tmpfs -o mode=755 tmpfs root/run
      mount --bind -o ro ${files} root/srv
      mkdir -p root/run/systemd/system
      [ -e root/bin/systemctl.real ] || mv root/bin/systemctl root/bin/systemctl.real
      cp ${import.meta.dirname}/systemctl root/bin/systemctl`;
  }

  /** Kills all of the system's processes, empties /run and boots the system. */
  async powerOn(): Promise<void> {
    await this.#machine?.stop();
    this.#machine = await startMachine(this.#setup);
  }

  /** Runs shell commands until one fails. */
  async try(script: string): Promise<{ readonly code: number; readonly output: string }> {
    const [enter = "", ...args] = this.#machine?.enter.split(" ") ?? [];
    const shell = ["env", "-i", `PATH=${PATH}`, "HOME=/root", "bash", "-ec", `exec 2>&1; cd /srv; ${script}`];
    const { code, stdout } = await runProcess(enter, [...args, "chroot", join(this.#directory, "root"), ...shell]);
    return { code, output: stdout.trim() };
  }

  /**
   * Runs shell commands, and returns their output.
   * @throws if one fails
   */
  async run(script: string): Promise<string> {
    const { code, output } = await this.try(script);
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${output}`);
    return output;
  }

  /** Runs one of the host machine's programs inside this system's network namespace. */
  async runFromHost(line: string): Promise<string> {
    return (await this.#machine?.run(line)) ?? "";
  }

  async startMailServer(port: number): Promise<void> {
    const sink = this.#machine?.start(process.execPath, [SINK, String(port)]) as RunningProcess;
    this.#sinks.push([port, sink]);
    await eventually("a mail server", () => JSON.parse(sink.stdout().split("\n")[0] ?? ""));
  }

  /** Returns the subjects of the emails received on the given port. */
  listSubjects(port: number): string[] {
    const lines = this.#sinks.flatMap(([at, sink]) => (at === port ? sink.stdout().split("\n") : []));
    const texts = lines.filter((line) => line.includes('"text"')).map((line): string => JSON.parse(line).text);
    return texts.map((text) => /^Subject: (.*(?:\r\n .*)*)/m.exec(text)?.[1]?.replaceAll("\r\n", "") ?? "");
  }
}
