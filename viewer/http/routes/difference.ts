import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { COMPARISONS } from "../../../core/model/history/difference.js";
import { fetchDifference } from "../../client/difference.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { parseQuery } from "../problem.js";
import { parseRange, rangeFields } from "../time-range.js";
import { nameField } from "./current-state.js";

const differenceQuery = z.strictObject({
  cluster: nameField,
  host: nameField.optional(),
  ...rangeFields,
  cmp: z.enum(COMPARISONS).default("before"),
});

/** Registers the route that reports the differences in a cluster or on a host during a time range. */
export function registerDifferenceRoutes(
  app: FastifyInstance,
  { current, client, visitors, limiter }: RouteContext,
): void {
  app.get("/difference", async (request, reply) => {
    const { cluster, host, cmp: comparison, ...range } = parseQuery(differenceQuery, request.query);
    const differenceRequest = { cluster, host, comparison, ...parseRange(range, current.nowMs()) };
    const control = visitors.control(request);
    return sendJson(
      request,
      reply,
      await limiter.run(reply, (signal) => fetchDifference(differenceRequest, client, control, signal)),
    );
  });
}
