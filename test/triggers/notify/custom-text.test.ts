import { expect, test, vi } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { startHttpServer } from "../../support/http-server.js";
import { createNotification, createTestReceiver, deliver, ended, fired, item } from "./notifications.js";

/** Delivers a notification with the template, and returns the message that Slack receives. */
async function sendToSlack(template: object, notification = fired, context = {}): Promise<{ text?: string }> {
  const server = await startHttpServer();
  await deliver(createTestReceiver({ type: "slack", url: server.url, template }, context), notification);
  return JSON.parse(server.received[0]?.body ?? "");
}

test.each([
  ["{{ range .incidents }}{{ .trigger }} on {{ .place }}{{ end }}", "cpu-too-hot on node3"],
  [
    "{{ range .incidents }}{{ range .alerts }}{{ .labels.host }}{{ .labels.rack }}: {{ .value }}{{ end }}{{ end }}",
    "node3: cpu_temp = 85 Celsius",
  ],
  ["{{ range .incidents }}{{ .count }} of {{ .total }}{{ if .runbook }}!{{ end }}{{ end }}", "1 of 1"],
  ["{{ .subject | toUpper }}", "[GRATE] FIRING CRITICAL: CPU-TOO-HOT ON NODE3 (KHAB)"],
])("%s", async (text, expected) => {
  expect(await sendToSlack({ text })).toMatchObject({
    text: `*[grate] FIRING critical: cpu-too-hot on node3 (khab)*\n${expected}`,
  });
});

test("a template can override just the subject, and a newline in a name cannot inject a header", async () => {
  const template = { subject: "{{ range .incidents }}{{ range .alerts }}{{ .labels.host }}{{ end }}{{ end }}" };
  const hostile = createNotification({ items: [{ ...item, labels: { host: "a\nBcc: b" } }] });
  expect((await sendToSlack(template, hostile)).text).toMatch(/^\*a Bcc: b\*\ncpu-too-hot is firing/);
});

test.each([
  ["{{ .incident }}", "can't evaluate field incident"],
  ["{{ range .incidents }}{{ .hots }}{{ end }}", "can't evaluate field hots"],
  ["{{ range .incidents }}", "{{range}} has no matching {{end}}"],
  ["{{ shout .subject }}", 'function \\"shout\\" is not defined'],
  ["{{ if false }}x{{ end }}", "the template output is empty"],
])("rejects %s at configuration load time", (text, message) => {
  expect(() => createTestReceiver({ type: "slack", url: "http://x", template: { text } })).toThrow(message);
});

test("falls back to the default text if a template fails at send time", async () => {
  // The template fails only for closed alerts, which do not occur in the sample notifications used for validation.
  const text =
    '{{ range .incidents }}{{ range .alerts }}{{ if eq .ending "closed" }}{{ .no }}{{ end }}x{{ end }}{{ end }}';
  const [end = item] = ended.items;
  const closed = createNotification({ ...ended, items: [{ ...end, ending: "closed" }] });
  const warn = vi.fn();
  expect(await sendToSlack({ text }, closed, { logger: { ...silentLogger, warn } })).toHaveProperty("attachments");
  expect(warn).toHaveBeenCalledWith(
    { error: "can't evaluate field no", notification: fired.id },
    "receiver template failed; sending the default text",
  );
});

test("does not apply the template to preformatted messages", async () => {
  const letter = { subject: "A test", body: "It works." };
  expect(await sendToSlack({ text: "{{ range .incidents }}{{ end }}x" }, { ...fired, letter })).toMatchObject({
    text: "*A test*\nIt works.",
  });
});
