/** The memory that all concurrent requests can take must fit into the limits of the units. */
import { expect, test } from "vitest";
import { QUESTIONS_AT_ONCE } from "../../collector/serve/query-port/series-handlers.js";
import { MEMORY, memoryMax, totalOf } from "../../scripts/reference/memory.js";
import { REQUESTS_AT_ONCE } from "../../viewer/http/request-limiter.js";

test.each(Object.entries(MEMORY))("of %s", (unit, parts) => {
  expect(totalOf(parts)).toBeLessThanOrEqual(memoryMax(unit));
});

test("the viewer leaves capacity of the collector to others", () => {
  expect(REQUESTS_AT_ONCE).toBeLessThan(QUESTIONS_AT_ONCE);
});
