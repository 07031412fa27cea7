/** The page's half of a session; viewer/http/session.ts explains why the cookie is not enough. */
import { SESSION_KEY_HEADER } from "../../api/responses.js";
import { BASE } from "../frame/address.js";

/** A proxy may serve several viewers under different paths of one origin. */
const STORAGE_KEY = `grate-key ${BASE}`;

/** The key in a browser that forbids local storage. It lasts until the page is closed. */
let unstoredKey = "";

/** Like `fetch`, but as the signed-in user. Every request for data must use it. */
export async function fetchWithSession(url: RequestInfo, options: RequestInit = {}): Promise<Response> {
  const headers = new Headers(options.headers);
  const key = readKey();
  if (key) headers.set(SESSION_KEY_HEADER, key);
  // This mode keeps the key from following a redirect to another origin.
  const response = await fetch(url, { ...options, headers, mode: "same-origin" });
  const newKey = response.headers.get(SESSION_KEY_HEADER);
  if (newKey !== null) writeKey(newKey);
  return response;
}

/** The key is read for each request, because another tab may have signed in or out. */
function readKey(): string {
  try {
    return unstoredKey || (localStorage.getItem(STORAGE_KEY) ?? "");
  } catch {
    return "";
  }
}

function writeKey(key: string): void {
  try {
    localStorage.setItem(STORAGE_KEY, key);
    unstoredKey = "";
  } catch {
    unstoredKey = key;
  }
}
