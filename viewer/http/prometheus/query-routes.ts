import { Readable } from "node:stream";
import { createGzip } from "node:zlib";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { formatQuery } from "../../../core/promql/parse/format.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import type { CollectorClient, ExpressionQuery } from "../../client/client.js";
import { acceptsGzip, sendJson } from "../json.js";
import type { RequestLimiter } from "../request-limiter.js";
import { BadData, withErrorPosition } from "./error.js";
import { createParameterError, Parameters, registerGetAndPost } from "./parameters.js";
import { toSuccessResponse, writeResult } from "./result.js";

/** Maximum number of points per series, as in Prometheus. */
const POINTS_MAX = 11_000;

/** Registers the routes that take a PromQL expression: `query`, `query_range`, `query_exemplars` and `format_query`. */
export function registerQueryRoutes(api: FastifyInstance, client: CollectorClient, limiter: RequestLimiter): void {
  const handleQuery = async (request: FastifyRequest, reply: FastifyReply, isRange: boolean) => {
    const parameters = new Parameters(request);
    const query = isRange ? parseRangeQuery(parameters) : parseInstantQuery(parameters);
    const [timeoutMs, limit] = [parameters.duration("timeout"), parameters.limit()];
    const pending = limiter.run(reply, (signal) => client.query(query, signal), timeoutMs);
    const result = await pending.catch((error: unknown) => {
      throw withErrorPosition(error, "query", query.expression);
    });
    const { kind } = result.value;
    if (isRange && kind === "string")
      throw createParameterError("query", "a string expression cannot be used in a range query");
    if (isRange && kind === "matrix") throw createParameterError("query", "a range has no single value per step");
    return sendChunks(request, reply, writeResult(result, isRange, limit));
  };
  registerGetAndPost(api, "/query", (request, reply) => handleQuery(request, reply, false));
  registerGetAndPost(api, "/query_range", (request, reply) => handleQuery(request, reply, true));
  // Grafana requests exemplars for every chart on its Explore page, but Grate has none.
  registerGetAndPost(api, "/query_exemplars", async () => toSuccessResponse([]));
  registerGetAndPost(api, "/format_query", async (request, reply) => {
    const text = new Parameters(request).required("query");
    try {
      return await sendJson(request, reply, toSuccessResponse(formatQuery(text)));
    } catch (error) {
      throw withErrorPosition(error, "query", text);
    }
  });
}

function parseInstantQuery(parameters: Parameters): ExpressionQuery {
  const timeMs = parameters.time("time");
  return { expression: parameters.required("query"), end: timeMs === undefined ? NOW : { atMs: timeMs } };
}

function parseRangeQuery(parameters: Parameters): ExpressionQuery {
  const expression = parameters.required("query");
  for (const name of ["start", "end", "step"]) parameters.required(name);
  const [startMs = 0, endMs = 0] = [parameters.time("start"), parameters.time("end")];
  const stepMs = parameters.duration("step") ?? 0;
  if (endMs < startMs) throw createParameterError("end", "end timestamp must not be before start time");
  if (stepMs <= 0) throw createParameterError("step", "must be a positive duration");
  if ((endMs - startMs) / stepMs > POINTS_MAX) {
    throw new BadData(`more than ${POINTS_MAX} points per series; use a larger step`);
  }
  return { expression, start: { atMs: startMs }, end: { atMs: endMs }, stepMs };
}

/** Streams JSON that is too large to hold in memory, compressing it if the client accepts gzip. */
function sendChunks(request: FastifyRequest, reply: FastifyReply, chunks: Iterable<string>): FastifyReply {
  const text = Readable.from(chunks, { objectMode: false });
  reply.type("application/json; charset=utf-8").header("cache-control", "no-store").header("vary", "accept-encoding");
  if (!acceptsGzip(request.headers["accept-encoding"])) return reply.send(text);
  return reply.header("content-encoding", "gzip").send(text.pipe(createGzip({ level: 1 })));
}
