/** Configuration of the job history. */

import { z } from "zod";
import { duration } from "../../core/config/fields.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";

const NONE = 0;

export const jobsSchema = z
  .strictObject({
    keep: z
      .union(
        [z.literal(NONE), duration({ minMs: HOUR_MS, maxMs: 3_650 * DAY_MS })],
        'expected a duration from 1h to 3650d such as "90d", or 0 to keep none',
      )
      .prefault("90d")
      .describe("How long jobs that ended are remembered, with their users; 0: not at all"),
  })
  .prefault({})
  .describe("What is kept about the jobs that schedulers report");
