/** Lists series, names of labels and their values. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { LABEL_NAMES, NOW } from "../../../core/wire/query-port/request.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import type { CollectorClient, SeriesQuery } from "../../client/client.js";
import { sendJson } from "../json.js";
import type { Asker } from "../request-limiter.js";
import { placed } from "./error.js";
import { getOrPost, Parameters } from "./parameters.js";
import { limited, metricOf } from "./result.js";

export function seriesRoutes(api: FastifyInstance, client: CollectorClient, asker: Asker): void {
  /** @param list converts the series found to the answer */
  const answer = async (
    request: FastifyRequest,
    reply: FastifyReply,
    list: (series: readonly SeriesName[]) => readonly unknown[],
    label?: string,
  ) => {
    const parameters = new Parameters(request);
    const query = { ...seriesQueryOf(parameters), label };
    const limit = parameters.limit();
    const series = await asker
      .ask(reply, (signal) => client.series(query, signal))
      .catch((error: unknown) => {
        throw placed(error, "match[]", query.match ?? "");
      });
    return sendJson(request, reply, limited(list(series), limit));
  };
  const names = (series: readonly SeriesName[]) =>
    [...new Set(series.flatMap((one) => Object.values(metricOf(one))))].sort();

  getOrPost(api, "/series", async (request, reply) => {
    new Parameters(request).need("match[]");
    return answer(request, reply, (series) => series.map(metricOf));
  });
  getOrPost(api, "/labels", (request, reply) => answer(request, reply, names, LABEL_NAMES));
  api.get<{ Params: { name: string } }>("/label/:name/values", (request, reply) =>
    answer(request, reply, names, request.params.name),
  );
}

function seriesQueryOf(parameters: Parameters): SeriesQuery {
  const selectors = parameters.all("match[]");
  const endMs = parameters.time("end");
  return {
    // Each on a line of its own, because it may end in a comment.
    match: selectors.length === 0 ? undefined : selectors.join("\nor\n"),
    from: { atMs: parameters.time("start") ?? 0 },
    to: endMs === undefined ? NOW : { atMs: endMs },
  };
}
