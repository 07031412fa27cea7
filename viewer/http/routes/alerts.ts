/** Current alerts, past events, and what to do about them. */
import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { meaningOf, RUNBOOKS } from "../../../core/runbooks/texts.js";
import type { AlertsAnswer, RunbooksAnswer } from "../../api/responses.js";
import { EVENTS_HELD } from "../../client/puller.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { parseQuery } from "../problem.js";

const alertsQuery = z.strictObject({
  /** Only events with a smaller sequence: the next page of the history. */
  before: z.coerce.number().int().positive().optional(),
});

const runbooksQuery = z.strictObject({ name: z.string().optional() });

export function alertRoutes(app: FastifyInstance, { current, client, alertAsker }: RouteContext): void {
  app.get("/alerts", async (request, reply) => {
    const { before } = parseQuery(alertsQuery, request.query);
    const { alerts, incidents, silences, notes, counts } = current.alerts;
    // The newest are in memory; older ones are requested when somebody pages back.
    const older = (signal: AbortSignal) => client.alerts(EVENTS_HELD, before, signal);
    const { events } = before === undefined ? current.alerts : await alertAsker.ask(reply, older);
    const answer: AlertsAnswer = {
      collector: current.link,
      counts,
      alerts,
      incidents,
      silences,
      notes,
      events,
      more: events.length >= EVENTS_HELD,
    };
    return sendJson(request, reply, answer);
  });

  app.get("/runbooks", async (request, reply) => {
    const wanted = parseQuery(runbooksQuery, request.query).name;
    const runbooks = [...RUNBOOKS]
      .filter(([name]) => wanted === undefined || name === wanted)
      .map(([name, text]) => ({ name, text: wanted === undefined ? meaningOf(text) : text }));
    return sendJson(request, reply, { runbooks } satisfies RunbooksAnswer);
  });
}
