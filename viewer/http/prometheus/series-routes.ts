import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { LABEL_NAMES, NOW } from "../../../core/wire/query-port/request.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import type { CollectorClient, SeriesQuery } from "../../client/client.js";
import { sendJson } from "../json.js";
import type { RequestLimiter } from "../request-limiter.js";
import { withErrorPosition } from "./error.js";
import { Parameters, registerGetAndPost } from "./parameters.js";
import { toLabelObject, toLimitedResponse } from "./result.js";

/** Registers the routes that list series, label names and label values. */
export function registerSeriesRoutes(api: FastifyInstance, client: CollectorClient, limiter: RequestLimiter): void {
  /**
   * Handles a request for series or labels.
   * @param list converts the matching series to the response data
   */
  const handle = async (
    request: FastifyRequest,
    reply: FastifyReply,
    list: (series: readonly SeriesName[]) => readonly unknown[],
    label?: string,
  ) => {
    const parameters = new Parameters(request);
    const query = { ...parseSeriesQuery(parameters), label };
    const limit = parameters.limit();
    const series = await limiter
      .run(reply, (signal) => client.series(query, signal))
      .catch((error: unknown) => {
        throw withErrorPosition(error, "match[]", query.match ?? "");
      });
    return sendJson(request, reply, toLimitedResponse(list(series), limit));
  };
  const listNames = (series: readonly SeriesName[]) =>
    [...new Set(series.flatMap((entry) => Object.values(toLabelObject(entry))))].sort();

  registerGetAndPost(api, "/series", async (request, reply) => {
    new Parameters(request).required("match[]");
    return handle(request, reply, (series) => series.map(toLabelObject));
  });
  registerGetAndPost(api, "/labels", (request, reply) => handle(request, reply, listNames, LABEL_NAMES));
  api.get<{ Params: { name: string } }>("/label/:name/values", (request, reply) =>
    handle(request, reply, listNames, request.params.name),
  );
}

function parseSeriesQuery(parameters: Parameters): SeriesQuery {
  const selectors = parameters.all("match[]");
  const endMs = parameters.time("end");
  return {
    // Put each selector on its own line, because a selector may end in a comment.
    match: selectors.length === 0 ? undefined : selectors.join("\nor\n"),
    from: { atMs: parameters.time("start") ?? 0 },
    to: endMs === undefined ? NOW : { atMs: endMs },
  };
}
