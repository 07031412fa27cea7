/** Checks that the generated pages in docs/reference match the code. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { GENERATED_PAGES } from "../../scripts/reference/pages.js";

test.each(Object.entries(GENERATED_PAGES))("%s is up to date", async (path, generate) => {
  expect(readFileSync(path, "utf8"), `${path} is stale; run "npm run format" and commit it`).toBe(await generate());
});
