/**
 * Reloads the configuration of a running service. An invalid file is rejected, and the previous configuration stays in force.
 */
import { ConfigError, messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { type Configuration, loadConfiguration } from "./configuration.js";

/**
 * @param onRejected gets the reason in one line
 * @returns undefined if the file is invalid; each fault is logged
 */
export function rereadConfiguration(
  file: string,
  logger: Logger,
  load: (file: string) => LoadedConfig<Configuration> = loadConfiguration,
  onRejected: (reason: string) => void = () => {},
): LoadedConfig<Configuration> | undefined {
  try {
    return load(file);
  } catch (error) {
    if (error instanceof ConfigError) {
      for (const fault of error.faults) {
        const at = `${fault.file}:${fault.line}:${fault.column}`;
        logger.error({ at }, `reload rejected: ${at}: ${fault.message}`);
      }
      onRejected(firstOf(error));
    } else {
      logger.error({ file }, `reload rejected: ${messageOf(error)}`);
      onRejected(messageOf(error));
    }
    logger.error({ file }, "still using the previous configuration");
    return undefined;
  }
}

function firstOf({ faults }: ConfigError): string {
  const [fault] = faults;
  if (fault === undefined) return "no reason is given";
  const more = faults.length > 1 ? ` (and ${faults.length - 1} more)` : "";
  return `${fault.file}:${fault.line}:${fault.column}: ${fault.message}${more}`;
}
