/** Tests that the progress line stays below all messages. */
import { expect, test } from "vitest";
import { ProgressLine } from "../../../../cli/commands/run/progress-line.js";

function createProgress(isTTY: boolean) {
  let written = "";
  const line = new ProgressLine({ isTTY, write: (text) => (written += text) });
  return { line, written: () => written };
}

test("prints messages above the progress line, and clears the line at the end", () => {
  const { line, written } = createProgress(true);
  line.show("10 %");
  line.show("10 %");
  line.print("message");
  line.show("");
  expect(written().replaceAll("\r\x1b[K", "<")).toBe("<10 %<message\n<10 %<");
});

test("writes only the messages if the output is a file", () => {
  const { line, written } = createProgress(false);
  line.show("10 %");
  line.print("message");
  expect(written()).toBe("message\n");
});
