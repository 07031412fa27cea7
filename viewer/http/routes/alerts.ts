import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { getRunbookSummary, RUNBOOKS } from "../../../core/runbooks/texts.js";
import type { AlertsResponse, RunbooksResponse } from "../../api/responses.js";
import { EVENTS_CACHED } from "../../client/puller.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { withPrivateDetails } from "../private-details.js";
import { parseQuery } from "../problem.js";

const alertsQuery = z.strictObject({
  /** Returns only events with a lower sequence number. Used to fetch the next page of the history. */
  before: z.coerce.number().int().positive().optional(),
});

const runbooksQuery = z.strictObject({ name: z.string().optional() });

/** Registers the routes for current alerts, past events and runbooks. */
export function registerAlertRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, client, alertLimiter } = context;

  app.get("/alerts", async (request, reply) => {
    const { before } = parseQuery(alertsQuery, request.query);
    const board = current.alerts;
    // The newest events are cached in memory. Older events are fetched when a user pages back.
    const fetchOlder = (signal: AbortSignal) => client.alerts(EVENTS_CACHED, before, signal);
    const { events } = before === undefined ? board : await alertLimiter.run(reply, fetchOlder);
    const response: AlertsResponse = {
      collector: current.link,
      counts: board.counts,
      ...(await withPrivateDetails(context, request, { ...board, events })),
      more: events.length >= EVENTS_CACHED,
    };
    return sendJson(request, reply, response);
  });

  app.get("/runbooks", async (request, reply) => {
    const requestedName = parseQuery(runbooksQuery, request.query).name;
    const runbooks = [...RUNBOOKS]
      .filter(([name]) => requestedName === undefined || name === requestedName)
      .map(([name, text]) => ({ name, text: requestedName === undefined ? getRunbookSummary(text) : text }));
    return sendJson(request, reply, { runbooks } satisfies RunbooksResponse);
  });
}
