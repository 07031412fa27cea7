/**
 * Implements the Prometheus HTTP API on top of the collector's data, so that it can be used with Grafana, promtool and
 * scripts. Responses and errors match those of Prometheus: https://prometheus.io/docs/prometheus/latest/querying/api/
 */
import type { FastifyInstance } from "fastify";
import { getErrorMessage } from "../../../core/base/errors.js";
import { createRateLimitedLog } from "../../../core/base/log.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { HttpProblem } from "../problem.js";
import { toPrometheusAlerts, toPrometheusRules } from "./alerts.js";
import { toApiError } from "./error.js";
import { collectMetadata } from "./metadata.js";
import { Parameters } from "./parameters.js";
import { registerQueryRoutes } from "./query-routes.js";
import { toSuccessResponse } from "./result.js";
import { registerSeriesRoutes } from "./series-routes.js";
import { toPrometheusTargets } from "./targets.js";

/** Maximum size of a form body. It exceeds the longest request line that the collector accepts. */
export const FORM_BYTES_MAX = 256 * 1_024;

/** Build information reported to clients, which infer the server's features from its version. */
const BUILD_INFO = { version: "3.0.0", revision: "", branch: "", buildUser: "", buildDate: "", goVersion: "" };

/** Registers the Prometheus API routes, along with their form parser and error handler. */
export function registerPrometheusRoutes(api: FastifyInstance, context: RouteContext): void {
  const { client, current, logger, clock } = context;
  const log = createRateLimitedLog(logger, clock);

  const form = { parseAs: "string", bodyLimit: FORM_BYTES_MAX } as const;
  api.addContentTypeParser("application/x-www-form-urlencoded", form, (_request, body, done) => done(null, body));
  api.setErrorHandler((error, request, reply) => {
    const { status, ...body } = toApiError(error);
    if (status === 500)
      log.warn(`${request.routeOptions.url}`, { error: getErrorMessage(error) }, "BUG: a request failed");
    reply.code(status).header("cache-control", "no-store");
    return reply.send({ status: "error", ...body });
  });
  api.setNotFoundHandler(() => {
    throw new HttpProblem(404, "not found");
  });

  const { limiter } = context;
  registerQueryRoutes(api, client, limiter);
  registerSeriesRoutes(api, client, limiter);

  const get = (url: string, handler: (parameters: Parameters) => unknown) => {
    api.get(url, (request, reply) => sendJson(request, reply, toSuccessResponse(handler(new Parameters(request)))));
  };
  get("/metadata", (parameters) => {
    const [metric, limit] = [parameters.text("metric"), parameters.limit()];
    const limitPerMetric = parameters.limit("limit_per_metric");
    const matching = [...collectMetadata(current.store.clusters)].filter(
      ([name]) => metric === undefined || metric === name,
    );
    return Object.fromEntries(
      matching.slice(0, limit).map(([name, entries]) => [name, entries.slice(0, limitPerMetric)]),
    );
  });
  get("/alerts", () => toPrometheusAlerts(current.alerts.alerts));
  get("/rules", (parameters) => {
    return toPrometheusRules(current.triggers ?? { triggers: [] }, current.alerts.alerts, current.nowMs(), {
      type: parameters.choice("type", ["alert", "record"]),
      names: parameters.all("rule_name[]"),
      groups: parameters.all("rule_group[]"),
      files: parameters.all("file[]"),
    });
  });
  get("/targets", (parameters) => {
    const state = parameters.choice("state", ["active", "dropped", "any"]);
    return toPrometheusTargets(current.status?.sources ?? [], state, parameters.text("scrapePool"));
  });
  get("/status/buildinfo", () => ({
    ...BUILD_INFO,
    application: "grate",
    applicationVersion: current.status?.version ?? "",
  }));
}
