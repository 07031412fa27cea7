/** Assembles the HTTP server: routes, security, limits and error responses. */

import { fastifySSE } from "@fastify/sse";
import Fastify, { type FastifyInstance } from "fastify";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog } from "../../core/base/log.js";
import { limitHttpClients } from "../../core/net/client-limit.js";
import { TIME_HEADER } from "../api/responses.js";
import { CollectorUnreachable } from "../client/client.js";
import type { ControlPort } from "../client/control-client.js";
import type { RouteContext } from "./context.js";
import { registerImageRoutes } from "./images/routes.js";
import { HttpProblem, sendProblem, toProblem } from "./problem.js";
import { registerPrometheusRoutes } from "./prometheus/routes.js";
import { registerServerRoutes } from "./prometheus/server-routes.js";
import { RequestLimiter } from "./request-limiter.js";
import { registerAlertRoutes } from "./routes/alerts.js";
import { registerChartRoutes } from "./routes/charts.js";
import { registerCurrentStateRoutes, registerHostLocationRoutes } from "./routes/current-state.js";
import { registerDifferenceRoutes } from "./routes/difference.js";
import { registerEventRoutes } from "./routes/events.js";
import { registerHistoryRoutes } from "./routes/history.js";
import { registerDisagreementRoutes, registerJobRoutes } from "./routes/jobs.js";
import { registerPageRoutes } from "./routes/pages.js";
import { registerPeopleRoutes } from "./routes/people.js";
import { registerTimelineRoutes } from "./routes/timeline.js";
import { installSecurity } from "./security.js";
import { limitUnreadResponses } from "./unread.js";
import { type AuthSettings, Visitors } from "./visitors.js";

export const API_PREFIX = "/api/v1";
/** Base path of the Prometheus-compatible API. Clients use it as the URL of a Prometheus server. */
const PROMETHEUS_PREFIX = "/prometheus";

/** The headers and body of a request must arrive within this time; responses may take longer. */
export const REQUEST_TIMEOUT_MS = 15_000;
/** Maximum number of connections. Each page opens up to six, including its event stream. */
export const CONNECTIONS_MAX = 2_048;
/** Default body size limit. Routes that expect a body set their own limits. */
export const BODY_BYTES_MAX = 1_024;
/**
 * Maximum length of a path parameter. It allows a name of 512 UTF-16 code units, each taking up to three bytes, with
 * each byte percent-encoded as three characters.
 */
const PARAM_LENGTH_MAX = 512 * 9;

export interface AppParts {
  readonly context: Omit<RouteContext, "limiter" | "alertLimiter" | "visitors">;
  readonly control: ControlPort;
  readonly people?: AuthSettings | undefined;
  readonly publicDir: string;
  /** The lowercase host names by which the viewer may be reached. */
  readonly names: ReadonlySet<string>;
}

/** Builds the Fastify app with all routes, hooks and error handlers, ready to listen. */
export async function buildApp(parts: AppParts): Promise<FastifyInstance> {
  const { context: baseContext, control, people, publicDir, names } = parts;
  const visitors = new Visitors({ control, clock: baseContext.clock, people });
  const context: RouteContext = {
    ...baseContext,
    limiter: new RequestLimiter(baseContext),
    alertLimiter: new RequestLimiter(baseContext),
    visitors,
  };
  const app = Fastify({
    logger: false,
    bodyLimit: BODY_BYTES_MAX,
    requestTimeout: REQUEST_TIMEOUT_MS,
    forceCloseConnections: true,
    // Limits apply per client address, so trust the address forwarded by a local proxy.
    trustProxy: "loopback",
    routerOptions: { maxParamLength: PARAM_LENGTH_MAX },
  });
  limitHttpClients(app.server, CONNECTIONS_MAX);
  const log = createRateLimitedLog(context.logger, context.clock);

  app.setErrorHandler((error, request, reply) => {
    const problem = toProblem(error);
    if (problem === undefined) {
      log.warn(
        `${request.routeOptions.url}`,
        { url: request.url.slice(0, 200), error: getErrorMessage(error) },
        "BUG: a request failed",
      );
    }
    return sendProblem(reply, problem ?? new HttpProblem(500, "internal error; see the viewer's log"));
  });

  limitUnreadResponses(app, (reply) => context.limiter.hasSlot(reply));
  await installSecurity(app, names, PROMETHEUS_PREFIX);
  await app.register(fastifySSE, { heartbeatInterval: 0 });
  const sendPage = await registerPageRoutes(app, publicDir);
  // Browsers get an HTML page that explains the error; other clients get JSON.
  app.setNotFoundHandler((request, reply) => {
    const isPage = request.headers.accept?.includes("text/html") === true && !request.url.startsWith("/api/");
    if (isPage) return sendPage(request, reply.code(404));
    return sendProblem(reply, new HttpProblem(404, "not found"));
  });
  await app.register(async (api) => registerPeopleRoutes(api, context), { prefix: API_PREFIX });
  await app.register(async (data) => registerDataRoutes(data, context));
  return app;
}

/** Registers the routes that serve cluster data, which require read permission. */
async function registerDataRoutes(app: FastifyInstance, context: RouteContext): Promise<void> {
  const { current, visitors } = context;
  app.addHook("onRequest", async (request) => {
    try {
      await visitors.requireReadAccess(request);
    } catch (error) {
      // Until the collector first responds, there is no data to protect. Allow access so that pages can show that they
      // are waiting for the collector.
      if (!(error instanceof CollectorUnreachable) || current.store.since !== undefined) throw error;
    }
  });
  await app.register(
    async (api) => {
      api.addHook("onRequest", async (_request, reply) => {
        reply.header(TIME_HEADER, Math.round(context.current.nowMs()));
      });
      registerCurrentStateRoutes(api, context);
      registerHistoryRoutes(api, context);
      registerDifferenceRoutes(api, context);
      registerChartRoutes(api, context);
      registerHostLocationRoutes(api, context);
      registerAlertRoutes(api, context);
      registerTimelineRoutes(api, context);
      registerJobRoutes(api, context);
      registerDisagreementRoutes(api, context);
      registerEventRoutes(api, context);
    },
    { prefix: API_PREFIX },
  );
  await app.register(async (images) => registerImageRoutes(images, context, API_PREFIX));
  await app.register(async (server) => registerServerRoutes(server, context), { prefix: PROMETHEUS_PREFIX });
  await app.register(async (api) => registerPrometheusRoutes(api, context), {
    prefix: `${PROMETHEUS_PREFIX}${API_PREFIX}`,
  });
}
