import type { FastifyInstance } from "fastify";
import { z } from "zod";
import type { RouteContext } from "../context.js";
import { whenFinished } from "../finished.js";
import { parseQuery } from "../problem.js";
import { getSender } from "../senders.js";
import { chooseMetric, listMetricChoices } from "../views/overview.js";
import { nameField } from "./current-state.js";

const eventsQuery = z.strictObject({
  /** Version of the data that the page already has. */
  since: z.string().max(200).optional(),
  metric: nameField.optional(),
  /**
   * If set, ticks omit the host values, which account for most of their size. Used by pages that do not display host
   * values.
   */
  values: z.literal("none").optional(),
});

/** Registers the live stream of server-sent events: tick, alerts, link and resync. */
export function registerEventRoutes(app: FastifyInstance, { hub, current, visitors }: RouteContext): void {
  // Disable HEAD, because its response would be an empty stream that never ends.
  app.get("/events", { sse: "only", exposeHeadRoute: false }, async (request, reply) => {
    const { since = "", metric, values } = parseQuery(eventsQuery, request.query);
    const { raw } = reply;
    const sink = {
      sender: getSender(request),
      get pendingBytes() {
        return raw.writableLength;
      },
      write: (text: string) => void raw.write(text),
      drop: () => void raw.destroy(),
    };
    const subscription = {
      metric: values === "none" ? null : chooseMetric(listMetricChoices(current.store), metric),
      // A browser that reconnects sends the id of its last event.
      version: reply.sse.lastEventId ?? since,
    };
    reply.sse.keepAlive();
    reply.sse.sendHeaders();
    const unsubscribe = hub.add(sink, subscription);
    if (unsubscribe === undefined) {
      raw.destroy();
      return;
    }
    // If the stream is dropped, the page reconnects with the browser's current credentials.
    const stopWatching = visitors.watch(request, sink.drop);
    whenFinished(reply, () => {
      stopWatching();
      unsubscribe();
    });
  });
}
