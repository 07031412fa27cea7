/** Assembles the HTTP server: routes, security, limits and error answers. */

import { fastifySSE } from "@fastify/sse";
import Fastify, { type FastifyInstance } from "fastify";
import { messageOf } from "../../core/base/errors.js";
import { rateLimited } from "../../core/base/log.js";
import { limitHttpClients } from "../../core/net/client-limit.js";
import { TIME_HEADER } from "../api/responses.js";
import { CollectorUnreachable } from "../client/client.js";
import type { ControlPort } from "../client/control-client.js";
import type { RouteContext } from "./context.js";
import { pictureRoutes } from "./images/routes.js";
import { HttpProblem, problemOf, sendProblem } from "./problem.js";
import { prometheusRoutes } from "./prometheus/routes.js";
import { serverRoutes } from "./prometheus/server-routes.js";
import { Asker } from "./request-limiter.js";
import { alertRoutes } from "./routes/alerts.js";
import { chartRoutes } from "./routes/charts.js";
import { currentStateRoutes, placeRoutes } from "./routes/current-state.js";
import { differenceRoutes } from "./routes/difference.js";
import { eventRoutes } from "./routes/events.js";
import { historyRoutes } from "./routes/history.js";
import { disagreementRoutes, jobRoutes } from "./routes/jobs.js";
import { pageRoutes } from "./routes/pages.js";
import { peopleRoutes } from "./routes/people.js";
import { timelineRoutes } from "./routes/timeline.js";
import { secure } from "./security.js";
import { limitUnread } from "./unread.js";
import { type PeopleSettings, Visitors } from "./visitors.js";

export const API_PREFIX = "/api/v1";
/** To clients, this path is the address of a Prometheus server; its API is below. */
const PROMETHEUS_PREFIX = "/prometheus";

/** Headers and body of a request must arrive within this time; answers may take longer. */
export const REQUEST_LIMIT_MS = 15_000;
/** Each page has up to six connections, one of them its event stream. */
export const CONNECTIONS_MAX = 2_048;
/** Routes that expect a body have limits of their own. */
export const BODY_BYTES_MAX = 1_024;
/** A name of 512 UTF-16 units, up to three bytes each, percent-encoded to three characters per byte. */
const PARAM_LENGTH_MAX = 512 * 9;

export interface AppParts {
  readonly context: Omit<RouteContext, "asker" | "alertAsker" | "visitors">;
  readonly control: ControlPort;
  readonly people?: PeopleSettings | undefined;
  readonly publicDir: string;
  /** Names under which the viewer may be reached, lower case. */
  readonly names: ReadonlySet<string>;
}

export async function buildApp(parts: AppParts): Promise<FastifyInstance> {
  const { context: given, control, people, publicDir, names } = parts;
  const visitors = new Visitors({ control, clock: given.clock, people });
  const context: RouteContext = { ...given, asker: new Asker(given), alertAsker: new Asker(given), visitors };
  const app = Fastify({
    logger: false,
    bodyLimit: BODY_BYTES_MAX,
    requestTimeout: REQUEST_LIMIT_MS,
    forceCloseConnections: true,
    // Limits apply to each client's address, which a proxy on this machine passes on.
    trustProxy: "loopback",
    routerOptions: { maxParamLength: PARAM_LENGTH_MAX },
  });
  limitHttpClients(app.server, CONNECTIONS_MAX);
  const log = rateLimited(context.logger, context.clock);

  app.setErrorHandler((error, request, reply) => {
    const problem = problemOf(error);
    if (problem === undefined) {
      log.warn(
        `${request.routeOptions.url}`,
        { url: request.url.slice(0, 200), error: messageOf(error) },
        "BUG: a request failed",
      );
    }
    return sendProblem(reply, problem ?? new HttpProblem(500, "the viewer failed; its log shows why"));
  });

  limitUnread(app, (reply) => context.asker.hasPlace(reply));
  await secure(app, names, PROMETHEUS_PREFIX);
  await app.register(fastifySSE, { heartbeatInterval: 0 });
  const sendPage = await pageRoutes(app, publicDir);
  // People get the page, which explains the error; programs get JSON.
  app.setNotFoundHandler((request, reply) => {
    const isPage = request.headers.accept?.includes("text/html") === true && !request.url.startsWith("/api/");
    if (isPage) return sendPage(request, reply.code(404));
    return sendProblem(reply, new HttpProblem(404, "not found"));
  });
  await app.register(async (api) => peopleRoutes(api, context), { prefix: API_PREFIX });
  await app.register(async (data) => dataRoutes(data, context));
  return app;
}

/** Routes with data of the clusters, only for people who may read. */
async function dataRoutes(app: FastifyInstance, context: RouteContext): Promise<void> {
  const { current, visitors } = context;
  app.addHook("onRequest", async (request) => {
    try {
      await visitors.checkReader(request);
    } catch (error) {
      // Before the collector's first answer there is nothing to protect, and pages show what they are waiting for.
      if (!(error instanceof CollectorUnreachable) || current.store.since !== undefined) throw error;
    }
  });
  await app.register(
    async (api) => {
      api.addHook("onRequest", async (_request, reply) => {
        reply.header(TIME_HEADER, Math.round(context.current.nowMs()));
      });
      currentStateRoutes(api, context);
      historyRoutes(api, context);
      differenceRoutes(api, context);
      chartRoutes(api, context);
      placeRoutes(api, context);
      alertRoutes(api, context);
      timelineRoutes(api, context);
      jobRoutes(api, context);
      disagreementRoutes(api, context);
      eventRoutes(api, context);
    },
    { prefix: API_PREFIX },
  );
  await app.register(async (pictures) => pictureRoutes(pictures, context, API_PREFIX));
  await app.register(async (server) => serverRoutes(server, context), { prefix: PROMETHEUS_PREFIX });
  await app.register(async (api) => prometheusRoutes(api, context), { prefix: `${PROMETHEUS_PREFIX}${API_PREFIX}` });
}
