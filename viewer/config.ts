/** The `viewer:` section of the configuration. */
import { z } from "zod";
import { address, allowedHostNames } from "../core/config/fields.js";
import { requireControlTls, tlsClient } from "../core/config/tls.js";

export const viewerSchema = z
  .strictObject({
    listen: address()
      .prefault("127.0.0.1:8660")
      .describe("Listen address of the web interface; its port is also bound on every loopback address"),
    collector: address().prefault("127.0.0.1:8662").describe("The collector's query port"),
    control: address().prefault("127.0.0.1:8663").describe("The collector's control port"),
    tls: tlsClient().optional().describe("Mutual TLS, for a collector on another machine"),
    processes: z
      .boolean("expected true or false")
      .default(true)
      .describe("Show who is currently using a host: processes and logged-in users"),
    names: allowedHostNames().describe(
      "Additional host names that browsers use to reach the viewer, for example behind a proxy",
    ),
  })
  .superRefine(requireControlTls("viewer"))
  .prefault({})
  .describe("The process that serves the web pages");

export type ViewerConfig = z.output<typeof viewerSchema>;
