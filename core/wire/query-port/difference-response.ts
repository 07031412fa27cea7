/** The answer to `difference`. core/model/history/difference.ts describes its fields. */
import { z } from "zod";
import { COMPARISONS, RESOURCES, SCOPES } from "../../model/history/difference.js";
import { JsonAnswer, quantity, text } from "./json-response.js";

const count = z.int().nonnegative();
const names = z.array(text);
const measured = z.number().nullable();

const change = z.object({
  of: z.enum(SCOPES),
  cluster: text,
  metric: text,
  isRate: z.boolean().describe("the metric is a counter, whose growth per second was compared"),
  units: text,
  also: names.describe("related metrics that changed with it"),
  hosts: names.describe("the most different first"),
  measured: count.describe("hosts that could be compared"),
  during: quantity,
  before: quantity,
  usual: z.tuple([quantity, quantity]),
  sinceMs: z.number(),
  untilMs: z.number(),
  intervalMs: z.number().optional().describe("uncertainty of sinceMs; absent if the beginning is unknown"),
  days: count.describe("earlier days with values for the same hours"),
  sameDays: count.describe("those on which it was the same"),
});

const usage = z.object({
  resource: z.enum(RESOURCES).describe("network and rdma: sent minus received"),
  units: text,
  hosts: z.array(z.object({ host: text, before: measured, during: z.array(measured).describe("for each step") })),
});

export const differenceAnswer = new JsonAnswer("difference", {
  cluster: text,
  fromMs: z.number(),
  toMs: z.number(),
  stepMs: z.number().positive(),
  comparison: z.enum(COMPARISONS),
  baseline: z.object({ fromMs: z.number(), toMs: z.number() }),
  hosts: count,
  servers: count,
  gapMs: z.number().describe("for how long no host has values"),
  changes: z.array(change).describe("the most different first"),
  asUsual: z.array(change).describe("different from the time before, but as on earlier days"),
  slight: names,
  unchanged: names,
  unmeasured: z.array(z.object({ metric: text, hosts: names.describe("empty: all") })),
  omitted: z.object({ changes: count, metrics: count }),
  usage: z.array(usage),
});
