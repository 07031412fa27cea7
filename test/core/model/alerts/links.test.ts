import { expect, test } from "vitest";
import { buildLinks } from "../../../../core/model/alerts/links.js";

const target = { cluster: "khab", host: "a/b?c&d=#\ud83d", fromMs: 1_700_000_000_500, toMs: 1_700_000_060_000 };

test.each([
  ["https://i.example/{{host}}", "https://i.example/a%2Fb%3Fc%26d%3D%23%EF%BF%BD"],
  ["https://l.example/?q={{ cluster }}&from={{from}}", "https://l.example/?q=khab&from=2023-11-14T22%3A13%3A20.500Z"],
  ["https://l.example/?a={{from-s}}&b={{to-ms}}", "https://l.example/?a=1700000000&b=1700000060000"],
  ["https://l.example/", "https://l.example/"],
])("expands %s", (template, url) => {
  expect(buildLinks({ Logs: template }, target)).toEqual([{ name: "Logs", url }]);
});

test("omits host-specific links when there is no host", () => {
  const templates = { Logs: "https://l.example/{{host}}", Tickets: "https://t.example/?since={{from}}" };
  expect(buildLinks(templates, { ...target, host: "" }).map(({ name }) => name)).toEqual(["Tickets"]);
});
