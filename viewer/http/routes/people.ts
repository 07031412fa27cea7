/** Signing in and out, and all changes by people. The viewer only forwards each request; the collector authorises it. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { linkSchema, signedInSchema } from "../../../core/control-port/people-response.js";
import { CollectorUnconnected, CollectorUnreachable } from "../../client/client.js";
import type { ControlAnswer, PassedRequest } from "../../client/control-client.js";
import type { RouteContext } from "../context.js";
import { sendJson, sendText } from "../json.js";
import { HttpProblem } from "../problem.js";
import { Asker } from "../request-limiter.js";
import { cookieName } from "../visitors.js";

export const CHANGES_AT_ONCE = 16;
/** A list of several thousand host names; the collector accepts no more either. */
export const CHANGE_BYTES_MAX = 256 * 1_024;
export const SIGN_IN_BYTES_MAX = 4 * 1_024;
/** The collector ends sessions sooner. */
const COOKIE_S = 30 * 86_400;

/** Paths below /api/v1 that are forwarded unchanged to the control port. */
const READS = ["/people/sessions", "/people/tokens", "/people/audit", "/runs", "/commands", "/notes"];
const PROCESSES = "/processes";
/** Signing in has its own routes, which hide the session from the page's scripts. */
const ACTION = /^(?!sign-)[a-z-]{1,40}(?:\/[a-z-]{1,40})?$/;

export function peopleRoutes(app: FastifyInstance, context: RouteContext): void {
  const { visitors, hidesProcesses = false, onChange } = context;
  const asker = new Asker(context, CHANGES_AT_ONCE);
  /** Anybody can try, which must not hold up changes. */
  const signIns = new Asker(context, CHANGES_AT_ONCE);

  /** @returns an answer with status 200 @throws HttpProblem with the collector's status and text */
  async function pass(request: FastifyRequest, passed: PassedRequest, signal?: AbortSignal): Promise<ControlAnswer> {
    const id = request.headers["x-grate-request"];
    const port = visitors.control(request).as(id === undefined ? {} : { "x-grate-request": String(id) });
    const answer = await port.pass(passed, signal);
    if (answer === undefined) {
      throw new HttpProblem(503, "the viewer cannot read the collector's viewer.token, so nobody can sign in here");
    }
    if (answer.status === 200) return answer;
    const retry = answer.retryAfter === "" ? {} : { "retry-after": answer.retryAfter };
    // After a failure of the collector it is unknown whether the change was made.
    const status = answer.status === 500 ? 502 : answer.status;
    throw new HttpProblem(status, answer.text.trim() || `the collector answered ${answer.status}`, retry);
  }

  /** Continues if the browser disconnects. */
  const change = (request: FastifyRequest, reply: FastifyReply, path: string, body = String(request.body || "{}")) =>
    (isSignIn(path) ? signIns : asker).ask(reply, async () => {
      try {
        return await pass(request, { path, body });
      } catch (error) {
        throw error instanceof CollectorUnreachable ? notChanged(error) : error;
      }
    });

  const parser = { parseAs: "string" } as const;
  const types = ["application/json", "application/x-www-form-urlencoded"];
  app.addContentTypeParser(types, parser, (_request, body, done) => done(null, body));

  app.get("/me", async (request, reply) => sendJson(request, reply, await visitors.me(request)));

  for (const path of hidesProcesses ? READS : [...READS, PROCESSES]) {
    app.get(path, async (request, reply) => {
      const [, query] = request.url.split("?", 2);
      const asked = { path: query === undefined ? path : `${path}?${query}` };
      const { text } = await asker.ask(reply, (signal) => pass(request, asked, signal));
      return sendText(request, reply, "application/json", text);
    });
  }

  const config = { isChange: true };
  const small = { config, bodyLimit: SIGN_IN_BYTES_MAX };
  for (const path of ["/sign-in/link", "/sign-in/password"]) {
    app.post(path, small, async (request, reply) => {
      const { session, me } = signedInSchema.parse(JSON.parse((await change(request, reply, path)).text));
      return sendJson(request, reply.header("set-cookie", cookie(request, session, COOKIE_S)), me);
    });
  }
  // For `munge | curl` in a terminal, which could not use a session. A link signs in only people who open it.
  const terminal = { config: { isForTerminals: true }, bodyLimit: SIGN_IN_BYTES_MAX };
  app.post("/sign-in/munge", terminal, async (request, reply) => {
    const body = JSON.stringify({ credential: String(request.body).trim() });
    const { text } = await change(request, reply, "/sign-in/munge", body);
    const { secret, name, pages } = linkSchema.parse(JSON.parse(text));
    const answer = `Open this link within 5 minutes to sign in as ${name}:\n${pages[0]}sign-in#${secret}\n`;
    return sendText(request, reply, "text/plain", answer);
  });
  app.post("/sign-out", small, async (request, reply) => {
    // This browser is signed out even if the collector does not answer.
    reply.header("set-cookie", cookie(request, "", 0));
    return sendText(request, reply, "application/json", (await change(request, reply, "/sign-out")).text);
  });

  /** A large body is read once there is a place for it, and slow ones of strangers would take all places. */
  const takePlace = async (request: FastifyRequest, reply: FastifyReply) => {
    // If the collector does not say, the change itself will fail, with the reason.
    const { name, signInMethods } = await visitors.me(request).catch(() => UNKNOWN_VISITOR);
    if (name === "" && signInMethods.length > 0) throw new HttpProblem(401, "sign in to do this");
    await asker.ask(reply, async () => {});
  };
  const large = { config, bodyLimit: CHANGE_BYTES_MAX, preParsing: takePlace };
  app.post<{ Params: { "*": string } }>("/do/*", large, async (request, reply) => {
    const action = request.params["*"];
    if (!ACTION.test(action)) throw new HttpProblem(404, "there is no such action");
    const { text } = await change(request, reply, `/${action}`);
    if (!action.endsWith("/preview")) onChange?.();
    return sendText(request, reply, "application/json", text);
  });
}

const UNKNOWN_VISITOR = { name: "", signInMethods: [] };

const isSignIn = (path: string) => path.startsWith("/sign-");

function cookie({ socket }: FastifyRequest, value: string, maxAgeS: number): string {
  return `${cookieName(socket.localPort)}=${value}; Path=/; Max-Age=${maxAgeS}; Secure; HttpOnly; SameSite=Strict`;
}

function notChanged(error: CollectorUnreachable): HttpProblem {
  if (error instanceof CollectorUnconnected) return new HttpProblem(503, `nothing was changed: ${error.message}`);
  return new HttpProblem(504, "the collector has not answered yet; you can safely try again");
}
