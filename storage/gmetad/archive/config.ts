/** Configuration of the RRD files in gmetad's layout. */
import { parseArchive } from "rrd-ts";
import { z } from "zod";
import { duration, size } from "../../../core/config/fields.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { DAEMON_ADDRESS_EXPECTED, parseDaemonAddress } from "./daemon/daemon-address.js";

/** gmetad's default since 3.7. With a step of 15 s: a day in steps of 15 s, 14 days in minutes, a year in ten minutes. */
const GMETAD_RRAS = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"];
/** gmetad's limit. */
const RRAS_MAX = 32;

export const rrdSchema = z
  .strictObject({
    dir: z
      .string()
      .regex(/^[^\0]+$/, "expected a path of a directory, relative to the state directory or absolute")
      .default("rrds")
      .meta({ description: "Directory in gmetad's layout, relative to the state directory" }),
    mode: z
      .enum(["write", "read"], 'expected "write" or "read"')
      .default("write")
      .meta({ description: "write: Grate writes the files; read: use the history that a running gmetad writes" }),
    every: duration({ minMs: 10_000, maxMs: HOUR_MS }).optional().meta({
      description:
        "How often the files and the other stores are written; by default as `spill-every`. Use 1m if ganglia-web reads them, which takes 0.5 to 0.85 of gmetad's CPU and disk writes",
    }),
    step: duration({ minMs: 1_000, maxMs: HOUR_MS })
      .refine((stepMs) => stepMs % 1_000 === 0, "expected whole seconds")
      .prefault("15s")
      .meta({ description: "Step of new files: the polling interval of the sources" }),
    rras: z
      .array(z.string())
      .min(1, "expected at least one archive")
      .max(RRAS_MAX, `expected at most ${RRAS_MAX} archives`)
      .default(GMETAD_RRAS)
      .meta({ description: "Archives of new files, as in gmetad.conf: RRA:CF:xff:steps:rows" }),
    "size-limit": size().optional().meta({
      description:
        "Above this, no new files are created; by default, they are created until less than a tenth of the file system is free",
    }),
    rrdcached: z
      .string()
      .refine((text) => parseDaemonAddress(text) !== undefined, DAEMON_ADDRESS_EXPECTED)
      .optional()
      .meta({
        description: "Address of rrdcached, which flushes files before they are read, and writes them",
      }),
    "case-sensitive-hosts": z
      .boolean("expected true or false")
      .default(true)
      .meta({ description: "Like case_sensitive_hostnames of gmetad; false: host folders in lower case" }),
  })
  .superRefine(({ rras, step }, context) => {
    for (const [i, text] of rras.entries()) {
      const fault = archiveFault(text, step / 1_000);
      if (fault !== undefined)
        context.addIssue({ code: "custom", path: ["rras", i], message: `${JSON.stringify(text)}: ${fault}` });
    }
    // Queries read averages, like ganglia-web.
    if (!rras.some((text) => text.startsWith("RRA:AVERAGE:"))) {
      context.addIssue({ code: "custom", path: ["rras"], message: "expected at least one archive of AVERAGE" });
    }
  });

function archiveFault(text: string, stepS: number): string | undefined {
  if (!text.startsWith("RRA:")) return "expected RRA:CF:xff:steps:rows";
  try {
    parseArchive(text.slice("RRA:".length), stepS);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
