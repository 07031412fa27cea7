/** Current state: overview, hosts and their racks, triggers, status. */
import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { NAME_LENGTH_MAX, quoteName } from "../../../core/model/hosts/names.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import type { PlacesAnswer, TriggersAnswer } from "../../api/responses.js";
import { selector } from "../../chart/strip-query.js";
import { cellOf, type StoredCluster } from "../../client/stored-cluster.js";
import { TIMEOUT_MS } from "../charts/results.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { rangeFields, rangeOf } from "../time-range.js";
import { formerHostOf, hostOf } from "../views/host.js";
import { overviewOf, rowsOf } from "../views/overview.js";
import { statusOf } from "../views/status.js";

export const nameField = z.string().min(1).max(NAME_LENGTH_MAX);

const overviewQuery = z.strictObject({ metric: nameField.optional() });
const hostParams = z.strictObject({ cluster: nameField, host: nameField });
const hostQuery = z.strictObject(rangeFields);
const noQuery = z.strictObject({});

export function currentStateRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, client, asker, alertAsker } = context;

  app.get("/overview", async (request, reply) => {
    const { metric } = parseQuery(overviewQuery, request.query);
    return sendJson(request, reply, { ...overviewOf(current, metric), links: context.links, infra: context.infra });
  });

  app.get("/hosts/:cluster/:host", async (request, reply) => {
    const range = parseQuery(hostQuery, request.query);
    const { cluster, host } = parseQuery(hostParams, request.params);
    const answer = hostOf(current, cluster, host);
    if (answer !== undefined) return sendJson(request, reply, answer);
    const { fromMs, toMs } = rangeOf(range, current.nowMs());
    // One value per metric is enough to show which ones there were.
    const asked = { cluster, host, fromMs, toMs, stepMs: Math.ceil(toMs - fromMs) };
    const series = await asker.ask(reply, (signal) => client.history(asked, signal), TIMEOUT_MS);
    const metrics = series.flatMap(({ metric, data }) =>
      metric !== undefined && data.kind === "buckets" && data.avg.some(Number.isFinite) ? [metric] : [],
    );
    if (metrics.length === 0) {
      throw new HttpProblem(
        404,
        `there is no host ${quoteName(host)} in cluster ${quoteName(cluster)}, and no history of it in the requested time`,
      );
    }
    return sendJson(request, reply, formerHostOf(current, cluster, host, metrics));
  });

  // The distance to each limit changes with every frame, so it is requested each time.
  app.get("/triggers", async (request, reply) => {
    parseQuery(noQuery, request.query);
    const { triggers, receivers } = await alertAsker.ask(reply, (signal) => client.triggers(true, signal));
    return sendJson(request, reply, { triggers, receivers } satisfies TriggersAnswer);
  });

  app.get("/status", async (request, reply) => {
    parseQuery(noQuery, request.query);
    const { hub, clock, startedAtMs, version = "" } = context;
    const uptimeMs = Math.round(clock.monotonicMs() - startedAtMs);
    return sendJson(request, reply, statusOf(current, { version, uptimeMs, listeners: hub.size }));
  });
}

const clusterParams = z.strictObject({ cluster: nameField });

/** Racks and cores of a cluster's hosts, which rarely change. */
export function placeRoutes(app: FastifyInstance, { current, client, asker }: RouteContext): void {
  app.get("/clusters/:cluster/places", async (request, reply) => {
    const { cluster: name } = parseQuery(clusterParams, request.params);
    const cluster = current.store.clusters.get(name);
    if (cluster === undefined) throw new HttpProblem(404, `there is no cluster ${quoteName(name)}`);
    const rows = rowsOf(cluster);
    const hosts = rows.map((row) => cluster.hosts[row]?.facts.name ?? "");
    // Only the collector knows the configured labels; any metric that all hosts have will do.
    const match = selector({ [METRIC_NAME]: commonMetric(cluster), cluster: name });
    const series = await asker.ask(reply, (signal) => client.series({ match, from: { atMs: 0 }, to: NOW }, signal));
    const racks = new Map(series.map(({ labels }) => [labels.get("host"), labels.get("rack")]));
    const cores = cluster.findColumn("cpu_num", "number");
    return sendJson(request, reply, {
      hosts,
      racks: hosts.map((host) => racks.get(host) ?? ""),
      cores: rows.map((row) => cellOf(cores, row)),
    } satisfies PlacesAnswer);
  });
}

function commonMetric({ columns }: StoredCluster): string {
  const counts = columns.map((column) => column?.timesMs.size ?? 0);
  return columns[counts.indexOf(Math.max(...counts))]?.name ?? "";
}
