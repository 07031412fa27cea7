/** Checks that the worst-case memory use of concurrent requests fits within the memory limits of the systemd units. */
import { expect, test } from "vitest";
import { DATA_REQUESTS_MAX } from "../../collector/serve/query-port/series-handlers.js";
import { MEMORY, readMemoryMax, sumBytes } from "../../scripts/reference/memory.js";
import { CONCURRENT_REQUESTS_MAX } from "../../viewer/http/request-limiter.js";

test.each(Object.entries(MEMORY))("concurrent requests fit within the memory limit of %s", (unit, parts) => {
  expect(sumBytes(parts)).toBeLessThanOrEqual(readMemoryMax(unit));
});

test("the viewer leaves some collector capacity for other clients", () => {
  expect(CONCURRENT_REQUESTS_MAX).toBeLessThan(DATA_REQUESTS_MAX);
});
