import type { FastifyInstance, FastifyReply } from "fastify";
import { z } from "zod";
import type { IncidentHistoryResponse } from "../../api/incidents.js";
import type { TimelineResponse } from "../../api/timeline.js";
import { EventHistory } from "../../client/event-history.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { withPrivateDetails } from "../private-details.js";
import { parseQuery } from "../problem.js";
import { parseRange, rangeFields } from "../time-range.js";
import { buildIncidentHistory } from "../views/incident-history.js";
import { buildIncidentsResponse } from "../views/incidents.js";
import { buildTimeline, listNotes } from "../views/timeline.js";
import { nameField } from "./current-state.js";

const timelineQuery = z.strictObject({ ...rangeFields, cluster: nameField.optional(), host: nameField.optional() });
const historyParams = z.strictObject({ id: nameField });
const historyQuery = z.strictObject({ from: rangeFields.from });

/**
 * Registers the routes that serve the spans shown on each page's time axis and the incidents shown on the alerts page.
 */
export function registerTimelineRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, client, alertLimiter } = context;
  const history = new EventHistory(current);
  const fetchEventsSince = (reply: FastifyReply, fromMs: number) =>
    history.since(fromMs, (count, before) => alertLimiter.run(reply, (signal) => client.alerts(count, before, signal)));

  app.get("/timeline", async (request, reply) => {
    const { cluster, host, ...raw } = parseQuery(timelineQuery, request.query);
    const range = { ...parseRange(raw, current.nowMs()), cluster, host };
    const { events, isCut } = await fetchEventsSince(reply, range.fromMs);
    const spans = buildTimeline({ ...current.alerts, events }, range);
    const notes = listNotes({ ...current.alerts, events }, range);
    return sendJson(request, reply, { spans, notes, isCut } satisfies TimelineResponse);
  });

  app.get("/incidents", async (request, reply) => {
    const { cluster, host, ...raw } = parseQuery(timelineQuery, request.query);
    const range = { ...parseRange(raw, current.nowMs()), cluster, host };
    const { events, isCut } = await fetchEventsSince(reply, range.fromMs);
    const failures = events.filter(({ kind }) => kind === "notification-failed");
    const visible = await withPrivateDetails(context, request, { ...current.alerts, events }, failures);
    return sendJson(
      request,
      reply,
      buildIncidentsResponse({ ...visible, activeTriggers: current.triggers }, range, isCut),
    );
  });

  app.get("/incidents/:id/history", async (request, reply) => {
    const { id } = parseQuery(historyParams, request.params);
    const { from } = parseQuery(historyQuery, request.query);
    const { fromMs } = parseRange({ from, to: "-0s" }, current.nowMs());
    const { events, isCut } = await fetchEventsSince(reply, fromMs);
    const own = events.filter(({ incident }) => incident === id);
    const visible = await withPrivateDetails(context, request, { ...current.alerts, events: own });
    return sendJson(request, reply, {
      entries: buildIncidentHistory(visible.events, id),
      isCut,
    } satisfies IncidentHistoryResponse);
  });
}
