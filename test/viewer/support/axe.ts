/** Checks accessibility with axe. */
import axe, { type AxeResults, type RunOptions } from "axe-core";
import type { Page } from "playwright-core";

/** axe skips this WCAG 2.1 rule unless it is explicitly enabled. */
const RULES = { "label-content-name-mismatch": { enabled: true } };
const SERIOUS_IMPACTS = ["serious", "critical"];

/** Runs axe on the page and returns one line for each serious violation. */
export async function findAxeViolations(page: Page, options: RunOptions = {}): Promise<string[]> {
  await page.evaluate(axe.source);
  const results = await page.evaluate(
    (runOptions) => (globalThis as unknown as { axe: typeof axe }).axe.run(document, runOptions),
    {
      ...(options.runOnly === undefined && { rules: RULES }),
      ...options,
      resultTypes: ["violations"],
    } satisfies RunOptions,
  );
  return formatSeriousViolations(results);
}

function formatSeriousViolations({ violations }: AxeResults): string[] {
  return violations
    .filter(({ impact }) => SERIOUS_IMPACTS.includes(impact ?? ""))
    .flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary = "" }) => `${id}: ${target} ${failureSummary}`));
}
