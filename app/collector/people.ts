/** The part of the collector that authenticates users and signs them in. */
import { join } from "node:path";
import type { Credential } from "../../collector/people/credential.js";
import type { PeoplePorts } from "../../collector/people/people.js";
import { MachineGroups } from "../../collector/people/sign-in/groups.js";
import { createSignInMethods } from "../../collector/people/sign-in/methods.js";
import { systemClock } from "../../core/base/clock.js";
import { SqliteCredentialStore } from "../../storage/people/sqlite-credential-store.js";
import type { CollectorContext } from "./context.js";
import type { Jobs } from "./jobs.js";
import { listSignInUrls } from "./pages.js";
import type { Sources } from "./sources/sources.js";

/**
 * Creates the components that the control port uses to authenticate and authorize users. The servers close the
 * credential store on shutdown.
 */
export function createPeople(context: CollectorContext, jobs: Jobs, sources: Sources): PeoplePorts {
  const { config, live, stateDir, clock, logger } = context;
  const pages = () => listSignInUrls(config.viewer.listen, live.config);
  return {
    config: () => live.config,
    store: new SqliteCredentialStore<Credential>({ file: join(stateDir, "people.sqlite"), clock, log: logger }),
    groups: new MachineGroups(systemClock),
    methods: createSignInMethods(() => live.config, pages, systemClock, logger),
    schedulerJobs: () => jobs.scheduler.getJobScope(sources.listSchedulers().map(({ name }) => name)),
    pages,
  };
}
