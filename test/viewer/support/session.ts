import { SESSION_KEY_HEADER } from "../../../viewer/api/responses.js";
import { createSessionHeaders } from "../../../viewer/http/session.js";

/**
 * Returns the headers that a page sends for a session.
 * @param port the viewer's port; 0 for injected requests
 */
export function createSessionRequestHeaders(session: string, port = 0) {
  const { "set-cookie": setCookie, [SESSION_KEY_HEADER]: key } = createSessionHeaders(session, port);
  return { cookie: setCookie.replace(/;.*/, ""), [SESSION_KEY_HEADER]: key };
}
