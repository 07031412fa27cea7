/** The response to `difference`. core/model/history/difference.ts describes its fields. */
import { z } from "zod";
import { COMPARISONS, RESOURCES, SCOPES } from "../../model/history/difference.js";
import { JsonResponse, quantity, text } from "./json-response.js";

const count = z.int().nonnegative();
const names = z.array(text);
const measured = z.number().nullable();

const change = z.object({
  of: z.enum(SCOPES),
  cluster: text,
  metric: text,
  isRate: z.boolean().describe("whether the metric is a counter, in which case its per-second rate was compared"),
  units: text,
  also: names.describe("related metrics that changed along with this metric"),
  hosts: names.describe("affected hosts, sorted by difference, largest first"),
  measured: count.describe("number of hosts that could be compared"),
  during: quantity,
  before: quantity,
  usual: z.tuple([quantity, quantity]),
  sinceMs: z.number(),
  untilMs: z.number(),
  intervalMs: z.number().optional().describe("uncertainty of sinceMs; absent if the start is unknown"),
  days: count.describe("number of earlier days with data for the same time of day"),
  sameDays: count.describe("number of earlier days that showed the same behaviour"),
});

const usage = z.object({
  resource: z.enum(RESOURCES).describe("for network and rdma, values are sent minus received"),
  units: text,
  hosts: z.array(z.object({ host: text, before: measured, during: z.array(measured).describe("one value per step") })),
});

export const differenceResponse = new JsonResponse("difference", {
  cluster: text,
  fromMs: z.number(),
  toMs: z.number(),
  stepMs: z.number().positive(),
  comparison: z.enum(COMPARISONS),
  baseline: z.object({ fromMs: z.number(), toMs: z.number() }),
  hosts: count,
  servers: count,
  gapMs: z.number().describe("length of time during which no host reported values"),
  changes: z.array(change).describe("detected changes, sorted by difference, largest first"),
  asUsual: z
    .array(change)
    .describe("changes relative to the preceding period that are normal because they also occurred on earlier days"),
  slight: names,
  unchanged: names,
  unmeasured: z.array(
    z.object({ metric: text, hosts: names.describe("hosts without data for the metric; empty means all hosts") }),
  ),
  omitted: z.object({ changes: count, metrics: count }),
  usage: z.array(usage),
});
