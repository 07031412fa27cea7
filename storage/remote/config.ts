/** Configuration of the remote store. */
import { z } from "zod";
import { duration, secret } from "../../core/config/fields.js";
import { basicAuth, httpHeaders, httpUrl } from "../../core/config/http.js";

/** Labels that every series already has. */
const OWN_LABELS = new Set(["__name__", "cluster", "host", "metric"]);

const labelName = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "expected the name of a label: letters, digits and _")
  .refine(
    (name) => !OWN_LABELS.has(name) && !name.startsWith("__"),
    "cluster, host, metric and names that begin with __ are reserved",
  );

const OWN_HEADERS = /^(content-(type|encoding|length)|host|connection)$/i;

const url = (example: string) =>
  httpUrl(example, "basic-auth")
    .regex(/^[^#]*$/, 'expected a URL without "#"')
    .meta({ description: "http:// or https://" });

export const remoteSchema = z
  .strictObject({
    write: url("http://victoria:8428/api/v1/write").meta({
      description: "URL that accepts Prometheus remote write 1.0",
    }),
    query: url("http://victoria:8428").optional().meta({
      description: "URL of the Prometheus API without /api/v1/query; without it, nothing is read back",
    }),
    prefix: z
      .string()
      .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "expected letters, digits and _")
      .default("ganglia_")
      .meta({ description: "Prefix of all metric names" }),
    labels: z.record(labelName, z.string().min(1).max(1_024)).default({}).meta({
      description: "Labels added to every series, and used in queries",
    }),
    headers: httpHeaders(OWN_HEADERS).describe("Additional HTTP headers, such as X-Scope-OrgID"),
    "basic-auth": basicAuth().optional().describe("For a store that requires a password"),
    "bearer-token": secret().optional().describe("For a store that requires a token"),
    timeout: duration({ minMs: 1_000, maxMs: 600_000 }).prefault("30s").meta({ description: "Timeout of one request" }),
    "samples-per-request": z
      .number()
      .int()
      .min(1)
      .max(100_000)
      .default(2_000)
      .describe("Maximum number of samples in one write request"),
    since: z.iso
      .date("expected a day such as 2025-01-31")
      .optional()
      .meta({ description: "The store's history begins on this day (UTC); by default, queries go back 400 days" }),
  })
  .refine((config) => config["basic-auth"] === undefined || config["bearer-token"] === undefined, {
    path: ["bearer-token"],
    message: "expected basic-auth or bearer-token, not both",
  });

export type RemoteConfig = z.output<typeof remoteSchema>;
