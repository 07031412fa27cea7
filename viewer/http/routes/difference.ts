/** What was different in a time range: in a cluster, or on one host. */
import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { COMPARISONS } from "../../../core/model/history/difference.js";
import { askDifference } from "../../client/difference.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { parseQuery } from "../problem.js";
import { rangeFields, rangeOf } from "../time-range.js";
import { nameField } from "./current-state.js";

const differenceQuery = z.strictObject({
  cluster: nameField,
  host: nameField.optional(),
  ...rangeFields,
  cmp: z.enum(COMPARISONS).default("before"),
});

export function differenceRoutes(app: FastifyInstance, { current, client, visitors, asker }: RouteContext): void {
  app.get("/difference", async (request, reply) => {
    const { cluster, host, cmp: comparison, ...range } = parseQuery(differenceQuery, request.query);
    const question = { cluster, host, comparison, ...rangeOf(range, current.nowMs()) };
    const control = visitors.control(request);
    return sendJson(
      request,
      reply,
      await asker.ask(reply, (signal) => askDifference(question, client, control, signal)),
    );
  });
}
