/** What can be changed by POST. */
import { z } from "zod";
import { hostTest } from "../../../core/config/host-pattern.js";
import { namePatterns } from "../../../core/control-port/fields.js";
import type { Actions } from "../../../core/control-port/handlers.js";
import { parsedBody } from "../../../core/control-port/parsed-body.js";
import { NAME_LENGTH_MAX } from "../../../core/model/hosts/names.js";
import type { ForgetResult } from "../../ingest/expiry.js";
import type { ErasedJobs } from "../../jobs/job-history.js";
import type { HandPort, OperationsPort } from "../ports.js";

export interface ActionParts {
  /** See Expiry.forget. */
  readonly forget?: (isNamed: (cluster: string, host: string) => boolean, isPreview: boolean) => ForgetResult;
  /** Called for each action, because a reload replaces the operations. */
  readonly operations?: (() => OperationsPort) | undefined;
  readonly byHand?: (() => HandPort) | undefined;
  /** Removes a person's name from all records of jobs. */
  readonly eraseUser?: (user: string) => ErasedJobs;
}

const forgetSchema = z.strictObject({
  hosts: namePatterns(),
  /** Only of this cluster. */
  cluster: z.string().min(1).max(512).optional(),
  /** Only returns what would happen. */
  isPreview: z.boolean().default(false),
});
const eraseSchema = z.strictObject({ user: z.string().min(1).max(NAME_LENGTH_MAX) });

/** @returns actions by path */
export function actionsOf({ forget, operations, byHand, eraseUser }: ActionParts): Actions {
  return {
    ...(forget !== undefined && {
      "/forget": {
        permission: "forget",
        run(body) {
          const { hosts, cluster: only, isPreview } = parsedBody(forgetSchema, body);
          const isHost = hostTest(hosts);
          return forget((cluster, host) => (only ?? cluster) === cluster && isHost(host), isPreview);
        },
      },
    }),
    ...(eraseUser !== undefined && {
      "/jobs/erase-user": { permission: "erase-user", run: (body) => eraseUser(parsedBody(eraseSchema, body).user) },
    }),
    ...(operations !== undefined && {
      "/silence/preview": {
        permission: "silence",
        isPreview: true,
        run: (body, { name }) => operations().preview(body, name),
      },
      "/silence": { permission: "silence", run: (body, { name }, id) => operations().silence(body, name, id) },
      "/silence/end": { permission: "silence", run: (body, { name }, id) => operations().endSilence(body, name, id) },
      "/acknowledge": {
        permission: "acknowledge",
        run: (body, { name }, id) => operations().acknowledge(body, name, id),
      },
      "/acknowledge/end": {
        permission: "acknowledge",
        run: (body, { name }, id) => operations().endAcknowledgement(body, name, id),
      },
      "/note": { permission: "note", run: (body, { name }, id) => operations().notes.add(body, name, id) },
      "/note/end": { permission: "note", run: (body, { name }, id) => operations().notes.end(body, name, id) },
      "/command/resume": { permission: "commands", run: (body, { name }, id) => operations().resume(body, name, id) },
    }),
    // Commands for admins need another permission too, which the port checks.
    ...(byHand !== undefined && {
      "/run/preview": { permission: "run", isPreview: true, run: (body, caller) => byHand().preview(body, caller) },
      "/run": { permission: "run", run: (body, caller, requestId) => byHand().run(body, caller, requestId) },
      "/run/undo": { permission: "run", run: (body, caller) => byHand().undo(body, caller) },
    }),
  };
}
