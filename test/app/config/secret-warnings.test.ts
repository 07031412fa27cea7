import { expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { findSecretWarnings } from "../../../app/config/secret-warnings.js";

function listWarnings(text: string): string[] {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const loaded = loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
  return findSecretWarnings(loaded).map(({ message }) => message);
}

const HEADER = "headers: { Authorization: { env: A } }";
const formatWebhook = (url: string, rest = HEADER) => `receivers: { a: { type: webhook, url: "${url}", ${rest} } }`;
const formatEmail = (smtp: string, tls: string) =>
  `receivers: { a: { type: email, smtp: "${smtp}", tls: ${tls}, from: a@b.c, to: [a@b.c], user: u, password: { env: A } } }`;

test.each([
  [formatWebhook("http://127.0.0.1:9000/"), "whoever is listening at 127.0.0.1:9000"],
  [formatWebhook("http://chat/"), "whoever is listening at chat"],
  [
    'receivers: { a: { type: matrix, url: "http://localhost:8008", room: "!a:b", token: { env: A } } }',
    "localhost:8008",
  ],
  ['storage: { remote: { write: "http://[::1]:8428/w", bearer-token: { env: A } } }', "[::1]:8428"],
  [formatEmail("smtp://127.0.0.1:2525", "never"), "identity is not verified"],
  [formatEmail("smtp://mail:25", "opportunistic"), "identity is not verified"],
])("warns about %s", (text, message) => {
  expect(listWarnings(text)).toEqual([expect.stringContaining(message)]);
});

test.each([
  formatWebhook("https://127.0.0.1:9000/"),
  formatWebhook("http://127.0.0.1/"),
  formatWebhook("http://chat/", "headers: { X-Team: ops }"),
  formatWebhook("http://chat/", "secret: { env: A }"),
  formatEmail("smtp://127.0.0.1:25", "never"),
  formatEmail("smtp://mail:587", "verified"),
])("does not warn about %s", (text) => {
  expect(listWarnings(text)).toEqual([]);
});
