import { ensureDebianRoot } from "../../../scripts/release/tools.mjs";
import type { MailSink } from "../../support/rig/mail-sink.js";
import { runProcess } from "../../support/rig/process.js";
import { SystemdMachine } from "../../support/rig/systemd.js";

/** A minimal Debian system with systemd and no network. Commands run in /srv, which has the release files. */
export class Debian extends SystemdMachine {
  readonly #sinks = new Map<number, MailSink>();

  /**
   * Boots a system that is removed at the end of the test.
   * @param files the directory to mount at /srv
   */
  static boot(suite: string, files: string): Promise<Debian> {
    const root = ensureDebianRoot(suite, suite === "bookworm" ? ["systemd", "rpm"] : ["systemd"]);
    return new Debian({ root, mounts: { "/srv": files } }).startForTest();
  }

  override try(script: string): ReturnType<SystemdMachine["try"]> {
    return super.try(`cd /srv; ${script}`);
  }

  /** Runs one of the host machine's programs inside this system's network namespace. */
  async runFromHost(line: string): Promise<string> {
    return (await runProcess("sh", ["-c", `{ ${line}\n} 2>&1`], { namespace: this.namespace })).stdout;
  }

  async startMailServer(port: number): Promise<void> {
    this.#sinks.set(port, await this.startMailSink(port));
  }

  /** Returns the subjects of the emails received on the given port. */
  listSubjects(port: number): string[] {
    const mails = this.#sinks.get(port)?.mails() ?? [];
    return mails.map(({ text }) => /^Subject: (.*(?:\r\n .*)*)/m.exec(text)?.[1]?.replaceAll("\r\n", "") ?? "");
  }
}
