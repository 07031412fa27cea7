/**
 * The settings that are needed to notify somebody. The collector keeps a copy of them, because an invalid
 * configuration file is the most likely reason why it cannot start.
 */
import { z } from "zod";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { type ConfigFiles, nodeConfigFiles } from "../../core/config/config-files.js";
import { loadConfigFiles } from "../../core/config/load.js";
import { receiversSchema } from "../../triggers/config.js";
import { notificationsSchema, routesSchema } from "../../triggers/policy/config.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import { replaceFile } from "../state/state-file.js";

/** Ignores all other sections, and any errors outside `receivers`. */
const settingsSchema = z.object({
  receivers: receiversSchema,
  routes: routesSchema.catch([]),
  notifications: notificationsSchema.catch(() => notificationsSchema.parse({})),
});

export type ReceiverSettings = z.output<typeof settingsSchema>;

/**
 * Saves the settings of a configuration that the collector has accepted.
 * @param written the contents of the configuration files
 */
export function saveReceivers(path: string, written: unknown, logger: Logger): void {
  const { receivers, routes, notifications } = written as Readonly<Record<string, unknown>>;
  try {
    replaceFile(path, `${JSON.stringify({ receivers, routes, notifications })}\n`);
  } catch (error) {
    logger.warn({ error: getErrorMessage(error) }, "cannot save a copy of the receivers for grate-check.service");
  }
}

/**
 * Loads the settings from the file if it is valid, otherwise from the saved copy, otherwise from the file's valid parts.
 * @param saved the text of the copy, or "" if there is none
 * @param edit is applied to every text before it is parsed
 * @throws ConfigError if there is neither a copy nor a readable `receivers` section
 */
export function loadReceivers(file: string, saved: string, edit: (text: string) => string): ReceiverSettings {
  const files: ConfigFiles = {
    list: nodeConfigFiles.list,
    read: (path, bytesMax) => Buffer.from(edit(Buffer.from(nodeConfigFiles.read(path, bytesMax)).toString())),
  };
  try {
    return loadCollectorConfiguration(file, { files }).config;
  } catch {
    try {
      return settingsSchema.parse(JSON.parse(edit(saved)));
    } catch {
      return loadConfigFiles(file, settingsSchema, { files }).config;
    }
  }
}
