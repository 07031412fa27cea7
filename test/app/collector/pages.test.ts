/** Tests the addresses at which users can sign in. */
import { expect, test } from "vitest";
import { listSignInUrls } from "../../../app/collector/pages.js";
import { parseAddress } from "../../../core/net/address.js";

const LOCAL_URL = "http://grate.localhost:8660/";

test.each<[listen: string, link: string | undefined, pages: string[]]>([
  ["127.0.0.1:8660", undefined, [LOCAL_URL, "http://127.0.0.1:8660/"]],
  ["[::1]:8660", undefined, [LOCAL_URL, "http://[::1]:8660/"]],
  ["0.0.0.0:8660", undefined, [LOCAL_URL, "http://127.0.0.1:8660/"]],
  // Browsers on other machines would send the cookie in plaintext.
  ["10.1.2.3:8660", undefined, []],
  ["10.1.2.3:8660", "http://monitor.example.org", []],
  ["10.1.2.3:8660", "https://monitor.example.org", ["https://monitor.example.org/"]],
  ["127.0.0.1:8660", "https://example.org/grate/", ["https://example.org/grate/", LOCAL_URL, "http://127.0.0.1:8660/"]],
])("lists the sign-in URLs when listening on %s with the link set to %s", (listen, link, pages) => {
  const address = parseAddress(listen);
  if (address === undefined) throw new Error(`BUG: ${listen}`);
  expect(listSignInUrls(address, link)).toEqual(pages);
});
