import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { linkSchema, signedInSchema } from "../../../core/control-port/people-response.js";
import { CollectorNotConnected, CollectorUnreachable } from "../../client/client.js";
import type { ControlResponse, ForwardedRequest } from "../../client/control-client.js";
import type { RouteContext } from "../context.js";
import { sendJson, sendText } from "../json.js";
import { HttpProblem } from "../problem.js";
import { RequestLimiter } from "../request-limiter.js";
import { createSessionHeaders, createSignOutHeaders } from "../session.js";

export const CONCURRENT_CHANGES_MAX = 16;
/** Maximum body size of a change request. It matches the collector's limit and allows several thousand host names. */
export const CHANGE_BYTES_MAX = 256 * 1_024;
export const SIGN_IN_BYTES_MAX = 4 * 1_024;

/** Read-only paths under /api/v1 that are forwarded unchanged to the control port. */
const READ_PATHS = ["/people/sessions", "/people/tokens", "/people/audit", "/runs", "/commands", "/notes"];
const PROCESSES_PATH = "/processes";
/**
 * Matches action paths. Sign-in and sign-out are excluded because they have their own routes, which hide the session
 * from page scripts.
 */
const ACTION_PATTERN = /^(?!sign-)[a-z-]{1,40}(?:\/[a-z-]{1,40})?$/;

/**
 * Registers the routes for signing in and out, and for all user-initiated changes. The viewer only forwards each
 * request; the collector authorises it.
 */
export function registerPeopleRoutes(app: FastifyInstance, context: RouteContext): void {
  const { visitors, hidesProcesses = false, onChange } = context;
  const limiter = new RequestLimiter(context, CONCURRENT_CHANGES_MAX);
  /** Anyone can attempt to sign in, so those attempts get a separate limiter and cannot block changes. */
  const signInLimiter = new RequestLimiter(context, CONCURRENT_CHANGES_MAX);

  /**
   * Forwards a request to the collector, and returns the response if its status is 200.
   * @throws HttpProblem with the collector's status and text
   */
  async function forward(
    request: FastifyRequest,
    forwarded: ForwardedRequest,
    signal?: AbortSignal,
  ): Promise<ControlResponse> {
    const id = request.headers["x-grate-request"];
    const port = visitors.control(request).withHeaders(id === undefined ? {} : { "x-grate-request": String(id) });
    const response = await port.forward(forwarded, signal);
    if (response === undefined) {
      throw new HttpProblem(503, "the viewer cannot read the collector's viewer.token, so nobody can sign in here");
    }
    if (response.status === 200) return response;
    const retry = response.retryAfter === "" ? {} : { "retry-after": response.retryAfter };
    // After an internal error in the collector, it is unknown whether the change was made.
    const status = response.status === 500 ? 502 : response.status;
    throw new HttpProblem(
      status,
      response.text.trim() || `the collector responded with status ${response.status}`,
      retry,
    );
  }

  /** Forwards a change request. It runs to completion even if the browser disconnects. */
  const forwardChange = (
    request: FastifyRequest,
    reply: FastifyReply,
    path: string,
    body = String(request.body || "{}"),
  ) =>
    (isSignIn(path) ? signInLimiter : limiter).run(reply, async () => {
      try {
        return await forward(request, { path, body });
      } catch (error) {
        throw error instanceof CollectorUnreachable ? toChangeProblem(error) : error;
      }
    });

  const parser = { parseAs: "string" } as const;
  const types = ["application/json", "application/x-www-form-urlencoded"];
  app.addContentTypeParser(types, parser, (_request, body, done) => done(null, body));

  app.get("/me", async (request, reply) => sendJson(request, reply, await visitors.me(request)));

  for (const path of hidesProcesses ? READ_PATHS : [...READ_PATHS, PROCESSES_PATH]) {
    app.get(path, async (request, reply) => {
      const [, query] = request.url.split("?", 2);
      const forwarded = { path: query === undefined ? path : `${path}?${query}` };
      const { text } = await limiter.run(reply, (signal) => forward(request, forwarded, signal));
      return sendText(request, reply, "application/json", text);
    });
  }

  const config = { isChange: true };
  const signInOptions = { config, bodyLimit: SIGN_IN_BYTES_MAX };
  for (const path of ["/sign-in/link", "/sign-in/password"]) {
    app.post(path, signInOptions, async (request, reply) => {
      const { session, me } = signedInSchema.parse(JSON.parse((await forwardChange(request, reply, path)).text));
      return sendJson(request, reply.headers(createSessionHeaders(session, request.socket.localPort)), me);
    });
  }
  // This route is called from a terminal (`munge | curl`), where a session cookie would be useless. It returns a
  // sign-in link instead, which signs in only the user who opens it.
  const terminalOptions = { config: { isForTerminals: true }, bodyLimit: SIGN_IN_BYTES_MAX };
  app.post("/sign-in/munge", terminalOptions, async (request, reply) => {
    const body = JSON.stringify({ credential: String(request.body).trim() });
    const { text } = await forwardChange(request, reply, "/sign-in/munge", body);
    const { secret, name, pages } = linkSchema.parse(JSON.parse(text));
    const response = `Open this link within 5 minutes to sign in as ${name}:\n${pages[0]}sign-in#${secret}\n`;
    return sendText(request, reply, "text/plain", response);
  });
  app.post("/sign-out", signInOptions, async (request, reply) => {
    // Sign the browser out even if the collector does not respond.
    reply.headers(createSignOutHeaders(request.socket.localPort));
    return sendText(request, reply, "application/json", (await forwardChange(request, reply, "/sign-out")).text);
  });

  /**
   * Acquires a slot before a large body is read. Anonymous clients are rejected first, because their slow uploads could
   * take all slots.
   */
  const acquireSlot = async (request: FastifyRequest, reply: FastifyReply) => {
    // If the collector does not respond, the change itself will fail and report the reason.
    const { name, signInMethods } = await visitors.me(request).catch(() => UNKNOWN_VISITOR);
    if (name === "" && signInMethods.length > 0) throw new HttpProblem(401, "sign in to do this");
    await limiter.run(reply, async () => {});
  };
  const changeOptions = { config, bodyLimit: CHANGE_BYTES_MAX, preParsing: acquireSlot };
  app.post<{ Params: { "*": string } }>("/do/*", changeOptions, async (request, reply) => {
    const action = request.params["*"];
    if (!ACTION_PATTERN.test(action)) throw new HttpProblem(404, "there is no such action");
    const { text } = await forwardChange(request, reply, `/${action}`);
    if (!action.endsWith("/preview")) onChange?.();
    return sendText(request, reply, "application/json", text);
  });
}

const UNKNOWN_VISITOR = { name: "", signInMethods: [] };

const isSignIn = (path: string) => path.startsWith("/sign-");

function toChangeProblem(error: CollectorUnreachable): HttpProblem {
  if (error instanceof CollectorNotConnected) return new HttpProblem(503, `nothing was changed: ${error.message}`);
  return new HttpProblem(504, "the collector has not responded yet; you can safely try again");
}
