/** Routes for the current state: overview, hosts and their racks, triggers, and status. */

import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { NAME_LENGTH_MAX, quoteName } from "../../../core/model/hosts/names.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import type { HostLocationsResponse, TriggersResponse } from "../../api/responses.js";
import { buildSelector } from "../../chart/strip-query.js";
import { getCellNumber, type StoredCluster } from "../../client/stored-cluster.js";
import { TIMEOUT_MS } from "../charts/results.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { readPrivateStatus, withPrivateDetails } from "../private-details.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { parseRange, rangeFields } from "../time-range.js";
import { buildFormerHostResponse, buildHostResponse } from "../views/host.js";
import { buildOverview, listHostRows } from "../views/overview.js";
import { buildStatusResponse } from "../views/status.js";

export const nameField = z.string().min(1).max(NAME_LENGTH_MAX);

const overviewQuery = z.strictObject({ metric: nameField.optional() });
const hostParams = z.strictObject({ cluster: nameField, host: nameField });
const hostQuery = z.strictObject(rangeFields);
const noQuery = z.strictObject({});

/** Registers the routes for the overview, a single host, the triggers and the status. */
export function registerCurrentStateRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, client, limiter, alertLimiter } = context;

  app.get("/overview", async (request, reply) => {
    const { metric } = parseQuery(overviewQuery, request.query);
    return sendJson(request, reply, { ...buildOverview(current, metric), links: context.links, infra: context.infra });
  });

  app.get("/hosts/:cluster/:host", async (request, reply) => {
    const range = parseQuery(hostQuery, request.query);
    const { cluster, host } = parseQuery(hostParams, request.params);
    const response = buildHostResponse(current, cluster, host);
    if (response !== undefined) return sendJson(request, reply, response);
    const { fromMs, toMs } = parseRange(range, current.nowMs());
    // One value per metric is enough to show which metrics the host had.
    const historyQuery = { cluster, host, fromMs, toMs, stepMs: Math.ceil(toMs - fromMs) };
    const series = await limiter.run(reply, (signal) => client.history(historyQuery, signal), TIMEOUT_MS);
    const metrics = series.flatMap(({ metric, data }) =>
      metric !== undefined && data.kind === "buckets" && data.avg.some(Number.isFinite) ? [metric] : [],
    );
    if (metrics.length === 0) {
      throw new HttpProblem(
        404,
        `there is no host ${quoteName(host)} in cluster ${quoteName(cluster)}, and no history of it in the requested time range`,
      );
    }
    return sendJson(request, reply, buildFormerHostResponse(current, cluster, host, metrics));
  });

  // Fetch the triggers on every request, because their distance from their thresholds changes with every frame.
  app.get("/triggers", async (request, reply) => {
    parseQuery(noQuery, request.query);
    const { triggers, receivers } = await alertLimiter.run(reply, (signal) => client.triggers(true, signal));
    return sendJson(request, reply, { triggers, receivers } satisfies TriggersResponse);
  });

  app.get("/status", async (request, reply) => {
    parseQuery(noQuery, request.query);
    const { hub, clock, startedAtMs, version = "" } = context;
    const uptimeMs = Math.round(clock.monotonicMs() - startedAtMs);
    const failures = current.alerts.events.filter(({ kind }) => kind === "notification-failed");
    const [status, { events }] = await Promise.all([
      readPrivateStatus(context, request),
      failures.length === 0 ? current.alerts : withPrivateDetails(context, request, current.alerts, failures),
    ]);
    const viewer = { version, uptimeMs, listeners: hub.size };
    return sendJson(request, reply, buildStatusResponse(current, viewer, status, events));
  });
}

const clusterParams = z.strictObject({ cluster: nameField });

/** Registers the route for the racks and cores of a cluster's hosts, which rarely change. */
export function registerHostLocationRoutes(app: FastifyInstance, { current, client, limiter }: RouteContext): void {
  app.get("/clusters/:cluster/places", async (request, reply) => {
    const { cluster: name } = parseQuery(clusterParams, request.params);
    const cluster = current.store.clusters.get(name);
    if (cluster === undefined) throw new HttpProblem(404, `there is no cluster ${quoteName(name)}`);
    const rows = listHostRows(cluster);
    const hosts = rows.map((row) => cluster.hosts[row]?.facts.name ?? "");
    // Only the collector knows the configured host labels. Look them up through a metric that every host reports.
    const match = buildSelector({ [METRIC_NAME]: findCommonMetric(cluster), cluster: name });
    const series = await limiter.run(reply, (signal) => client.series({ match, from: { atMs: 0 }, to: NOW }, signal));
    const racks = new Map(series.map(({ labels }) => [labels.get("host"), labels.get("rack")]));
    const cores = cluster.findColumn("cpu_num", "number");
    return sendJson(request, reply, {
      hosts,
      racks: hosts.map((host) => racks.get(host) ?? ""),
      cores: rows.map((row) => getCellNumber(cores, row)),
    } satisfies HostLocationsResponse);
  });
}

function findCommonMetric({ columns }: StoredCluster): string {
  const counts = columns.map((column) => column?.timesMs.size ?? 0);
  return columns[counts.indexOf(Math.max(...counts))]?.name ?? "";
}
