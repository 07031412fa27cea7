/** The part of the collector that serves clients: the dump, query and control ports. */

import type { PeoplePorts } from "../../collector/people/people.js";
import { UserNames } from "../../collector/people/user-names.js";
import type { PickSite } from "../../collector/pick/survey.js";
import { createProcessReads } from "../../collector/serve/control-port/process-reads.js";
import { createSchedulerReads, findVisibleJob } from "../../collector/serve/control-port/scheduler-reads.js";
import type { AlertsPort, SelfPort } from "../../collector/serve/ports.js";
import { CollectorServers } from "../../collector/serve/servers.js";
import { systemClock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { Rejection } from "../../core/base/rejection.js";
import type { Reads } from "../../core/control-port/handlers.js";
import { canSeePrivateData } from "../../core/model/people/people.js";
import { toPublicAlert, toPublicNote } from "../../core/public/alerts.js";
import { toPublicDuty } from "../../core/public/status.js";
import { IdleHandlers } from "../../triggers/jobs/idle-handlers.js";
import type { ReloadReport } from "../config/reload-report.js";
import type { QueryProcess } from "../query-process/parent.js";
import { createAddressFile } from "../state/listening.js";
import type { CollectorContext } from "./context.js";
import { createEventReader } from "./event-history.js";
import { assessForgeryRisk } from "./forgery.js";
import type { Jobs } from "./jobs.js";
import type { Samples } from "./samples.js";
import type { Sources } from "./sources/sources.js";
import type { TriggerHost } from "./trigger-host.js";

/** The components whose data the servers expose. */
export interface ServersDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
  readonly alerting: TriggerHost;
  readonly queryProcess: QueryProcess;
  readonly pickSite: PickSite;
  readonly people: PeoplePorts;
  readonly self: SelfPort;
  readonly reloadReport: Pick<ReloadReport, "messages">;
}

/** The components that serve clients. */
export interface Servers {
  readonly ports: CollectorServers;
  /** Records the addresses of the open ports in the state directory. */
  readonly addressFile: Component;
}

/** Creates the servers. No other part depends on them. */
export function createServers(context: CollectorContext, dependencies: ServersDependencies): Servers {
  const { config, stateDir, optional, clock, logger } = context;
  const { samples, jobs, alerting, queryProcess, pickSite, people, self } = dependencies;
  const { collector } = samples;
  const servers = new CollectorServers({
    config: config.serve,
    stateDir,
    clock,
    logger,
    current: collector,
    dataRequests: queryProcess,
    pickSite,
    alerts: createAlertsPort(context, alerting),
    operations: () => alerting.current.reporting.operations,
    manualRuns: () => alerting.current.manualRuns,
    forget: (isNamed, isPreview) => collector.forget(isNamed, isPreview),
    eraseUser: (user) => jobs.history.eraseUser(user),
    testReceiver: (body, by, id) => {
      if (alerting.problem !== "") throw new Rejection("unavailable", `nothing was tested: ${alerting.problem}`);
      return alerting.current.reporting.receiverTests.start(body, by, id, dependencies.reloadReport.messages());
    },
    reads: createReadHandlers(context, dependencies),
    self,
    people,
    optional,
  });
  const addresses = () => ({
    query: { ...config.serve.query, port: servers.ports.query || config.serve.query.port },
    control: { ...config.serve.control, port: servers.ports.control || config.serve.control.port },
  });
  return { ports: servers, addressFile: createAddressFile(stateDir, addresses, logger) };
}

function createAlertsPort({ storage }: CollectorContext, alerting: TriggerHost): AlertsPort {
  return {
    alerts: () => alerting.current.alerts(),
    incidents: () => alerting.current.reporting.incidents(),
    silences: () => alerting.current.reporting.silences(),
    notes: () => alerting.current.reporting.operations.notes.all(),
    triggers: (withNearest) => alerting.current.triggers(withNearest),
    events: createEventReader(
      (limit, before) => alerting.current.store.states.events.newest(limit, before),
      storage.events,
    ),
  };
}

/** Creates the read handlers that are available only on the control port. */
function createReadHandlers(context: CollectorContext, dependencies: ServersDependencies): Reads {
  const { samples, jobs, sources, alerting } = dependencies;
  const { scheduler, history, visibility } = jobs;
  const userNames = new UserNames(systemClock);
  return {
    ...createSchedulerReads(scheduler, history, visibility),
    ...createProcessReads({
      fetchProcesses: (cluster, host) => sources.running.fetchProcesses(cluster, host),
      names: (uids) => userNames.resolve(uids),
      scheduler,
      visibility,
    }),
    ...createIdleHandlers(context, dependencies).reads,
    "/notes": {
      permission: "read",
      read: () => ({ notes: alerting.current.reporting.operations.notes.all().map(toPublicNote) }),
    },
    "/forgery": {
      permission: "output",
      read: () => assessForgeryRisk(context.live.config, samples.listHosts(), samples.namedHosts.get()),
    },
    "/notify-test": {
      permission: "notify-test",
      read: (parameters) => alerting.current.reporting.receiverTests.get(parameters.get("id") ?? ""),
    },
    "/duty": {
      permission: "read",
      read(_, caller) {
        const status = alerting.current.duty.getStatus();
        return canSeePrivateData(caller) ? status : toPublicDuty(status);
      },
    },
  };
}

function createIdleHandlers({ config, clock }: CollectorContext, { samples, jobs, alerting }: ServersDependencies) {
  const { collector, queries } = samples;
  const { scheduler, history, visibility, explainer } = jobs;
  return new IdleHandlers({
    allocation: scheduler,
    explainer,
    queries,
    clock,
    names: config["host-names"],
    createRedactor: (caller) => {
      const owners = visibility.getVisibleOwners(caller);
      return (job) => visibility.redact(job, owners);
    },
    findJob: (parameters, caller) => findVisibleJob(history, parameters, visibility.getVisibleOwners(caller)),
    hosts: samples.listHosts,
    alerts: () => alerting.current.alerts().map(toPublicAlert),
    triggers: () => alerting.current.triggers(false).triggers.map(({ name }) => name),
    notes: () => Array.from(alerting.current.store.states.openNotes.values(), toPublicNote),
    getReachability: (cluster) => {
      const view = collector.views().find(({ index }) => index.name === cluster);
      return view === undefined ? {} : collector.getReachability(view);
    },
  });
}
