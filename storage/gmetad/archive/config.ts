/** Configuration of the store that keeps RRD files in gmetad's layout. */
import { parseArchive } from "rrd-ts";
import { z } from "zod";
import { duration, size } from "../../../core/config/fields.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { DAEMON_ADDRESS_EXPECTED, parseDaemonAddress } from "./daemon/daemon-address.js";

/**
 * gmetad's default archives since version 3.7. With a 15 s step, they keep a day at 15 s resolution, 14 days at one
 * minute, and a year at ten minutes.
 */
const GMETAD_RRAS = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"];
/** Maximum number of archives, which is the same as gmetad's limit. */
const RRAS_MAX = 32;

export const rrdSchema = z
  .strictObject({
    dir: z
      .string()
      .regex(/^[^\0]+$/, "expected a directory path, either absolute or relative to the state directory")
      .default("rrds")
      .meta({ description: "Directory in gmetad's layout, relative to the state directory" }),
    mode: z.enum(["write", "read"], 'expected "write" or "read"').default("write").meta({
      description:
        "With `write`, Grate writes the files; with `read`, it only reads the files that a running gmetad writes",
    }),
    every: duration({ minMs: 10_000, maxMs: HOUR_MS }).optional().meta({
      description:
        "Interval between writes to these files and the other stores; defaults to `spill-every`. Use 1m if ganglia-web reads the files. At 1m, CPU time and disk writes are 50 to 85% of gmetad's",
    }),
    step: duration({ minMs: 1_000, maxMs: HOUR_MS })
      .refine((stepMs) => stepMs % 1_000 === 0, "must be a whole number of seconds")
      .prefault("15s")
      .meta({ description: "Step size for new files, which should match the polling interval of the sources" }),
    rras: z
      .array(z.string())
      .min(1, "at least one archive is required")
      .max(RRAS_MAX, `at most ${RRAS_MAX} archives are allowed`)
      .default(GMETAD_RRAS)
      .meta({ description: "Archives to create in new files, as in gmetad.conf: RRA:CF:xff:steps:rows" }),
    "size-limit": size().optional().meta({
      description:
        "Total size at which Grate stops creating new files; by default, it stops when less than 10% of the file system is free",
    }),
    rrdcached: z
      .string()
      .refine((text) => parseDaemonAddress(text) !== undefined, DAEMON_ADDRESS_EXPECTED)
      .optional()
      .meta({
        description: "Address of an rrdcached to write through. Files are flushed before they are read",
      }),
    "case-sensitive-hosts": z.boolean("expected true or false").default(true).meta({
      description: "Like gmetad's case_sensitive_hostnames; if false, host directory names are in lower case",
    }),
  })
  .superRefine(({ rras, step }, context) => {
    for (const [i, text] of rras.entries()) {
      const problem = findArchiveProblem(text, step / 1_000);
      if (problem !== undefined)
        context.addIssue({ code: "custom", path: ["rras", i], message: `${JSON.stringify(text)}: ${problem}` });
    }
    // An AVERAGE archive is required, because queries read averages, as ganglia-web does.
    if (!rras.some((text) => text.startsWith("RRA:AVERAGE:"))) {
      context.addIssue({ code: "custom", path: ["rras"], message: "at least one AVERAGE archive is required" });
    }
  });

function findArchiveProblem(text: string, stepS: number): string | undefined {
  if (!text.startsWith("RRA:")) return "expected RRA:CF:xff:steps:rows";
  try {
    parseArchive(text.slice("RRA:".length), stepS);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
