/** The part of the collector that knows who people are and how they sign in. */
import { join } from "node:path";
import type { Credential } from "../../collector/people/credential.js";
import type { PeoplePorts } from "../../collector/people/people.js";
import { MachineGroups } from "../../collector/people/sign-in/groups.js";
import { signInMethods } from "../../collector/people/sign-in/methods.js";
import { systemClock } from "../../core/base/clock.js";
import { SqliteCredentialStore } from "../../storage/people/sqlite-credential-store.js";
import type { CollectorContext } from "./context.js";
import type { Jobs } from "./jobs.js";
import { signInPages } from "./pages.js";
import type { Sources } from "./sources/sources.js";

/** Creates what the control port needs to identify and authorize people. The servers close its store when they stop. */
export function createPeople(context: CollectorContext, jobs: Jobs, sources: Sources): PeoplePorts {
  const { config, live, stateDir, clock, logger } = context;
  return {
    config: () => live.config,
    store: new SqliteCredentialStore<Credential>({ file: join(stateDir, "people.sqlite"), clock, log: logger }),
    groups: new MachineGroups(systemClock),
    methods: signInMethods(() => live.config, systemClock, logger),
    schedulerJobs: () => jobs.scheduler.jobScope(sources.listSchedulers().map(({ name }) => name)),
    pages: () => signInPages(config.viewer.listen, live.config.notifications.link),
  };
}
