import { ConfigError, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { type Configuration, loadConfiguration } from "./configuration.js";

/**
 * Reloads the configuration of a running service. If the file is invalid, logs each problem and returns undefined, so
 * that the previous configuration stays active.
 * @param onRejected called with a one-line reason if the file is rejected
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
      for (const problem of error.problems) {
        const at = `${problem.file}:${problem.line}:${problem.column}`;
        logger.error({ at }, `reload rejected: ${at}: ${problem.message}`);
      }
      onRejected(formatFirstProblem(error));
    } else {
      logger.error({ file }, `reload rejected: ${getErrorMessage(error)}`);
      onRejected(getErrorMessage(error));
    }
    logger.error({ file }, "still using the previous configuration");
    return undefined;
  }
}

function formatFirstProblem({ problems }: ConfigError): string {
  const [problem] = problems;
  if (problem === undefined) return "no reason given";
  const suffix = problems.length > 1 ? ` (and ${problems.length - 1} more)` : "";
  return `${problem.file}:${problem.line}:${problem.column}: ${problem.message}${suffix}`;
}
