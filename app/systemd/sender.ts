/** The unprivileged part of grate-check.service. check-services.ts starts it only if there is an outage. */
import { hostname } from "node:os";
import type { Clock } from "../../core/base/clock.js";
import { createLogger } from "../../core/base/log.js";
import { getSite } from "../../triggers/notify/facts.js";
import { createReceiver } from "../../triggers/notify/list.js";
import { readRosters } from "../config/duty-warnings.js";
import { DELIVERY_TIMEOUT_MS, senderInputSchema } from "./check-services.js";
import { notifyOutages } from "./notify-outages.js";
import { loadReceivers } from "./saved-receivers.js";
import { CREDENTIALS_DIRECTORY } from "./unit-settings.js";

/**
 * Notifies the receivers of the outages in the input, and returns the updated outages and the log as JSON.
 * @throws ConfigError if the receivers are unknown
 */
export async function runSender(input: string, env: NodeJS.ProcessEnv, clock: Clock): Promise<string> {
  const { file, saved, outages } = senderInputSchema.parse(JSON.parse(input));
  const log: string[] = [];
  const logger = createLogger("check", "warn", { write: (line) => void log.push(line.trim()) });
  const credentials = env["CREDENTIALS_DIRECTORY"] ?? CREDENTIALS_DIRECTORY;
  const settings = loadReceivers(file, saved, (text) => text.replaceAll(CREDENTIALS_DIRECTORY, credentials));
  if (Object.keys(settings.receivers).length === 0) logger.warn("a service has failed, but there are no receivers");
  const rosters = await readRosters(settings);
  // The pages cannot show these incidents, so there are no links to them.
  const site = { ...getSite({ notifications: settings.notifications, links: {} }), link: "" };
  const remaining = await notifyOutages(outages, {
    settings,
    host: hostname(),
    file,
    site,
    resolveReceiver: (name) => rosters.resolveReceiver(name, clock.nowMs()),
    createReceiver: (config) => createReceiver(config, { logger, site, clock }),
    signal: AbortSignal.timeout(DELIVERY_TIMEOUT_MS),
    clock,
    logger,
  });
  return JSON.stringify({ outages: remaining, log });
}
