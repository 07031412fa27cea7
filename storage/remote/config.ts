/** Remote store configuration. */
import { z } from "zod";
import { duration, secret } from "../../core/config/fields.js";
import { basicAuth, httpHeaders, httpUrl } from "../../core/config/http.js";

/** Labels that Grate sets on the series itself, and that therefore cannot be configured. */
const RESERVED_LABELS = new Set(["__name__", "cluster", "host", "metric"]);

const labelName = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "expected a label name: letters, digits and _")
  .refine(
    (name) => !RESERVED_LABELS.has(name) && !name.startsWith("__"),
    "cluster, host, metric and names that begin with __ are reserved",
  );

const RESERVED_HEADERS = /^(content-(type|encoding|length)|host|connection)$/i;

const createUrlSchema = (example: string) =>
  httpUrl(example, "basic-auth")
    .regex(/^[^#]*$/, 'the URL must not contain "#"')
    .meta({ description: "An HTTP or HTTPS URL" });

export const remoteSchema = z
  .strictObject({
    write: createUrlSchema("http://victoria:8428/api/v1/write").meta({
      description: "URL that accepts Prometheus remote write 1.0",
    }),
    query: createUrlSchema("http://victoria:8428").optional().meta({
      description: "URL of the Prometheus API without /api/v1/query; if omitted, the store is write-only",
    }),
    prefix: z
      .string()
      .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "must contain only letters, digits and _")
      .default("ganglia_")
      .meta({ description: "Prefix for all metric names" }),
    labels: z.record(labelName, z.string().min(1).max(1_024)).default({}).meta({
      description: "Labels to add to every written series and to match in every query",
    }),
    headers: httpHeaders(RESERVED_HEADERS).describe("Additional HTTP headers, such as X-Scope-OrgID"),
    "basic-auth": basicAuth().optional().describe("Credentials, if the store requires a password"),
    "bearer-token": secret().optional().describe("Bearer token, if the store requires one"),
    timeout: duration({ minMs: 1_000, maxMs: 600_000 })
      .prefault("30s")
      .meta({ description: "Timeout for each request" }),
    "samples-per-request": z
      .number()
      .int()
      .min(1)
      .max(100_000)
      .default(2_000)
      .describe("Maximum number of samples in one write request"),
    since: z.iso
      .date("expected a date such as 2025-01-31")
      .optional()
      .meta({ description: "Date on which the store's history begins (UTC); by default, queries go back 400 days" }),
  })
  .refine((config) => config["basic-auth"] === undefined || config["bearer-token"] === undefined, {
    path: ["bearer-token"],
    message: "basic-auth and bearer-token are mutually exclusive",
  });

export type RemoteConfig = z.output<typeof remoteSchema>;
