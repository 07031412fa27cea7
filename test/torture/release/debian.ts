/** A fresh Debian without a network, with a stand-in for systemctl. The files of the release are in /srv. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { debianRoot } from "../../../scripts/release/tools.mjs";
import { eventually } from "../../support/rig/eventually.js";
import { type Machine, startMachine } from "../../support/rig/machine.js";
import { type Running, runProcess } from "../../support/rig/process.js";

const SINK = join(import.meta.dirname, "../../support/rig/smtp-sink.mjs");
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export class Debian {
  readonly #folder = mkdtempSync(join(tmpdir(), "grate-debian-"));
  readonly #setup: string;
  readonly #sinks: (readonly [port: number, sink: Running])[] = [];
  #machine: Machine | undefined;

  /** Is removed at the end of the test. @param files the folder to mount at /srv */
  static async start(suite: string, files: string): Promise<Debian> {
    const debian = new Debian(suite, files);
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") process.stderr.write((await debian.try("tail -n 15 /var/log/grate-*")).output);
      await debian.#machine?.end();
      rmSync(debian.#folder, { recursive: true });
    });
    await debian.powerOn();
    return debian;
  }

  private constructor(suite: string, files: string) {
    for (const name of ["upper", "work", "root"]) mkdirSync(join(this.#folder, name));
    const lower = debianRoot(suite, suite === "bookworm" ? ["systemd", "rpm"] : ["systemd"]);
    this.#setup = `cd ${this.#folder}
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

  /** Kills all processes first, and empties /run. */
  async powerOn(): Promise<void> {
    await this.#machine?.end();
    this.#machine = await startMachine(this.#setup);
  }

  /** Runs shell commands until one fails. */
  async try(script: string): Promise<{ readonly code: number; readonly output: string }> {
    const [enter = "", ...args] = this.#machine?.enter.split(" ") ?? [];
    const shell = ["env", "-i", `PATH=${PATH}`, "HOME=/root", "bash", "-ec", `exec 2>&1; cd /srv; ${script}`];
    const { code, stdout } = await runProcess(enter, [...args, "chroot", join(this.#folder, "root"), ...shell]);
    return { code, output: stdout.trim() };
  }

  /** @returns what the commands printed @throws if one fails */
  async run(script: string): Promise<string> {
    const { code, output } = await this.try(script);
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${output}`);
    return output;
  }

  /** Runs a program of this machine in the network of that one. */
  async outside(line: string): Promise<string> {
    return (await this.#machine?.run(line)) ?? "";
  }

  async startMailServer(port: number): Promise<void> {
    const sink = this.#machine?.start(process.execPath, [SINK, String(port)]) as Running;
    this.#sinks.push([port, sink]);
    await eventually("a mail server", () => JSON.parse(sink.stdout().split("\n")[0] ?? ""));
  }

  /** Subjects of the emails that have arrived at the port. */
  subjects(port: number): string[] {
    const lines = this.#sinks.flatMap(([at, sink]) => (at === port ? sink.stdout().split("\n") : []));
    const texts = lines.filter((line) => line.includes('"text"')).map((line): string => JSON.parse(line).text);
    return texts.map((text) => /^Subject: (.*(?:\r\n .*)*)/m.exec(text)?.[1]?.replaceAll("\r\n", "") ?? "");
  }
}
