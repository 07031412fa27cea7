/** A progress line stays below all messages. */
import { expect, test } from "vitest";
import { ProgressLine } from "../../../../cli/commands/run/progress-line.js";

function progressOn(isTTY: boolean) {
  let written = "";
  const line = new ProgressLine({ isTTY, write: (text) => (written += text) });
  return { line, written: () => written };
}

test("messages appear above it, and it disappears at the end", () => {
  const { line, written } = progressOn(true);
  line.show("10 %");
  line.show("10 %");
  line.print("message");
  line.show("");
  expect(written().replaceAll("\r\x1b[K", "<")).toBe("<10 %<message\n<10 %<");
});

test("a file gets only the messages", () => {
  const { line, written } = progressOn(false);
  line.show("10 %");
  line.print("message");
  expect(written()).toBe("message\n");
});
