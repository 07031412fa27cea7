import { closeSync, openSync } from "node:fs";
import { expect, test } from "vitest";
import { createLogDestination, createLogger, createRateLimitedLog } from "../../../core/base/log.js";
import { VirtualClock } from "../../support/virtual-clock.js";

function createCollectingLogger() {
  const lines: Record<string, unknown>[] = [];
  const stream = { write: (line: string) => void lines.push(JSON.parse(line)) };
  return { lines, logger: createLogger("test", "info", stream) };
}

test("writes each line as JSON with time, level and component", () => {
  const { lines, logger } = createCollectingLogger();
  logger.info({ source: "khab" }, "hello");
  expect(lines[0]).toMatchObject({ level: "info", component: "test", source: "khab", msg: "hello" });
  expect(lines[0]?.["time"]).toMatch(/^\d{4}-\d\d-\d\dT/);
});

test("names from the network cannot inject terminal control sequences", () => {
  const texts: string[] = [];
  const logger = createLogger("test", "info", { write: (line) => void texts.push(line) });
  const name = "a\u009b2J\u001b[31m\u007f\u202eb";
  logger.warn({ name, err: new Error(name) }, name);
  expect(texts.join("")).toMatch(/^[ -~]+\n$/);
  expect(JSON.parse(texts.join(""))).toMatchObject({ name, msg: name });
});

test("drops log lines without throwing when the disk is full", () => {
  const descriptor = openSync("/dev/full", "w");
  const logger = createLogger("test", "info", createLogDestination(descriptor));
  for (let i = 0; i < 3; i++) expect(() => logger.info("hello")).not.toThrow();
  closeSync(descriptor);
});

test("collapses a thousand identical warnings into one per minute with a count", async () => {
  const { lines, logger } = createCollectingLogger();
  const clock = new VirtualClock();
  const log = createRateLimitedLog(logger, clock);
  for (let i = 0; i < 1_000; i++) log.warn("junk", {}, "junk received");
  log.warn("other", {}, "something else");
  await clock.advance(60_000);
  log.warn("junk", {}, "junk received");
  expect(lines.map((line) => [line["msg"], line["suppressed"]])).toEqual([
    ["junk received", undefined],
    ["something else", undefined],
    ["junk received", 999],
  ]);
});
