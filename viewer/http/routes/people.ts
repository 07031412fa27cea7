import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { getOrInsert } from "../../../core/base/maps.js";
import { linkSchema, signedInSchema } from "../../../core/control-port/people-response.js";
import { CollectorNotConnected, CollectorUnreachable } from "../../client/client.js";
import type { ControlResponse, ForwardedRequest } from "../../client/control-client.js";
import type { RouteContext } from "../context.js";
import { sendJson, sendText } from "../json.js";
import { HttpProblem } from "../problem.js";
import { RequestLimiter } from "../request-limiter.js";
import { getSender } from "../senders.js";
import { createSessionHeaders, createSignOutHeaders } from "../session.js";

export const CONCURRENT_CHANGES_MAX = 16;
/** Maximum body size of a change request. It matches the collector's limit and allows several thousand host names. */
export const CHANGE_BYTES_MAX = 256 * 1_024;
/** Maximum body size of a sign-in, and of a change by anyone but an operator. */
export const SIGN_IN_BYTES_MAX = 4 * 1_024;
/**
 * Maximum number of queued sign-ins per address. It exceeds what all connections can hold, because an attacker can claim
 * an operator's address.
 */
export const SIGN_INS_WAITING_MAX = 16_384;

/** Read-only paths under /api/v1 that are forwarded unchanged to the control port. */
const READ_PATHS = ["/people/sessions", "/people/tokens", "/people/audit", "/runs", "/commands", "/notes"];
const REVOKING_PATHS = ["/session/end", "/token/end", "/people/revoke"];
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
  /**
   * Anyone can attempt to sign in, so each method has its own limiter, and slow password checks delay neither links nor
   * changes.
   */
  const signInLimiters = new Map<string, RequestLimiter>();
  const createSignInLimiter = () => new RequestLimiter(context, CONCURRENT_CHANGES_MAX, SIGN_INS_WAITING_MAX);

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
    (isSignIn(path) ? getOrInsert(signInLimiters, path, createSignInLimiter) : limiter).run(reply, async () => {
      try {
        return await forward(request, { path, body });
      } catch (error) {
        throw error instanceof CollectorUnreachable ? toChangeProblem(error) : error;
      }
    });

  /** Determines the sender's role. If the collector does not respond, the request itself will report the reason. */
  const identify = (request: FastifyRequest) => visitors.me(request).catch(() => undefined);

  const parser = { parseAs: "string" } as const;
  const types = ["application/json", "application/x-www-form-urlencoded"];
  app.addContentTypeParser(types, parser, (_request, body, done) => done(null, body));

  app.get("/me", async (request, reply) => sendJson(request, reply, await visitors.me(request)));

  for (const path of hidesProcesses ? READ_PATHS : [...READ_PATHS, PROCESSES_PATH]) {
    app.get(path, async (request, reply) => {
      const [, query] = request.url.split("?", 2);
      const forwarded = { path: query === undefined ? path : `${path}?${query}` };
      await identify(request);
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
    const { text } = await forwardChange(request, reply, "/sign-out");
    visitors.forgetSender(request);
    return sendText(request, reply, "application/json", text);
  });

  /**
   * Acquires a slot before an operator's body is read, because it may be large. Everyone else gets a slot only once
   * their small body has arrived, so their slow uploads hold none.
   */
  const acquireSlot = async (request: FastifyRequest, reply: FastifyReply) => {
    await identify(request);
    if (getSender(request).role === "operator") return limiter.run(reply, async () => {});
    const { "content-length": length = 0, "transfer-encoding": encoding } = request.headers;
    if (encoding === undefined && Number(length) <= SIGN_IN_BYTES_MAX) return;
    // The collector checks the permission before the body, so it can refuse and record the request without one.
    await forwardChange(request, reply, getActionPath(request), "").catch((error: unknown) => {
      if (!(error instanceof HttpProblem && error.status === 400)) throw error;
    });
    throw new HttpProblem(413, `expected a content-length of at most ${SIGN_IN_BYTES_MAX} bytes`);
  };
  const changeOptions = { config, bodyLimit: CHANGE_BYTES_MAX, preParsing: acquireSlot };
  app.post("/do/*", changeOptions, async (request, reply) => {
    const path = getActionPath(request);
    const { text } = await forwardChange(request, reply, path);
    if (REVOKING_PATHS.includes(path)) visitors.forgetIdentities(getSender(request).role === "operator");
    if (!path.endsWith("/preview")) onChange?.();
    return sendText(request, reply, "application/json", text);
  });
}

/**
 * Returns the control port's path for the requested action.
 * @throws HttpProblem if the name is invalid
 */
function getActionPath({ params }: FastifyRequest): string {
  const { "*": action } = params as { readonly "*": string };
  if (!ACTION_PATTERN.test(action)) throw new HttpProblem(404, "there is no such action");
  return `/${action}`;
}

const isSignIn = (path: string) => path.startsWith("/sign-");

function toChangeProblem(error: CollectorUnreachable): HttpProblem {
  if (error instanceof CollectorNotConnected) return new HttpProblem(503, `nothing was changed: ${error.message}`);
  return new HttpProblem(504, "the collector has not responded yet; you can safely try again");
}
