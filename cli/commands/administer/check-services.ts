/** `grate check-services`: notifies the receivers if the collector or the viewer does not run. */
import { text } from "node:stream/consumers";
import { Option } from "commander";
import { checkServices } from "../../../app/systemd/check-services.js";
import { systemClock } from "../../../core/base/clock.js";
import { EXIT, UsageError } from "../../../core/base/errors.js";
import type { CommandDefinition } from "../options.js";

export const command: CommandDefinition = {
  details:
    "grate-check.timer runs this command every minute. It reports a service that is down or keeps restarting, once " +
    "and then daily, but not one that was stopped with systemctl stop.",
  define: (command) => command.addOption(new Option("--send", "run the unprivileged part").hideHelp()),
  examples: [
    "grate check-services                   what the service runs, as root",
    "systemctl start grate-check            check now",
    "journalctl -u grate-check              show who was notified",
  ],
  async run({ send }: { readonly send?: boolean }) {
    if (send) {
      const { runSender } = await import("../../../app/systemd/sender.js");
      process.stdout.write(await runSender(await text(process.stdin), process.env, systemClock));
    } else if (process.env["RUNTIME_DIRECTORY"] === undefined) {
      throw new UsageError("check-services: this command runs in its own unit; use systemctl start grate-check");
    } else await checkServices([process.execPath, process.argv[1] as string, "check-services", "--send"], systemClock);
    return EXIT.ok;
  },
};
