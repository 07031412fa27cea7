/** The control port's POST endpoints. */
import { z } from "zod";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { namePatterns } from "../../../core/control-port/fields.js";
import type { Actions } from "../../../core/control-port/handlers.js";
import type { NotifyTest } from "../../../core/control-port/notify-test-response.js";
import { parseBody } from "../../../core/control-port/parse-body.js";
import { NAME_LENGTH_MAX } from "../../../core/model/hosts/names.js";
import type { ForgetResult } from "../../ingest/expiry.js";
import type { ErasedJobs } from "../../jobs/job-history.js";
import type { ManualRunPort, OperationsPort } from "../ports.js";

export interface ActionParts {
  /** See Expiry.forget. */
  readonly forget?: (isNamed: (cluster: string, host: string) => boolean, isPreview: boolean) => ForgetResult;
  /** Returns the alert operations. Called for each action, because a reload replaces them. */
  readonly operations?: (() => OperationsPort) | undefined;
  readonly manualRuns?: (() => ManualRunPort) | undefined;
  /** Removes a user's name from all job records. */
  readonly eraseUser?: (user: string) => Promise<ErasedJobs>;
  /** Starts sending a test notification. */
  readonly testReceiver?: (body: unknown, by: string, requestId: string) => NotifyTest;
}

const forgetSchema = z.strictObject({
  hosts: namePatterns(),
  /** Restricts the request to this cluster. */
  cluster: z.string().min(1).max(512).optional(),
  /** If true, only reports what would happen. */
  isPreview: z.boolean().default(false),
});
const eraseSchema = z.strictObject({ user: z.string().min(1).max(NAME_LENGTH_MAX) });

/** Creates the actions supported by the given components, keyed by path. */
export function createActions({ forget, operations, manualRuns, eraseUser, testReceiver }: ActionParts): Actions {
  return {
    ...(forget !== undefined && {
      "/forget": {
        permission: "forget",
        run(body) {
          const { hosts, cluster: onlyCluster, isPreview } = parseBody(forgetSchema, body);
          const isHost = compileHostPatterns(hosts);
          return forget((cluster, host) => (onlyCluster ?? cluster) === cluster && isHost(host), isPreview);
        },
      },
    }),
    ...(eraseUser !== undefined && {
      "/jobs/erase-user": { permission: "erase-user", run: (body) => eraseUser(parseBody(eraseSchema, body).user) },
    }),
    ...(testReceiver !== undefined && {
      "/notify-test": { permission: "notify-test", run: (body, { name }, id) => testReceiver(body, name, id) },
    }),
    ...(operations !== undefined && {
      "/silence/preview": {
        permission: "silence",
        isPreview: true,
        run: (body, { name }) => operations().preview(body, name),
      },
      "/silence": { permission: "silence", run: (body, { name }, id) => operations().silence(body, name, id) },
      "/silence/end": {
        permission: "silence",
        run: (body, { name }, id) => operations().cancelSilence(body, name, id),
      },
      "/acknowledge": {
        permission: "acknowledge",
        run: (body, { name }, id) => operations().acknowledge(body, name, id),
      },
      "/acknowledge/end": {
        permission: "acknowledge",
        run: (body, { name }, id) => operations().withdrawAcknowledgement(body, name, id),
      },
      "/note": { permission: "note", run: (body, { name }, id) => operations().notes.add(body, name, id) },
      "/note/end": { permission: "note", run: (body, { name }, id) => operations().notes.end(body, name, id) },
      "/command/resume": { permission: "commands", run: (body, { name }, id) => operations().resume(body, name, id) },
    }),
    // Admin-only commands require an additional permission, which ManualRunPort checks.
    ...(manualRuns !== undefined && {
      "/run/preview": { permission: "run", isPreview: true, run: (body, caller) => manualRuns().preview(body, caller) },
      "/run": { permission: "run", run: (body, caller, requestId) => manualRuns().run(body, caller, requestId) },
      "/run/undo": { permission: "run", run: (body, caller) => manualRuns().undo(body, caller) },
    }),
  };
}
