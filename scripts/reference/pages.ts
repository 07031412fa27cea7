/** The pages of docs/reference that are generated from the code. */
import { generateCommandsPage } from "./commands.js";
import { generateConfigurationPage } from "./configuration.js";
import { generateLimitsPage } from "./limits.js";
import { generateMetricsPage } from "./metrics.js";

/** The generator function for each page, keyed by the page's path. */
export const GENERATED_PAGES: Readonly<Record<string, () => string | Promise<string>>> = {
  "docs/reference/commands.md": generateCommandsPage,
  "docs/reference/configuration.md": generateConfigurationPage,
  "docs/reference/limits.md": generateLimitsPage,
  "docs/reference/metrics.md": generateMetricsPage,
};
