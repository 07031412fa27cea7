/** Bodies of webhooks as written by the site. */
import { expect, test, vi } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { silentLogger } from "../../../core/base/log.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import { answering, httpServer } from "../../support/http-server.js";
import { deliver, ended, fired, HOSTILE, item, notificationOf, receiverOf } from "./notifications.js";

async function sent(config: object, notification = fired, context = {}) {
  const server = await httpServer();
  const delivery = await deliver(receiverOf({ type: "webhook", url: server.url, ...config }, context), notification);
  return { delivery, requests: server.received };
}

test("a template with the documented fields, and with tokens that are not in the configuration", async () => {
  vi.stubEnv("KEY", 'k"1');
  const list = "{{ range $i, $one := .incidents }}{{ if $i }}, {{ end }}{{ .hosts | toJson }}{{ end }}";
  const template = `{ "key": {{ .tokens.key | toJson }}, "on": [${list}] }`;
  const notification = notificationOf({ items: [{ ...item, labels: { host: HOSTILE } }] });
  const { requests } = await sent({ template, tokens: { key: { env: "KEY" } } }, notification);
  vi.unstubAllEnvs();
  expect(JSON.parse(requests[0]?.body ?? "")).toEqual({ key: 'k"1', on: [[HOSTILE]] });
});

test("other content types", async () => {
  const config = {
    template: "to=49&text={{ .subject | urlquery }}",
    "content-type": "application/x-www-form-urlencoded",
  };
  const { requests } = await sent(config, notificationOf({ place: "a&to=1" }));
  expect(requests[0]?.headers["content-type"]).toBe("application/x-www-form-urlencoded");
  const form = new URLSearchParams(requests[0]?.body);
  expect(Object.fromEntries(form)).toEqual({ to: "49", text: expect.stringContaining("on a&to=1 (khab)") });
});

test("nothing is sent if the template yields no text", async () => {
  const { delivery, requests } = await sent({
    template: '{{ range .incidents }}{{ if eq .kind "ended" }}"over"{{ end }}{{ end }}',
  });
  expect([delivery === NOTHING_SENT, requests.length]).toEqual([true, 0]);
});

test.each([
  [
    "as plain text",
    "{{ range .incidents }}{{ BROKEN }}1{{ else }}{{ .subject | toJson }}{{ end }}",
    "[grate] EXPIRED critical: cpu-too-hot on node3 (khab)",
  ],
  ["as documented JSON", "{{ range .incidents }}{{ BROKEN }}{{ end }}1", 1],
  ["as documented JSON if plain text is not supported", "{{ range .incidents }}{{ BROKEN }}1{{ end }}", { version: 1 }],
])("a notification for which the template fails is still sent, %s", async (_what, template, body) => {
  // No sample notification ends like this.
  const broken = template.replace(
    "{{ BROKEN }}",
    '{{ range .alerts }}{{ if eq .ending "expired" }}{{ .no }}{{ end }}{{ end }}',
  );
  const [end = item] = ended.items;
  const expired = notificationOf({ ...ended, items: [{ ...end, ending: "expired" }] });
  const warn = vi.fn();
  const { delivery, requests } = await sent({ template: broken }, expired, { logger: { ...silentLogger, warn } });
  expect(delivery.delivered.length).toBe(1);
  const parsed = JSON.parse(requests[0]?.body ?? "");
  if (typeof body === "object") expect(parsed).toMatchObject(body);
  else expect(parsed).toEqual(body);
  expect(warn).toHaveBeenCalledOnce();
});

const load = (lines: readonly string[]) => {
  const text = [
    "receivers:",
    "  hook:",
    "    type: webhook",
    "    url: https://x.example",
    ...lines.map((line) => `    ${line}`),
  ].join("\n");
  const none = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  return loadConfiguration("g.yaml", { files: { read: () => new TextEncoder().encode(text), list: none } });
};

test.each([
  [["template: |", "  {", '    "a": {{ .subject | shout }}', "  }"], 'g.yaml:7:28: function "shout" is not known'],
  [["template: '{{ .subjct | toJson }}'"], "g.yaml:5:15: can't evaluate field subjct"],
  [["template: '{{ .tokens.key | toJson }}'"], "g.yaml:5:15: can't evaluate field key"],
  [["template: '\"{{ .subject }}\"'"], "g.yaml:5:15: the template does not produce JSON for some notifications"],
  [["template: '{{ range .incidents }}{{ .kind | toJson }}{{ end }}'"], "does not produce JSON"],
  [["tokens: { key: plain }"], 'expected a secret as { file: "/path" } or { env: "NAME" }'],
  [["content-type: json"], "g.yaml:5:19: expected a media type such as text/plain"],
])("%j is rejected, with its position", (lines, message) => {
  expect(() => load(lines)).toThrow(message);
});

test("a service that tracks incidents itself gets one request for each", async () => {
  const template = "{{ range .incidents }}{{ .incident | toJson }}{{ else }}{{ .subject | toJson }}{{ end }}";
  expect(() => load([`template: '${template}'`, "per-incident: true"])).not.toThrow();
  const answers = [200, 429, 200, 400];
  const server = await httpServer((response) => answering(answers.shift() ?? 200)(response));
  const receiver = receiverOf({ type: "webhook", url: server.url, template, "per-incident": true });
  const notification = notificationOf(...["a", "b", "c", "d"].map((incident) => ({ incident })));
  const bodies = () => server.received.splice(0).map(({ body }) => JSON.parse(body));

  // Delivered incidents are not sent again, and a rejected one does not delay the others.
  expect((await deliver(receiver, notification)).deferred.length).toBe(1);
  expect(bodies()).toEqual(["a", "b"]);
  expect((await deliver(receiver, notification)).delivered).toEqual([server.host]);
  expect(bodies()).toEqual(["b", "c", "d"]);
  await deliver(receiver, notification);
  expect(bodies()).toEqual(["a", "b", "c", "d"]);
});

test("a secret address is not shown", () => {
  expect(receiverOf({ type: "webhook", url: { env: "TEAMS_URL" } }).recipients).toEqual(["webhook"]);
});
