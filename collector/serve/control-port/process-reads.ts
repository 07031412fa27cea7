/** Lists the processes and users of a host, for people who may see these users' jobs. */

import { z } from "zod";
import { messageOf } from "../../../core/base/errors.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Reads } from "../../../core/control-port/handlers.js";
import { parsedBody } from "../../../core/control-port/parsed-body.js";
import type { ProcessesAnswer } from "../../../core/control-port/processes-response.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import type { JobVisibility } from "../../jobs/job-visibility.js";
import type { SchedulerState } from "../../jobs/scheduler-state.js";

export interface ProcessReadsOptions {
  /** @returns undefined if the host has no sensor that lists processes; rejects if the sensor does not answer */
  readonly processesOf: (cluster: string, host: string) => Promise<HostProcesses> | undefined;
  readonly visibility: Pick<JobVisibility, "ownersFor" | "seesUser">;
  readonly scheduler: Pick<SchedulerState, "jobsOf">;
  /** @returns a function that gives the name of each of these users */
  readonly names: (uids: readonly number[]) => Promise<(uid: number) => string>;
}

const parametersSchema = z.strictObject({ cluster: z.string().max(512), host: z.string().max(512) });

/** Spread into the reads of the control server. */
export function processReads(options: ProcessReadsOptions): Readonly<Record<"/processes", Reads[string]>> {
  return {
    "/processes": {
      permission: "read",
      async read(parameters, caller): Promise<ProcessesAnswer> {
        const { cluster, host } = parsedBody(parametersSchema, Object.fromEntries(parameters));
        const found = await orUnavailable(options.processesOf(cluster, host));
        if (found === undefined) return { isKnown: false, processes: [], logins: [] };
        const nameOf = await options.names(found.processes.map(({ uid }) => uid));
        const { visibility, scheduler } = options;
        const owners = visibility.ownersFor(caller);
        const jobs = scheduler.jobsOf(cluster, host);
        const sees = (user: string) => visibility.seesUser(user, jobs, owners);
        return {
          isKnown: true,
          processes: found.processes.map(({ uid, ...process }) => {
            const user = nameOf(uid);
            return sees(user) ? { ...process, user } : { ...process, user: "", pid: 0, name: "" };
          }),
          logins: found.logins.filter(({ user }) => sees(user)),
        };
      },
    },
  };
}

async function orUnavailable<T>(work: Promise<T> | undefined): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    throw new Rejection("unavailable", messageOf(error));
  }
}
