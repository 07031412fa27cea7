/** Addresses at which users open the pages to sign in. */
import { expect, test } from "vitest";
import { signInPages } from "../../../app/collector/pages.js";
import { parseAddress } from "../../../core/net/address.js";

const LOCAL = "http://grate.localhost:8660/";

test.each<[listen: string, link: string | undefined, pages: string[]]>([
  ["127.0.0.1:8660", undefined, [LOCAL, "http://127.0.0.1:8660/"]],
  ["[::1]:8660", undefined, [LOCAL, "http://[::1]:8660/"]],
  ["0.0.0.0:8660", undefined, [LOCAL, "http://127.0.0.1:8660/"]],
  // Other machines would send the cookie in plain text.
  ["10.1.2.3:8660", undefined, []],
  ["10.1.2.3:8660", "http://monitor.example.org", []],
  ["10.1.2.3:8660", "https://monitor.example.org", ["https://monitor.example.org/"]],
  ["127.0.0.1:8660", "https://example.org/grate/", ["https://example.org/grate/", LOCAL, "http://127.0.0.1:8660/"]],
])("%s with the link %s", (listen, link, pages) => {
  const address = parseAddress(listen);
  if (address === undefined) throw new Error(`BUG: ${listen}`);
  expect(signInPages(address, link)).toEqual(pages);
});
