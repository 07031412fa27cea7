/** The part of the collector that loads the trigger files that were unusable at startup. */
import { isDeepStrictEqual } from "node:util";
import { ConfigError, GrateError } from "../../core/base/errors.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import type { CollectorContext } from "./context.js";

/**
 * Creates a part that fails to start until the configuration has been applied with all of its trigger files. It reloads
 * the configuration once the files are usable, unless that would also apply changes that nobody has asked for.
 */
export function createTriggerFilesPart(
  { config, loaded, live, file }: CollectorContext,
  reload: () => Promise<boolean>,
) {
  const skipped = loaded?.skipped ?? [];
  return {
    async start(): Promise<void> {
      // A reload succeeds only if all files are usable.
      if (loaded === undefined || skipped.length === 0 || live.config !== config) return;
      const { written } = loadCollectorConfiguration(file);
      if (!isDeepStrictEqual(omitTriggers(written), omitTriggers(loaded.written))) {
        throw new GrateError("the files are usable again, but other settings have changed too; reload to apply them");
      }
      if (!(await reload())) throw new ConfigError(skipped);
    },
  };
}

function omitTriggers(written: unknown): object {
  return { ...(written as object), triggers: undefined, groups: undefined };
}
