/** Creates each part of a collector once and joins them. */
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { Collector } from "../../collector/collector.js";
import { Queries } from "../../collector/history/queries.js";
import { OwnSeries } from "../../collector/ingest/own-series.js";
import { JobHistory } from "../../collector/jobs/job-history.js";
import { JobVisibility } from "../../collector/jobs/job-visibility.js";
import { SchedulerState } from "../../collector/jobs/scheduler-state.js";
import type { PeopleConfig } from "../../collector/people/config.js";
import type { Credential } from "../../collector/people/credential.js";
import { MachineGroups } from "../../collector/people/sign-in/groups.js";
import { signInMethods } from "../../collector/people/sign-in/methods.js";
import { UserNames } from "../../collector/people/user-names.js";
import { Pools } from "../../collector/pick/pools.js";
import { scheduledHosts } from "../../collector/pick/scheduled.js";
import type { PickSite } from "../../collector/pick/survey.js";
import { processReads } from "../../collector/serve/control-port/process-reads.js";
import { schedulerReads, visibleJob } from "../../collector/serve/control-port/scheduler-reads.js";
import { GangliaAnswers } from "../../collector/serve/ganglia/responses.js";
import { CollectorServers } from "../../collector/serve/servers.js";
import { type Clock, systemClock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import type { LogLevel } from "../../core/base/log-levels.js";
import { privateSocketDirectories } from "../../core/net/private-socket.js";
import { hostAsker } from "../../core/net/probe-host.js";
import { processRunner } from "../../core/process/process-runner.js";
import type { Matcher } from "../../core/promql/ast.js";
import { HostLabels } from "../../core/promql/host-labels.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import type { LogFiles } from "../../core/record-log/record-log.js";
import { nodeLogFiles } from "../../core/record-log/record-log-files.js";
import { createSource } from "../../sensors/list.js";
import { schedulerEnvironment } from "../../sensors/scheduler/reader.js";
import { spillEveryMs } from "../../storage/config.js";
import { SqliteJobStore } from "../../storage/jobs/sqlite-job-store.js";
import type { Storage } from "../../storage/open.js";
import { SqliteCredentialStore } from "../../storage/people/sqlite-credential-store.js";
import { DocumentRecorder } from "../../storage/xml/document-recorder.js";
import { Alerting } from "../../triggers/alerting.js";
import { triggersInForce } from "../../triggers/config.js";
import { shiftsReader } from "../../triggers/duty/read-aside.js";
import { IdleExplainer } from "../../triggers/jobs/idle-explainer.js";
import { IdleAnswers } from "../../triggers/jobs/idle-handlers.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import { isReservedForRule } from "../../triggers/rules/recorder.js";
import { recordLogJournal } from "../../triggers/state/journal.js";
import type { Configuration } from "../config/configuration.js";
import type { FilesAsRead } from "../config/files-as-read.js";
import { NameWatch } from "../config/name-watch.js";
import { nsupdatePath } from "../config/pool-warnings.js";
import { ReloadReport } from "../config/reload-report.js";
import type { PlacedConfiguration } from "../config/written-names.js";
import { readVersion } from "../process/version.js";
import { Watchdog } from "../process/watchdog.js";
import { QueryProcess } from "../query-process/parent.js";
import { listening } from "../state/listening.js";
import { ScheduledBackup } from "../state/scheduled-backup.js";
import { StateFile } from "../state/state-file.js";
import { watchSetAside } from "../state/unreadable-state.js";
import { upgradeFailure } from "../state/upgrade-failure.js";
import { eventHistory, eventKeeper } from "./event-history.js";
import { forgeryOf } from "./forgery.js";
import {
  collectorSamples,
  currentHosts,
  discardedSamples,
  missingSamples,
  sourceSamples,
  summarySamples,
} from "./health/own-samples.js";
import { signInPages } from "./pages.js";
import { selfPort } from "./health/self-port.js";
import { claimsOf } from "./sources/source-claims.js";
import { SourceSet } from "./sources/source-set.js";
import { TriggerHost } from "./trigger-host.js";

/** What a collector needs to start. */
export interface CollectorParts {
  readonly config: Configuration;
  /** The same configuration with line numbers; absent if there is no file. */
  readonly loaded?: PlacedConfiguration;
  /** Path of the configuration, which is read at the start and on SIGHUP. */
  readonly file: string;
  /** The files as they were read; absent where they never change. */
  readonly files?: FilesAsRead;
  readonly stateDir: string;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Of a directory; those of the file system by default. */
  readonly logFiles?: (directory: string) => LogFiles;
  /** Instead of those in the configuration. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
}

/** Every known host has this series. */
const UP: Matcher = { label: METRIC_NAME, operator: "=", value: "up" };

/** Parts depend on each other in cycles, so they are given functions, which are called only after all parts exist. */
export class Composition {
  readonly given: CollectorParts;
  readonly scheduler: SchedulerState;
  readonly collector: Collector;
  readonly triggers: TriggerHost;
  readonly sources: SourceSet;
  readonly jobs: JobHistory;
  readonly #visibility: JobVisibility;
  readonly names: NameWatch;
  readonly report: ReloadReport;
  /** Replaced by a reload. */
  people: PeopleConfig;
  pools: Configuration["pools"];
  readonly #pools: Pools;
  readonly #state: StateFile;
  readonly #setAside: () => string[];
  readonly #labels: HostLabels;
  readonly #queries: Queries;
  readonly #queryProcess: QueryProcess;
  readonly #explainer: IdleExplainer;
  readonly #own: OwnSeries;
  readonly #recorder: DocumentRecorder | undefined;
  readonly #servers: CollectorServers;
  readonly #watchdog: Watchdog;
  readonly #backup: ScheduledBackup;

  constructor(given: CollectorParts) {
    this.given = given;
    this.people = given.config;
    this.pools = given.config.pools;
    this.#state = new StateFile(given.stateDir);
    this.#setAside = watchSetAside(given.stateDir, given.config.storage.sqlite.file);
    this.scheduler = this.#makeScheduler();
    this.#labels = new HostLabels(given.config.labels, this.scheduler);
    this.collector = this.#makeCollector();
    // In the demo, a day passes within seconds, but time limits of queries need the real clock.
    this.#queries = new Queries(this.collector.series, systemClock);
    this.#explainer = new IdleExplainer({ queries: this.#queries, allocation: this.scheduler, clock: systemClock });
    this.triggers = this.#makeTriggers();
    this.#queryProcess = this.#makeQueryProcess();
    this.#own = this.#makeOwnSeries();
    this.sources = this.#makeSources();
    this.jobs = this.#makeJobs();
    this.#visibility = new JobVisibility(this.scheduler, this.jobs);
    this.#recorder = this.#makeRecorder();
    this.report = new ReloadReport(given.files);
    this.names = this.#makeNameWatch();
    this.#backup = this.#makeBackup();
    this.#pools = this.#makePools();
    this.#servers = this.#makeServers();
    this.#watchdog = this.#makeWatchdog();
    this.#passOnEvents();
  }

  /** In the order in which they start: storage, servers, sources, so that no client sees an unfinished replay. */
  get components(): Component[] {
    const { storage, config, stateDir, logger } = this.given;
    const store: Component = { start: async () => {}, stop: () => storage.close() };
    // Removes clusters that no source lists any more: before clients see them, but after triggers, which end their alerts.
    const claims: Component = {
      start: async () => this.collector.setSources(claimsOf(config.sources)),
      stop: async () => {},
    };
    const { query, control } = config.serve;
    const addresses = () => ({
      query: { ...query, port: this.#servers.ports.query },
      control: { ...control, port: this.#servers.ports.control },
    });
    return [
      store,
      this.collector,
      this.#own,
      this.triggers,
      claims,
      this.jobs,
      this.#queryProcess,
      this.#servers,
      this.sources,
      this.names,
      this.#pools,
      this.#watchdog,
      this.#backup,
      ...(this.#recorder === undefined ? [] : [this.#recorder]),
      listening(stateDir, addresses, logger),
    ];
  }

  #passOnEvents(): void {
    const { scheduler, collector, triggers, jobs } = this;
    collector.onFrame((view) => {
      this.#own.updateIfDue();
      triggers.current.engine.frame(view.index.name);
    });
    collector.onExpired((cluster, host) => triggers.current.engine.hostExpired(cluster, host));
    scheduler.onReport((view, all) => jobs.report(view, all));
  }

  #makeScheduler(): SchedulerState {
    const { config, clock } = this.given;
    const scheduler = new SchedulerState({
      hosts: () => this.#hosts(),
      names: config["host-names"],
      store: this.#state.part("scheduler-hosts"),
      onPlaces: () => this.#labels.changed(),
      clock,
    });
    scheduler.setSources(config.sources.map(({ name }) => name));
    return scheduler;
  }

  #makeCollector(): Collector {
    const { config, storage, clock, logger } = this.given;
    return new Collector({
      config: { ...config, "spill-every": spillEveryMs(config["spill-every"], config.storage) },
      labels: this.#labels,
      alerts: () => this.triggers.current.alerts(),
      isReservedForRule: (metric) => isReservedForRule(metric, this.triggers.config.groups),
      instance: randomBytes(8).toString("hex"),
      clock,
      logger,
      files: this.#logFiles("frames"),
      archive: storage.archive,
      claims: this.#state.part("cluster-sources"),
      forgotten: this.#state.part("forgotten-hosts"),
      hostAsker: config["ask-silent-hosts"] ? () => hostAsker(clock) : undefined,
      // A gmetad that takes over the files continues from the newest value.
      spillAtStop: config.storage.rrd?.mode === "write",
    });
  }

  #makeTriggers(): TriggerHost {
    const { config, storage, receivers, clock, logger } = this.given;
    const { collector, scheduler } = this;
    const openJournal = recordLogJournal(this.#logFiles("triggers"));
    const idle = {
      allocation: scheduler,
      explainer: this.#explainer,
      mailed: this.#state.part("mailed-job-owners"),
    };
    const create = (wanted: TriggerHost["config"]) =>
      new Alerting({
        config: { ...wanted, triggers: triggersInForce(wanted) },
        clock,
        logger,
        labels: this.#labels,
        idle,
        openJournal,
        eventSink: eventKeeper(storage.events),
        views: () => collector.allViews(),
        history: collector.series,
        otherAbsenceReason: (cluster, host) => scheduler.absenceReason(cluster, host),
        drainReasons: () => scheduler.drainReasons(),
        dutyShifts: this.#state.part("duty-shifts"),
        readShifts: shiftsReader(),
        environment: () => schedulerEnvironment(this.#schedulers(), process.env),
        ...(receivers && { receivers }),
      });
    return new TriggerHost({ config, create, logger });
  }

  #makeQueryProcess(): QueryProcess {
    const { config, stateDir, logger } = this.given;
    const { collector, scheduler, triggers } = this;
    const { labels, limits, "window-memory": windowMemory } = config;
    return new QueryProcess({
      settings: () => ({
        config: { labels, limits, "window-memory": windowMemory },
        instance: collector.instance,
        lastReplayed: collector.lastReplayed,
        stateDir: resolve(stateDir),
        storage: config.storage,
        logLevel: logger.level as LogLevel,
      }),
      feed: (sink) => collector.feed(sink),
      context: () => ({
        alerts: triggers.current.engine.alerts(),
        places: scheduler.places,
        infra: triggers.config.infra ?? [],
        zone: triggers.config.notifications.timezone,
      }),
      placesVersion: () => this.#labels.version,
      clock: systemClock,
      logger,
    });
  }

  #makeOwnSeries(): OwnSeries {
    const { collector } = this;
    return new OwnSeries({
      sink: collector,
      views: () => collector.allViews(),
      answerOf: (view) => collector.answerOf(view),
      isBeingAsked: (view, row) => collector.isBeingAsked(view, row),
      others: () => this.#ownSamples(),
      end: (names) => collector.endOwn(names),
      onTimer: () => this.triggers.current.engine.evaluateSoon(),
      clock: this.given.clock,
    });
  }

  #ownSamples() {
    const { collector, sources, scheduler } = this;
    const { config, storage, clock } = this.given;
    const alerting = this.triggers.current;
    const clustersOf = (source: string) => collector.clustersOf(source);
    const problems = {
      ...collector.problems,
      stores: storage.health(),
      isJournalOk: alerting.store.health().ok,
      unreadableFiles: this.#setAside().length,
      hasUpgradeFailed: upgradeFailure().length > 0,
    };
    return [
      ...collectorSamples(hostname(), problems),
      ...sourceSamples(sources.health()),
      ...discardedSamples(collector.views()),
      ...missingSamples(sources.configs, clustersOf, collector.views(), config["host-names"]),
      ...summarySamples(collector.reportedSummaries(), clock.nowMs()),
      ...alerting.recorded(),
      ...scheduler.samples(),
      ...this.#pools.samples(),
    ];
  }

  #makeSources(): SourceSet {
    const { config, clock, logger } = this.given;
    const { collector: sink, scheduler } = this;
    const onStateChange = () => this.#own.updateSoon();
    const parts = { sink, scheduler, hostNames: config["host-names"], clock, logger, onStateChange };
    return new SourceSet({ configs: config.sources, create: (wanted) => createSource(wanted, parts), clock, logger });
  }

  #makeJobs(): JobHistory {
    const { config, stateDir, clock, logger } = this.given;
    return new JobHistory({
      store: new SqliteJobStore({ file: join(stateDir, "jobs.sqlite"), clock, log: logger }),
      keepMs: config.jobs.keep,
      views: () => this.collector.views(),
      sources: config.sources.map(({ name }) => name),
      clock,
      logger,
    });
  }

  /** Records what the dump port serves. */
  #makeRecorder(): DocumentRecorder | undefined {
    const { config, stateDir, clock, logger } = this.given;
    const { grid, authority = "" } = config.serve;
    if (config.storage.xml === undefined) return undefined;
    const ganglia = new GangliaAnswers(this.collector, { name: grid, authority }, clock);
    const document = () => ganglia.answer({ path: [], summary: false }).build();
    return new DocumentRecorder({ config: config.storage.xml, stateDir, document, clock, logger });
  }

  #makeNameWatch(): NameWatch {
    const { clock, logger } = this.given;
    const { series } = this.collector;
    return new NameWatch({
      hosts: () => [...series.names([UP])].flatMap((one) => (one === undefined ? [] : [one.labels.toObject()])),
      sources: () => this.#sourcesHealth(),
      clock,
      logger,
    });
  }

  #makePickSite(): PickSite {
    const { collector, triggers, scheduler } = this;
    return {
      views: () => collector.views(),
      answerOf: (view) => collector.answerOf(view),
      infra: () => triggers.config.infra ?? [],
      exclusions: (cluster) => [
        ...scheduledHosts(scheduler, this.#schedulers(), cluster),
        triggers.current.outOfService(cluster),
      ],
      alerts: () => triggers.current.engine.alerts(),
    };
  }

  #makePools(): Pools {
    const { clock, logger } = this.given;
    return new Pools({
      pools: () => this.pools,
      hosts: () => [...this.#hosts().values()].flat(),
      site: this.#makePickSite(),
      runProcess: processRunner(clock),
      path: nsupdatePath(),
      clock,
      logger,
    });
  }

  #makeServers(): CollectorServers {
    const { config, storage, stateDir, clock, logger } = this.given;
    const { collector, triggers, scheduler, jobs } = this;
    const userNames = new UserNames(systemClock);
    return new CollectorServers({
      config: config.serve,
      stateDir,
      clock,
      logger,
      current: collector,
      questions: this.#queryProcess,
      pickSite: this.#makePickSite(),
      privateSocketDirectories: privateSocketDirectories(),
      alerts: {
        alerts: () => triggers.current.alerts(),
        incidents: () => triggers.current.reporting.incidents(),
        silences: () => triggers.current.reporting.silences(),
        notes: () => triggers.current.reporting.operations.notes.all(),
        triggers: (withNearest) => triggers.current.triggers(withNearest),
        events: eventHistory(
          (limit, before) => triggers.current.store.states.events.newest(limit, before),
          storage.events,
        ),
      },
      operations: () => triggers.current.reporting.operations,
      byHand: () => triggers.current.byHand,
      forget: (isNamed, isPreview) => collector.forget(isNamed, isPreview),
      eraseUser: (user) => jobs.eraseUser(user),
      reads: {
        ...schedulerReads(scheduler, jobs, this.#visibility),
        ...processReads({
          processesOf: (cluster, host) => this.sources.processesOf(cluster, host),
          names: (uids) => userNames.of(uids),
          scheduler,
          visibility: this.#visibility,
        }),
        ...this.#makeIdleAnswers().reads,
        "/notes": { permission: "read", read: () => ({ notes: triggers.current.reporting.operations.notes.all() }) },
        "/forgery": {
          permission: "output",
          read: () => forgeryOf(this.sources.configs, triggersInForce(triggers.config)),
        },
        "/duty": { permission: "read", read: () => triggers.current.duty.answer() },
      },
      self: this.#makeSelfPort(),
      people: {
        config: () => this.people,
        store: new SqliteCredentialStore<Credential>({ file: join(stateDir, "people.sqlite"), clock, log: logger }),
        groups: new MachineGroups(systemClock),
        methods: signInMethods(() => this.people, systemClock, logger),
        schedulerJobs: () => scheduler.jobScope(this.#schedulers().map(({ name }) => name)),
        pages: () => signInPages(config.viewer.listen, triggers.config.notifications.link),
      },
    });
  }

  #makeIdleAnswers(): IdleAnswers {
    const { config, clock } = this.given;
    const { collector, triggers } = this;
    return new IdleAnswers({
      allocation: this.scheduler,
      explainer: this.#explainer,
      queries: this.#queries,
      clock,
      names: config["host-names"],
      shownTo: (caller) => {
        const owners = this.#visibility.ownersFor(caller);
        return (job) => this.#visibility.shown(job, owners);
      },
      jobOf: (parameters, caller) => visibleJob(this.jobs, parameters, this.#visibility.ownersFor(caller)),
      hosts: () => this.#hosts(),
      alerts: () => triggers.current.alerts(),
      triggers: () => triggers.current.triggers(false).triggers.map(({ name }) => name),
      notes: () => triggers.current.store.states.openNotes.values(),
      answerOf: (cluster) => {
        const view = collector.views().find(({ index }) => index.name === cluster);
        return view === undefined ? {} : collector.answerOf(view);
      },
    });
  }

  #makeSelfPort() {
    const { storage, clock } = this.given;
    const { collector, triggers, report, names } = this;
    return selfPort({
      version: readVersion(),
      sources: () => this.#sourcesHealth(),
      collector: () => collector.health(),
      triggers: () => triggers.current.health(),
      storage: () => [...storage.health(), ...(this.#recorder === undefined ? [] : [this.#recorder.health()])],
      triggersFault: () => triggers.fault,
      queries: () => this.#queryProcess.messages,
      reload: {
        messages: () => [
          ...report.messages(),
          ...names.messages(),
          ...this.#backup.messages(),
          ...this.#setAside(),
          ...upgradeFailure(),
          ...this.#pools.messages(),
        ],
        families: () => report.families(),
      },
      nowMs: () => clock.nowMs(),
    });
  }

  #makeBackup(): ScheduledBackup {
    const { config, file, stateDir, clock, logger } = this.given;
    return new ScheduledBackup({
      config: config.backup,
      timezone: config.notifications.timezone,
      file,
      stateDir,
      clock,
      logger,
    });
  }

  #makeWatchdog(): Watchdog {
    const { clock, logger } = this.given;
    const { triggers, sources } = this;
    return new Watchdog({
      url: () => triggers.config.watchdog,
      sources: () => sources.health(),
      triggers: () => triggers.current.health(),
      clock,
      logger,
    });
  }

  #logFiles(directory: string) {
    const { stateDir, logFiles = nodeLogFiles } = this.given;
    return logFiles(join(stateDir, directory));
  }

  #schedulers() {
    return this.sources.configs.filter((source) => source.type === "scheduler");
  }

  /** Names of the hosts of each cluster. */
  #hosts(): Map<string, string[]> {
    return new Map(this.collector.views().map((view) => [view.index.name, currentHosts(view)]));
  }

  /** With the number of hosts that each source reports. */
  #sourcesHealth() {
    const { collector, sources } = this;
    const hostsOf = (source: string) => {
      const summaries = collector.clustersOf(source).map((cluster) => collector.summary(cluster));
      return summaries.reduce((sum, summary) => sum + (summary?.hostsUp ?? 0) + (summary?.hostsDown ?? 0), 0);
    };
    return sources.health().map((health) => ({ ...health, hosts: hostsOf(health.name) }));
  }
}
