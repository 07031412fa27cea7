import type { z } from "zod";
import { type LoadOptions, loadConfigFiles } from "../../core/config/load.js";

/** Loads a configuration file and returns only its values. */
export function loadConfig<S extends z.ZodType>(file: string, schema: S, options?: LoadOptions): z.output<S> {
  return loadConfigFiles(file, schema, options).config;
}
