/**
 * Gives operators what the query port withholds, such as recipients and error messages. The viewer caches only public
 * data, and the collector checks the sender's own credentials on each request for more.
 */

import type { FastifyRequest } from "fastify";
import type { z } from "zod";
import { withAbort } from "../../core/base/clock.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { canSeePrivateData } from "../../core/model/people/people.js";
import { type Alerts, alertsResponse, statusResponse } from "../../core/wire/query-port/json-responses.js";
import { EVENTS_MAX } from "../../core/wire/query-port/request.js";
import type { Parameters } from "../client/control-client.js";
import type { RouteContext } from "./context.js";

/** How long a page waits for the private details before it shows the public version. */
const TIMEOUT_MS = 2_000;

type Context = Pick<RouteContext, "visitors" | "clock" | "stopping">;

/** Reads from the control port. Returns undefined if the sender is not an operator or the collector does not respond. */
async function readAsOperator<S extends z.ZodType>(
  { visitors, clock, stopping }: Context,
  request: FastifyRequest,
  path: string,
  parameters: Parameters,
  schema: S,
): Promise<z.output<S> | undefined> {
  try {
    if (!canSeePrivateData(await visitors.me(request))) return undefined;
    const limits = { timeoutMs: TIMEOUT_MS, late: new Error("late"), stopped: new Error("stopped"), signal: stopping };
    const control = visitors.control(request);
    return await withAbort(clock, limits, ({ signal }) => control.read(path, parameters, schema, signal));
  } catch {
    return undefined;
  }
}

/** Returns the full status of the collector if the sender is an operator. */
export function readPrivateStatus(context: Context, request: FastifyRequest) {
  return readAsOperator(context, request, "/status", {}, statusResponse.schema);
}

/**
 * Replaces public alerts, incidents and events with their full versions if the sender is an operator.
 * @param wanted the events whose details are needed, newest first; at most EVENTS_MAX from the newest one are read
 */
export async function withPrivateDetails(
  context: Context,
  request: FastifyRequest,
  { alerts, incidents, silences, notes, events }: Alerts,
  wanted: readonly AlertEvent[] = events,
): Promise<Alerts> {
  const before = (wanted[0]?.sequence ?? 0) + 1;
  const count = Math.min(EVENTS_MAX, before - (wanted.at(-1)?.sequence ?? before));
  const full = await readAsOperator(context, request, "/alerts", { events: count, before }, alertsResponse.schema);
  if (full === undefined) return { alerts, incidents, silences, notes, events };
  const getAlertId = ({ trigger, labels }: Alerts["alerts"][number]) => JSON.stringify([trigger, labels]);
  return {
    alerts: replaceById(alerts, full.alerts, getAlertId),
    incidents: replaceById(incidents, full.incidents, ({ id }) => id),
    silences,
    notes,
    events: replaceById(events, full.events, ({ sequence }) => sequence),
  };
}

/** Replaces the items that have a counterpart. The order and the length stay the same, so counts remain valid. */
function replaceById<T>(items: readonly T[], replacements: readonly T[], getId: (item: T) => unknown): T[] {
  const byId = new Map(replacements.map((item) => [getId(item), item]));
  return items.map((item) => byId.get(getId(item)) ?? item);
}
