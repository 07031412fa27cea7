import { randomBytes } from "node:crypto";
import { type Clock, sleep } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import { getErrorMessage } from "../core/base/errors.js";
import { createRateLimitedLog, type Logger } from "../core/base/log.js";
import { readTextFile } from "../core/base/read-text-file.js";
import type { TextStore } from "../core/base/text-store.js";
import type { NamedHosts } from "../core/config/named-hosts.js";
import { ALLOCATED_BUT_IDLE } from "../core/jobs/conditions.js";
import type { Alert, AlertLabels } from "../core/model/alerts/alert.js";
import { getAlertHost } from "../core/model/alerts/alert-location.js";
import { isAboutCollector } from "../core/model/alerts/collector-alert.js";
import type { Note } from "../core/model/alerts/note.js";
import type { NearestToLimit, TriggerList } from "../core/model/alerts/trigger-info.js";
import type { ClusterView } from "../core/model/hosts/columns.js";
import { isOwnMetric } from "../core/model/hosts/own-metrics.js";
import type { Absence, Removal, RemovalChecks } from "../core/model/jobs/absence.js";
import { createProcessRunner, DEFAULT_PATH, type RunProcess } from "../core/process/process-runner.js";
import { withSockets } from "../core/process/socket-runner.js";
import type { Expression } from "../core/promql/ast.js";
import type { QueryData } from "../core/promql/data.js";
import { HostLabels } from "../core/promql/host-labels.js";
import { Labels } from "../core/promql/labels.js";
import { parseQuery } from "../core/promql/parse/parse.js";
import { type CommandHealth, CommandRunner } from "./actions/command-runner.js";
import { ManualRuns } from "./actions/manual-runs.js";
import { findMailReceiver, type TriggersConfig } from "./config.js";
import { DiskEstimates, withDiskEstimates } from "./disk/disk-estimates.js";
import { DutyRosters } from "./duty/duty-rosters.js";
import type { ReadShifts } from "./duty/shifts.js";
import { BlindSpots } from "./engine/blind-spots.js";
import { createHostConditionTest, evaluateCondition } from "./engine/condition.js";
import { type EngineHealth, SLICE_MS, TriggerEngine } from "./engine/engine.js";
import { findNearestToLimit } from "./engine/nearest.js";
import { generateRemovalSamples } from "./engine/removals.js";
import { Reporting } from "./engine/reporting.js";
import { SilentTogether } from "./engine/silent-together.js";
import { prepareTrigger, type Trigger, toTriggerInfo } from "./engine/trigger.js";
import { generateUnexpectedHostSamples } from "./engine/unexpected-hosts.js";
import { findMainJob, type HostAllocation, type IdleExplainer, withIdleCauses } from "./jobs/idle-explainer.js";
import { JobOwners } from "./jobs/job-owners/job-owners.js";
import { createRecentValuesReader } from "./notify/chart/recent-values.js";
import { createIncidentMessages } from "./notify/chat.js";
import { getSite } from "./notify/facts.js";
import { createReceiver } from "./notify/list.js";
import type { QueueHealth } from "./notify/notifier.js";
import type { Receiver } from "./notify/receiver.js";
import type { FindNode } from "./policy/out-of-service.js";
import { type AbsenceOptions, PlannedAbsences } from "./policy/planned-absence.js";
import { createClusterTotalRules, type RecordedSample, Recorder } from "./rules/recorder.js";
import { CurrentSeries, EVERYTHING } from "./series/current-series.js";
import { getReportDueMs, type KnownHost, listKnownHosts } from "./series/universe.js";
import { AlertStore, type JournalHealth } from "./state/alert-store.js";
import { INCIDENT_TIMING, type IncidentTiming } from "./state/evaluation.js";
import { EventFeed, type EventSink } from "./state/event-feed.js";
import type { OpenJournal } from "./state/journal.js";

/** What alerting needs to know about the hosts that schedulers have taken out of service. */
export interface SchedulerLookups {
  readonly findNode: FindNode;
  findAbsence(cluster: string, host: string): Absence | undefined;
  listRemovals(checks: RemovalChecks): readonly Removal[];
  /** Returns the reasons for drained hosts, as notes. */
  listDrainReasons(): readonly Note[];
}

export interface AlertingOptions {
  /** The configuration, which must already have been validated by findReferenceProblems. */
  readonly config: TriggersConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns all clusters, including the collector's own. */
  readonly views: () => readonly ClusterView[];
  /** Returns the hosts that the site has named. */
  readonly namedHosts: () => NamedHosts;
  readonly labels?: HostLabels;
  /** Data from before startup, for conditions that query a time range. */
  readonly history?: QueryData;
  readonly openJournal: OpenJournal;
  /** Long-term storage for events, beyond the in-memory buffer. */
  readonly eventSink?: EventSink;
  /** Overrides the configured receivers in tests. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
  readonly runProcess?: RunProcess;
  /** Environment variables for commands, in addition to their own `env`. Defaults to the standard PATH. */
  readonly environment?: () => Readonly<Record<string, string>>;
  readonly readText?: AbsenceOptions["readText"];
  /** Persistent cache for duty rosters. If absent, rosters are fetched again after each restart. */
  readonly dutyShifts?: TextStore;
  readonly readShifts?: ReadShifts;
  readonly scheduler?: SchedulerLookups;
  /** Options for idle job detection. Omitted if there can be no scheduler. */
  readonly idle?: {
    readonly allocation: HostAllocation;
    readonly explainer: Pick<IdleExplainer, "explain">;
    /** Records which jobs have already caused an email to their owner. */
    readonly mailed: TextStore;
    /** Overrides the configured mail transport in tests. */
    readonly mailTo?: (addresses: readonly string[]) => Receiver;
  };
  /** The journal is rewritten once it exceeds both this size and three times the size of its last snapshot. */
  readonly compactBytes?: number;
  /** Overrides the incident timing in tests. */
  readonly timing?: Partial<IncidentTiming>;
  /** An eight-character alphanumeric id that changes on every restart. */
  readonly run?: string;
}

export interface TriggerHealth extends EngineHealth {
  readonly journal: JournalHealth;
  readonly triggers: number;
  readonly pending: number;
  readonly firing: number;
  readonly receivers: readonly QueueHealth[];
  readonly commands: CommandHealth;
  /** Descriptions of the triggers that currently cannot fire, one line per trigger. */
  readonly blindSpots: readonly string[];
  /** Names of the triggers from packs that cannot fire because no source sends their metrics. */
  readonly triggersWithoutData: readonly string[];
  /** Informational messages, one line each. */
  readonly notes: readonly string[];
}

/**
 * Time allowed for running commands and pending emails to finish during shutdown. The whole shutdown must complete
 * within 5 s.
 */
const STOP_TIMEOUT_MS = 3_000;

const NO_RECEIVERS_MESSAGE = "nobody is notified of alerts: no receivers are configured";

/**
 * Turns the collector's values into notifications: the engine evaluates triggers, the store holds alerts, `reporting`
 * sends notifications, and the runner executes commands. After a restart, everything resumes from the journal.
 */
export class Alerting implements Component {
  readonly engine: TriggerEngine;
  readonly store: AlertStore;
  /** Manages incidents, silences, and user-initiated changes to them. */
  readonly reporting: Reporting;
  /** Resolves duty rosters to the people on duty. */
  readonly duty: DutyRosters;
  readonly #options: AlertingOptions;
  readonly #triggers: ReadonlyMap<string, Trigger>;
  readonly #receivers: ReadonlyMap<string, Receiver>;
  readonly #series: CurrentSeries;
  readonly #hosts: () => KnownHost[];
  readonly #recorder: Recorder;
  readonly #silentTogether: SilentTogether;
  readonly #disks: DiskEstimates;
  readonly #absences: PlannedAbsences;
  readonly #commands: CommandRunner;
  /** Runs commands that users request manually. */
  readonly manualRuns: ManualRuns;
  readonly #feed: EventFeed | undefined;
  readonly #owners: JobOwners | undefined;
  readonly #blindSpots: BlindSpots;
  #isRestored = false;
  #stopping: Promise<void> | undefined;
  /** Returns the series for which a condition held at the last evaluation. */
  readonly #find = (condition: Expression): readonly Labels[] =>
    this.#series.isReady ? evaluateCondition(condition, this.#series, EVERYTHING, this.#series.nowMs).holds : [];

  constructor(options: AlertingOptions) {
    const { config, clock, logger, views, eventSink: sink, labels = new HostLabels(), compactBytes } = options;
    const { run = randomBytes(4).toString("hex") } = options;
    const common = { clock, logger };
    const warnings = createRateLimitedLog(logger, clock);
    const timing = { ...INCIDENT_TIMING, ...options.timing };
    const triggers = new Map(config.triggers.map((trigger) => [trigger.name, prepareTrigger(trigger)]));
    this.#options = options;
    this.#triggers = triggers;
    const onRecorded = () => this.#feed?.wake();
    const store = new AlertStore({
      ...common,
      open: options.openJournal,
      onRecorded,
      ...(compactBytes && { compactBytes }),
    });
    this.store = store;
    this.#feed = sink && new EventFeed({ ...common, sink, ring: store.states.events, recorded: store });

    const series = new CurrentSeries(labels);
    this.#series = series;
    this.#hosts = () => [...listKnownHosts(views(), labels)];
    for (const { expression } of listConditions(config, triggers)) series.track(expression);
    this.#silentTogether = new SilentTogether(store.states);
    this.#disks = new DiskEstimates(series);
    this.#blindSpots = new BlindSpots(triggers, series, common);

    const runProcess = withEnvironment(options);
    const { scheduler, readText = readTextFile } = options;
    this.#absences = new PlannedAbsences({
      ...common,
      config: config["planned-absence"],
      findScheduledAbsence: (cluster, host) => scheduler?.findAbsence(cluster, host),
      getReportDueMs: (cluster, host) => getReportDueMs(views(), cluster, host),
      readText,
      runProcess,
    });
    const { dutyShifts = { load: () => "", save: () => {} } } = options;
    this.duty = new DutyRosters({ ...common, config, store: dutyShifts, readText, readShifts: options.readShifts });
    const groups = [...createClusterTotalRules(), ...(config.groups ?? []), ...this.#absences.groups];
    this.#recorder = new Recorder(groups, series, warnings);
    const allocation = options.idle?.allocation;
    this.#commands = new CommandRunner({
      ...common,
      store,
      commands: config.commands,
      resources: config.resources,
      run: runProcess,
      findAbsence: (cluster, host) => this.#absences.findAbsence(cluster, host),
      timezone: config.notifications.timezone,
      nodeName: (cluster, host) => allocation?.findNode(cluster, host)?.name,
      commandsByTrigger: new Map(
        [...triggers].filter(([, { run }]) => run.length > 0).map(([name, { run }]) => [name, run]),
      ),
      namedHosts: options.namedHosts,
    });
    this.#receivers = this.#createReceivers();
    this.#owners = createJobOwners(options, (receiver) => createReceiver(receiver, this.#createReceiverContext()));
    this.reporting = new Reporting({
      ...common,
      config,
      triggers,
      receivers: this.#receivers,
      store,
      timing,
      run,
      findExplanation: (cluster, host, noticedMs) => this.#absences.findExplanation(cluster, host, noticedMs),
      findNode: (cluster, host) => scheduler?.findNode(cluster, host),
      duty: this.duty,
      isAwaited: (incident) => this.#commands.hasUnfinishedCommands(incident),
      hosts: () => this.#hosts().map(({ labels }) => labels.toObject()),
      presence: () => this.#silentTogether.listPresence({ hosts: this.#hosts, find: this.#find }),
      drainReasons: () => scheduler?.listDrainReasons() ?? [],
      isCollectorTrigger: (name) => this.#isCollectorTrigger(name),
      isMeasuredElsewhere: ({ trigger, labels }) =>
        series.isMeasuredElsewhere(Labels.of(labels), triggers.get(trigger)?.metrics ?? []),
    });
    this.manualRuns = new ManualRuns({
      store,
      changes: this.reporting.changes,
      commands: config.commands,
      runner: this.#commands,
      nowMs: () => clock.nowMs(),
      hosts: () => this.#hosts().map(({ labels }) => labels.toObject()),
      getJobs: (cluster, host) => allocation?.getJobs(cluster, host) ?? [],
    });
    const findJobId = ({ cluster = "", host = "" }) => findMainJob(allocation?.getJobs(cluster, host) ?? [])?.id;
    this.engine = new TriggerEngine({
      isDrained: (cluster, host) =>
        this.#absences.findExplanation(cluster, host, Number.POSITIVE_INFINITY)?.drainedMs !== undefined,
      ...common,
      warnings,
      triggers,
      series,
      store,
      views,
      history: options.history,
      recorder: this.#recorder,
      commands: this.#commands,
      context: { ...timing, run, findJobId, findOutageIncident: (labels) => this.#silentTogether.findIncident(labels) },
      // Wait until absences and duty rosters are loaded, so that commands do not run on out-of-service hosts and
      // off-duty staff are not paged.
      isReady: () => this.#absences.isKnown && this.duty.isKnown,
      onEvaluated: (clusters) => this.#afterEvaluation(clusters),
    });
  }

  /** Whether all the series that a trigger reads describe the collector itself. */
  #isCollectorTrigger(name: string): boolean {
    const series = this.#series;
    const isCollectorMetric = (metric: string) => {
      const { holds } = evaluateCondition(parseQuery(metric), series, EVERYTHING, series.nowMs);
      return holds.length > 0 && holds.every((labels) => isAboutCollector(labels.toObject()));
    };
    const { metrics = [] } = this.#triggers.get(name) ?? {};
    return series.isReady && metrics.length > 0 && metrics.every((one) => isOwnMetric(one) && isCollectorMetric(one));
  }

  #createReceiverContext() {
    const { config, clock, logger, history } = this.#options;
    return {
      logger,
      clock,
      site: {
        ...getSite(config),
        isUnexpected: (cluster: string, host: string) => this.#options.namedHosts().isUnexpected(cluster, host),
      },
      recent: history && createRecentValuesReader(history),
      getRunbook: (name: string) => this.#triggers.get(name)?.runbook || undefined,
      alerts: () => this.alerts(),
    };
  }

  /**
   * Creates the receivers, wrapped so that their notifications explain why hosts are idle and when disks will be full.
   */
  #createReceivers(): ReadonlyMap<string, Receiver> {
    const { config, idle, logger } = this.#options;
    const context = this.#createReceiverContext();
    const baseReceivers =
      this.#options.receivers ??
      new Map(
        Object.entries(config.receivers).flatMap(([name, receiver]) => {
          if (receiver.type === "duty") return [];
          return [[name, createReceiver(receiver, { ...context, messages: createIncidentMessages(this.store, name) })]];
        }),
      );
    return new Map(
      [...baseReceivers].map(([name, receiver]) => {
        const explained = idle === undefined ? receiver : withIdleCauses(receiver, idle.explainer, logger);
        return [name, withDiskEstimates(explained, (labels) => this.#disks.get(labels))];
      }),
    );
  }

  /**
   * Restores the state and starts evaluating. Rejects if the journal exists but cannot be read. A journal that cannot
   * be written is only reported by health().
   */
  async start(): Promise<void> {
    this.store.open();
    this.#isRestored = true;
    await this.#resumeEventNumbering();
    this.store.begin();
    this.engine.restore();
    this.#commands.restore();
    this.reporting.restore();
    void this.#absences.start();
    void this.duty.start();
    this.#blindSpots.start();
    this.engine.start();
  }

  /**
   * Resumes event numbering after the newest archived event, so that numbers are never reused even if the journal is
   * lost.
   */
  async #resumeEventNumbering(): Promise<void> {
    const { eventSink, logger } = this.#options;
    try {
      const sequence = (await eventSink?.lastSequence?.()) ?? 0;
      if (this.store.replayed === 0 && sequence > 0) {
        logger.warn("the alert journal is missing: alerts whose conditions still hold will fire again");
      }
      this.store.advanceSequence(sequence);
    } catch (error) {
      // Carry on anyway: repeating event numbers is better than not evaluating triggers at all.
      logger.error({ error: getErrorMessage(error) }, "cannot read the newest event number from the archive");
    }
  }

  async stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    await this.#stopping;
  }

  async #stop(): Promise<void> {
    if (!this.engine.isRunning) return;
    this.engine.stop();
    await Promise.all([this.#absences.stop(), this.duty.stop()]);
    await Promise.all([
      this.#commands.stop(STOP_TIMEOUT_MS),
      this.reporting.stop(STOP_TIMEOUT_MS),
      this.#owners?.stop(STOP_TIMEOUT_MS),
    ]);
    this.store.close();
    if (this.#feed !== undefined)
      await Promise.race([this.#feed.stop(), sleep(this.#options.clock, STOP_TIMEOUT_MS / 3)]);
  }

  /**
   * Updates commands, absences, estimates and notifications after an evaluation.
   * @param clusters the clusters that sent a frame
   */
  #afterEvaluation(clusters: Iterable<string>): void {
    // Alerts without a cluster do not depend on a frame.
    for (const cluster of ["", ...clusters]) this.#commands.release(cluster);
    this.#commands.update(createHostConditionTest(this.#series));
    this.#absences.onRecorded(this.#recorder.samples());
    if (this.engine.hasHistory) this.#disks.update(this.#series.nowMs);
    this.reporting.update();
    this.#owners?.update(this.reporting.listReportable(ALLOCATED_BUT_IDLE));
    this.#blindSpots.update();
  }

  /** Returns all pending and firing alerts, along with each alert's recipients. */
  alerts(): Alert[] {
    const alerts = this.engine.alerts();
    const audience = this.reporting.createAudienceLookup();
    return alerts.map(({ forMs = 0, ...alert }) => {
      return { ...alert, audience: audience(alert, alert.activeAtMs + forMs) };
    });
  }

  /**
   * Returns a function that reports why a host in the cluster is out of service and must not be recommended. The
   * function returns undefined for hosts that are in service.
   */
  createOutOfServiceCheck(cluster: string): (host: string) => "absent" | "absence-unknown" | "maintenance" | undefined {
    if (!this.#absences.isKnown) return () => "absence-unknown";
    const hasAbsences = this.#options.config["planned-absence"].length > 0;
    const maintenance = this.reporting.createSilenceLookup(["maintenance"]);
    return (host) => {
      if (hasAbsences && this.#absences.findAbsence(cluster, host) !== undefined) return "absent";
      return maintenance(cluster, host) === undefined ? undefined : "maintenance";
    };
  }

  /**
   * Lists the triggers and recording rules.
   * @param withNearest whether to include how close each trigger is to its limit; this is computed for at most 10 ms,
   *   so later triggers may lack it
   */
  triggers(withNearest: boolean): TriggerList {
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    const hasTime = () => withNearest && this.#series.isReady && clock.monotonicMs() - startedMs < SLICE_MS;
    const triggers = [...this.#triggers.values()].map((trigger) =>
      toTriggerInfo(trigger, hasTime() ? this.#findNearest(trigger) : undefined),
    );
    return { triggers, receivers: this.#receivers.size, recordings: this.#recorder.listRules() };
  }

  #findNearest(trigger: Trigger): NearestToLimit | undefined {
    try {
      return findNearestToLimit(trigger, this.#series);
    } catch {
      // The engine counts and logs the error.
      return undefined;
    }
  }

  /**
   * Yields the series that Grate itself produces: results of recording rules, disk-full estimates, planned absences,
   * the state of the receivers, unexpected hosts, and hosts that went silent together.
   */
  *recordedSamples(): Iterable<Omit<RecordedSample, "value"> & { readonly value: number | string }> {
    yield* this.#recorder.samples();
    yield* this.#disks.samples();
    // Until the journal has been read, a receiver that is failing would appear to work.
    for (const { receiver, message } of this.#isRestored ? this.reporting.health() : []) {
      yield { labels: { receiver }, metric: "receiver_up", value: Number(message === "") };
      yield { labels: { receiver }, metric: "receiver_error", value: message };
    }
    const series = this.#series;
    if (!series.isReady) return;
    const find = this.#find;
    const maintenance = this.reporting.createSilenceLookup(["maintenance"]);
    yield* this.#absences.samples(find, maintenance);
    yield* generateRemovalSamples({
      listRemovals: (checks) => this.#options.scheduler?.listRemovals(checks) ?? [],
      series,
      maintenance,
      absenceReason: (cluster, host) => this.#absences.getAbsenceReason(cluster, host),
      events: () => this.store.states.events.all(),
    });
    const silenced = this.reporting.createSilenceLookup(["silence", "maintenance"]);
    const isPlanned = (labels: AlertLabels) => {
      const { cluster, host } = getAlertHost(labels);
      return (this.#absences.getAbsenceReason(cluster, host) ?? silenced(cluster, host, labels)) !== undefined;
    };
    const namedHosts = this.#options.namedHosts();
    yield* generateUnexpectedHostSamples(this.#hosts(), namedHosts, find);
    yield* this.#silentTogether.samples({
      hosts: this.#hosts,
      namedHosts,
      find,
      isPlanned,
      nowMs: this.#options.clock.nowMs(),
    });
  }

  health(): TriggerHealth {
    const active = [...this.store.states.allActive()];
    const pending = active.filter(({ state }) => state === "pending").length;
    return {
      ...this.engine.health(),
      journal: this.store.health(),
      triggers: this.#triggers.size,
      pending,
      firing: active.length - pending,
      receivers: this.reporting.health(),
      commands: this.#commands.health(),
      blindSpots: this.#blindSpots.lines,
      triggersWithoutData: this.#blindSpots.triggersWithoutData,
      notes: [
        ...(this.#receivers.size === 0 ? [NO_RECEIVERS_MESSAGE] : []),
        ...this.#recorder.messages(),
        ...this.#absences.messages(),
        ...this.duty.messages(),
        ...this.#commands.messages(),
      ],
    };
  }
}

/** Lists all conditions that are evaluated on each frame. The list determines which history must be retained. */
function listConditions({ commands }: TriggersConfig, triggers: ReadonlyMap<string, Trigger>) {
  const variants = [...triggers.values()].flatMap((trigger) => trigger.variants);
  const conditions = [
    ...variants.flatMap(({ when, recover }) => [when, recover]),
    ...Object.values(commands).map(({ verify }) => verify),
  ];
  return conditions.filter((condition) => condition !== undefined);
}

function withEnvironment({ runProcess, environment, clock }: AlertingOptions): RunProcess {
  const run = runProcess ?? withSockets(createProcessRunner(clock), clock);
  return (job) => run({ ...job, env: { ...(environment?.() ?? { PATH: DEFAULT_PATH }), ...job.env } });
}

/** Creates the component that emails job owners, or returns undefined if that is not configured. */
function createJobOwners(
  { idle, config: fullConfig, clock, logger }: AlertingOptions,
  createMailReceiver: (receiver: NonNullable<ReturnType<typeof findMailReceiver>>) => Receiver,
): JobOwners | undefined {
  const { receivers, triggers, "job-owners": config } = fullConfig;
  const copyReceiver = config && findMailReceiver(receivers, config.copy);
  if (idle === undefined || config === undefined || copyReceiver === undefined) return undefined;
  const {
    allocation,
    explainer,
    mailed,
    mailTo = (to: readonly string[]) => createMailReceiver({ ...copyReceiver, to: [...to] }),
  } = idle;
  const { forMs = 0 } = triggers.find(({ name }) => name === ALLOCATED_BUT_IDLE) ?? {};
  const common = { config, forMs, link: getSite(fullConfig).link, copies: copyReceiver.to, mailTo, clock, logger };
  return new JobOwners({ ...common, allocation, explainer, store: mailed });
}
