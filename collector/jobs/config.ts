/** Job history configuration. */

import { z } from "zod";
import { duration } from "../../core/config/fields.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";

const KEEP_NONE = 0;

export const jobsSchema = z
  .strictObject({
    keep: z
      .union(
        [z.literal(KEEP_NONE), duration({ minMs: HOUR_MS, maxMs: 3_650 * DAY_MS })],
        'expected a duration from 1h to 3650d such as "90d", or 0 to disable retention',
      )
      .prefault("90d")
      .describe("How long finished jobs are retained, including their user names; 0 disables retention"),
  })
  .prefault({})
  .describe("Retention settings for jobs reported by schedulers");
