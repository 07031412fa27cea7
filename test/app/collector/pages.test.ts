/** Tests the addresses at which users can sign in. */
import { expect, test } from "vitest";
import { listSignInUrls } from "../../../app/collector/pages.js";
import { parseAddress } from "../../../core/net/address.js";

const LOCAL_URL = "http://127.0.0.1:8660/";

test.each<[listen: string, link: string | undefined, pages: string[]]>([
  ["127.0.0.1:8660", undefined, [LOCAL_URL]],
  ["[::1]:8660", undefined, [LOCAL_URL]],
  ["0.0.0.0:8660", undefined, [LOCAL_URL]],
  ["10.1.2.3:8660", undefined, [LOCAL_URL]],
  // Browsers on other machines would send the session in plaintext.
  ["10.1.2.3:8660", "http://monitor.example.org", [LOCAL_URL]],
  ["10.1.2.3:8660", "https://monitor.example.org", ["https://monitor.example.org/", LOCAL_URL]],
  ["127.0.0.1:8660", "https://example.org/grate/", ["https://example.org/grate/", LOCAL_URL]],
  ["127.0.0.1:8660", "http://127.0.0.1:8660", [LOCAL_URL]],
  ["127.0.0.1:8660", "http://localhost:9000", ["http://localhost:9000/", LOCAL_URL]],
])("lists the sign-in URLs when listening on %s with the link set to %s", (listen, link, pages) => {
  const address = parseAddress(listen);
  if (address === undefined) throw new Error(`BUG: ${listen}`);
  expect(listSignInUrls(address, { notifications: { timezone: "UTC", link }, links: {} })).toEqual(pages);
});
