/** Lists the processes on a host and their owners, for callers who are allowed to see the owners' jobs. */

import { z } from "zod";
import { getErrorMessage } from "../../../core/base/errors.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Reads } from "../../../core/control-port/handlers.js";
import { parseBody } from "../../../core/control-port/parse-body.js";
import type { ProcessesResponse } from "../../../core/control-port/processes-response.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import { toPublicProcess } from "../../../core/public/jobs.js";
import type { JobVisibility } from "../../jobs/job-visibility.js";
import type { SchedulerState } from "../../jobs/scheduler-state.js";

export interface ProcessReadsOptions {
  /**
   * Fetches a host's processes. Returns undefined if the host has no sensor that lists processes, and rejects if the
   * sensor does not respond.
   */
  readonly fetchProcesses: (cluster: string, host: string) => Promise<HostProcesses> | undefined;
  readonly visibility: Pick<JobVisibility, "getVisibleOwners" | "canSeeUser">;
  readonly scheduler: Pick<SchedulerState, "getJobs">;
  /** Returns a function that maps each of the given user IDs to a user name. */
  readonly names: (uids: readonly number[]) => Promise<(uid: number) => string>;
}

const parametersSchema = z.strictObject({ cluster: z.string().max(512), host: z.string().max(512) });

/** Creates the `/processes` endpoint, to be spread into the control server's reads. */
export function createProcessReads(options: ProcessReadsOptions): Readonly<Record<"/processes", Reads[string]>> {
  return {
    "/processes": {
      permission: "read",
      async read(parameters, caller): Promise<ProcessesResponse> {
        const { cluster, host } = parseBody(parametersSchema, Object.fromEntries(parameters));
        const listing = await awaitOrRejectUnavailable(options.fetchProcesses(cluster, host));
        if (listing === undefined) return { isKnown: false, processes: [], logins: [] };
        const getUserName = await options.names(listing.processes.map(({ uid }) => uid));
        const { visibility, scheduler } = options;
        const owners = visibility.getVisibleOwners(caller);
        const jobs = scheduler.getJobs(cluster, host);
        const canSee = (user: string) => visibility.canSeeUser(user, jobs, owners);
        return {
          isKnown: true,
          processes: listing.processes.map(({ uid, ...process }) => {
            const user = getUserName(uid);
            return canSee(user) ? { ...process, user } : toPublicProcess({ ...process, user });
          }),
          logins: listing.logins.filter(({ user }) => canSee(user)),
        };
      },
    },
  };
}

async function awaitOrRejectUnavailable<T>(work: Promise<T> | undefined): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    throw new Rejection("unavailable", getErrorMessage(error));
  }
}
