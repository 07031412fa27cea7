/** Routes that take a PromQL expression: `query`, `query_range` and `format_query`. */
import { Readable } from "node:stream";
import { createGzip } from "node:zlib";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { formatQuery } from "../../../core/promql/parse/format.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import type { CollectorClient, ExpressionQuery } from "../../client/client.js";
import { acceptsGzip, sendJson } from "../json.js";
import type { Asker } from "../request-limiter.js";
import { BadData, placed } from "./error.js";
import { getOrPost, invalid, Parameters } from "./parameters.js";
import { success, writeResult } from "./result.js";

/** As many as Prometheus allows. */
const POINTS_MAX = 11_000;

export function queryRoutes(api: FastifyInstance, client: CollectorClient, asker: Asker): void {
  const answer = async (request: FastifyRequest, reply: FastifyReply, isRange: boolean) => {
    const parameters = new Parameters(request);
    const query = isRange ? rangeQueryOf(parameters) : instantQueryOf(parameters);
    const [timeoutMs, limit] = [parameters.duration("timeout"), parameters.limit()];
    const asked = asker.ask(reply, (signal) => client.query(query, signal), timeoutMs);
    const result = await asked.catch((error: unknown) => {
      throw placed(error, "query", query.expression);
    });
    const { kind } = result.value;
    if (isRange && kind === "string") throw invalid("query", "a text has no values over time");
    if (isRange && kind === "matrix") throw invalid("query", "a range has no value at each time");
    return sendChunks(request, reply, writeResult(result, isRange, limit));
  };
  getOrPost(api, "/query", (request, reply) => answer(request, reply, false));
  getOrPost(api, "/query_range", (request, reply) => answer(request, reply, true));
  // Grafana requests exemplars with each chart of its Explore page; there are none here.
  getOrPost(api, "/query_exemplars", async () => success([]));
  getOrPost(api, "/format_query", async (request, reply) => {
    const text = new Parameters(request).need("query");
    try {
      return await sendJson(request, reply, success(formatQuery(text)));
    } catch (error) {
      throw placed(error, "query", text);
    }
  });
}

function instantQueryOf(parameters: Parameters): ExpressionQuery {
  const timeMs = parameters.time("time");
  return { expression: parameters.need("query"), end: timeMs === undefined ? NOW : { atMs: timeMs } };
}

function rangeQueryOf(parameters: Parameters): ExpressionQuery {
  const expression = parameters.need("query");
  for (const name of ["start", "end", "step"]) parameters.need(name);
  const [startMs = 0, endMs = 0] = [parameters.time("start"), parameters.time("end")];
  const stepMs = parameters.duration("step") ?? 0;
  if (endMs < startMs) throw invalid("end", "end timestamp must not be before start time");
  if (stepMs <= 0) throw invalid("step", "expected a duration above zero");
  if ((endMs - startMs) / stepMs > POINTS_MAX) {
    throw new BadData(`more than ${POINTS_MAX} points in time for each series, expected a larger step`);
  }
  return { expression, start: { atMs: startMs }, end: { atMs: endMs }, stepMs };
}

/** For text that is too long to hold in memory. */
function sendChunks(request: FastifyRequest, reply: FastifyReply, chunks: Iterable<string>): FastifyReply {
  const text = Readable.from(chunks, { objectMode: false });
  reply.type("application/json; charset=utf-8").header("cache-control", "no-store").header("vary", "accept-encoding");
  if (!acceptsGzip(request.headers["accept-encoding"])) return reply.send(text);
  return reply.header("content-encoding", "gzip").send(text.pipe(createGzip({ level: 1 })));
}
