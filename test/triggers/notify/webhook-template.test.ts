/** Tests webhook bodies built from site-defined templates. */
import { expect, test, vi } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { silentLogger } from "../../../core/base/log.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { createNotification, createTestReceiver, deliver, ended, fired, HOSTILE, item } from "./notifications.js";

async function sendWebhook(config: object, notification = fired, context = {}) {
  const server = await startHttpServer();
  const delivery = await deliver(
    createTestReceiver({ type: "webhook", url: server.url, ...config }, context),
    notification,
  );
  return { delivery, requests: server.received };
}

test("renders a template with the documented fields and with tokens stored outside the configuration", async () => {
  vi.stubEnv("KEY", 'k"1');
  const list = "{{ range $i, $one := .incidents }}{{ if $i }}, {{ end }}{{ .hosts | toJson }}{{ end }}";
  const template = `{ "key": {{ .tokens.key | toJson }}, "on": [${list}] }`;
  const notification = createNotification({ items: [{ ...item, labels: { host: HOSTILE } }] });
  const { requests } = await sendWebhook({ template, tokens: { key: { env: "KEY" } } }, notification);
  vi.unstubAllEnvs();
  expect(JSON.parse(requests[0]?.body ?? "")).toEqual({ key: 'k"1', on: [[HOSTILE]] });
});

test("supports other content types", async () => {
  const config = {
    template: "to=49&text={{ .subject | urlquery }}",
    "content-type": "application/x-www-form-urlencoded",
  };
  const { requests } = await sendWebhook(config, createNotification({ place: "a&to=1" }));
  expect(requests[0]?.headers["content-type"]).toBe("application/x-www-form-urlencoded");
  const form = new URLSearchParams(requests[0]?.body);
  expect(Object.fromEntries(form)).toEqual({ to: "49", text: expect.stringContaining("on a&to=1 (khab)") });
});

test("sends no request if the template renders an empty body", async () => {
  const { delivery, requests } = await sendWebhook({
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
])("still sends the notification %s when the template fails", async (_what, template, body) => {
  // The template fails only for an alert outcome that does not occur in the sample notifications used for validation.
  const broken = template.replace(
    "{{ BROKEN }}",
    '{{ range .alerts }}{{ if eq .ending "expired" }}{{ .no }}{{ end }}{{ end }}',
  );
  const [end = item] = ended.items;
  const expired = createNotification({ ...ended, items: [{ ...end, ending: "expired" }] });
  const warn = vi.fn();
  const { delivery, requests } = await sendWebhook({ template: broken }, expired, {
    logger: { ...silentLogger, warn },
  });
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
  const throwNotFound = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  return loadConfiguration("g.yaml", { files: { read: () => new TextEncoder().encode(text), list: throwNotFound } });
};

test.each([
  [["template: |", "  {", '    "a": {{ .subject | shout }}', "  }"], 'g.yaml:7:28: function "shout" is not defined'],
  [["template: '{{ .subjct | toJson }}'"], "g.yaml:5:15: can't evaluate field subjct"],
  [["template: '{{ .tokens.key | toJson }}'"], "g.yaml:5:15: can't evaluate field key"],
  [["template: '\"{{ .subject }}\"'"], "g.yaml:5:15: the template does not produce JSON for some notifications"],
  [["template: '{{ range .incidents }}{{ .kind | toJson }}{{ end }}'"], "does not produce JSON"],
  [["tokens: { key: plain }"], 'expected a secret as { file: "/path" } or { env: "NAME" }'],
  [["content-type: json"], "g.yaml:5:19: expected a media type such as text/plain"],
])("rejects %j and reports the position of the error", (lines, message) => {
  expect(() => load(lines)).toThrow(message);
});

test("sends one request per incident to a service that tracks incidents itself", async () => {
  const template = "{{ range .incidents }}{{ .incident | toJson }}{{ else }}{{ .subject | toJson }}{{ end }}";
  expect(() => load([`template: '${template}'`, "per-incident: true"])).not.toThrow();
  const statuses = [200, 429, 200, 400];
  const server = await startHttpServer((response) => respondWith(statuses.shift() ?? 200)(response));
  const receiver = createTestReceiver({ type: "webhook", url: server.url, template, "per-incident": true });
  const notification = createNotification(...["a", "b", "c", "d"].map((incident) => ({ incident })));
  const takeBodies = () => server.received.splice(0).map(({ body }) => JSON.parse(body));

  // On retry, incidents that were already delivered are not resent, and a rejected incident does not delay the others.
  expect((await deliver(receiver, notification)).deferred.length).toBe(1);
  expect(takeBodies()).toEqual(["a", "b"]);
  expect((await deliver(receiver, notification)).delivered).toEqual([server.host]);
  expect(takeBodies()).toEqual(["b", "c", "d"]);
  await deliver(receiver, notification);
  expect(takeBodies()).toEqual(["a", "b", "c", "d"]);
});

test("does not reveal a secret URL", () => {
  expect(createTestReceiver({ type: "webhook", url: { env: "TEAMS_URL" } }).recipients).toEqual(["webhook"]);
});
