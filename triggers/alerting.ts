/**
 * Connects the collector's values with the people who are notified: the engine evaluates triggers, the store keeps alerts,
 * `reporting` notifies people, and commands run. After a restart, everything continues from the journal.
 */
import { randomBytes } from "node:crypto";
import { type Clock, sleep } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import { messageOf } from "../core/base/errors.js";
import { type Logger, rateLimited } from "../core/base/log.js";
import { readTextFile } from "../core/base/read-text-file.js";
import type { TextStore } from "../core/base/text-store.js";
import { ALLOCATED_BUT_IDLE } from "../core/jobs/conditions.js";
import type { Alert } from "../core/model/alerts/alert.js";
import type { Note } from "../core/model/alerts/note.js";
import type { NearestToLimit, TriggerList } from "../core/model/alerts/trigger-info.js";
import type { ClusterView } from "../core/model/hosts/columns.js";
import { DEFAULT_PATH, processRunner, type RunProcess } from "../core/process/process-runner.js";
import { withSockets } from "../core/process/socket-runner.js";
import type { Expression } from "../core/promql/ast.js";
import type { QueryData } from "../core/promql/data.js";
import { HostLabels } from "../core/promql/host-labels.js";
import { Labels } from "../core/promql/labels.js";
import { type CommandHealth, CommandRunner } from "./actions/command-runner.js";
import { ByHand } from "./actions/manual-runs.js";
import { mailReceiverOf, type TriggersConfig } from "./config.js";
import { DiskEstimates, withDiskEstimates } from "./disk/disk-estimates.js";
import { DutyRosters } from "./duty/duty-rosters.js";
import type { ReadShifts } from "./duty/shifts.js";
import { BlindSpots } from "./engine/blind-spots.js";
import { evaluateCondition, hostConditions } from "./engine/condition.js";
import { type EngineHealth, SLICE_MS, TriggerEngine } from "./engine/engine.js";
import { nearestOf } from "./engine/nearest.js";
import { Reporting } from "./engine/reporting.js";
import { silentTogetherSamples } from "./engine/silent-together.js";
import { infoOf, prepareTrigger, type Trigger, variantFor } from "./engine/trigger.js";
import { type HostAllocation, type IdleExplainer, mainJob, withIdleCauses } from "./jobs/idle-explainer.js";
import { JobOwners } from "./jobs/job-owners/job-owners.js";
import { recentValues } from "./notify/chart/recent-values.js";
import { incidentMessages } from "./notify/chat.js";
import { siteOf } from "./notify/facts.js";
import { makeReceiver } from "./notify/list.js";
import type { QueueHealth } from "./notify/queue.js";
import type { Receiver } from "./notify/receiver.js";
import { type AbsenceOptions, PlannedAbsences } from "./policy/planned-absence.js";
import { clusterTotals, type RecordedSample, Recorder } from "./rules/recorder.js";
import { CurrentSeries, EVERYTHING } from "./series/current-series.js";
import { type KnownHost, knownHosts } from "./series/universe.js";
import { AlertStore, type JournalHealth } from "./state/alert-store.js";
import { INCIDENT_TIMING, type IncidentTiming } from "./state/evaluation.js";
import { EventFeed, type EventSink } from "./state/event-feed.js";
import type { OpenJournal } from "./state/journal.js";

export interface AlertingOptions {
  /** Must have passed relationFaults. */
  readonly config: TriggersConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  /** All clusters, including the collector's own. */
  readonly views: () => readonly ClusterView[];
  readonly labels?: HostLabels;
  /** Data from before the start, for conditions that look back. */
  readonly history?: QueryData;
  readonly openJournal: OpenJournal;
  /** Keeps events for longer than memory does. */
  readonly eventSink?: EventSink;
  /** Replaces those in the configuration; for tests. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
  readonly runProcess?: RunProcess;
  /** Environment of commands, in addition to their own `env`. Default: the usual PATH. */
  readonly environment?: () => Readonly<Record<string, string>>;
  readonly readText?: AbsenceOptions["readText"];
  /** Keeps duty rosters; without it, they are read again after each start. */
  readonly dutyShifts?: TextStore;
  readonly readShifts?: ReadShifts;
  readonly otherAbsenceReason?: AbsenceOptions["otherAbsenceReason"];
  /** The scheduler's reasons for drained hosts, as notes. */
  readonly drainReasons?: () => readonly Note[];
  /** Only if there may be a scheduler. */
  readonly idle?: {
    readonly allocation: HostAllocation;
    readonly explainer: Pick<IdleExplainer, "explain">;
    /** Remembers which jobs' owners have been mailed. */
    readonly mailed: TextStore;
    /** Replaces the configured way; for tests. */
    readonly mailTo?: (addresses: readonly string[]) => Receiver;
  };
  /** The journal is rewritten once it is larger than this, and than three times what is needed. */
  readonly compactBytes?: number;
  /** For tests. */
  readonly timing?: Partial<IncidentTiming>;
  /** Eight letters or digits, different after each start. */
  readonly run?: string;
}

export interface TriggerHealth extends EngineHealth {
  readonly journal: JournalHealth;
  readonly triggers: number;
  readonly pending: number;
  readonly firing: number;
  readonly receivers: readonly QueueHealth[];
  readonly commands: CommandHealth;
  /** Triggers that currently can never fire, one line each. */
  readonly blindSpots: readonly string[];
  /** Other things worth knowing, one line each. */
  readonly notes: readonly string[];
}

/** A clean stop may take 5 s in all; running commands and pending emails get this much of it. */
const STOP_MS = 3_000;

const REACHES_NOBODY = "nobody is notified of alerts: no receivers are configured";

export class Alerting implements Component {
  readonly engine: TriggerEngine;
  readonly store: AlertStore;
  /** Incidents, silences, and what people change about them. */
  readonly reporting: Reporting;
  /** Resolves duty rosters to the people on duty. */
  readonly duty: DutyRosters;
  readonly #options: AlertingOptions;
  readonly #triggers: ReadonlyMap<string, Trigger>;
  readonly #receivers: ReadonlyMap<string, Receiver>;
  readonly #series: CurrentSeries;
  readonly #hosts: () => KnownHost[];
  readonly #recorder: Recorder;
  readonly #disks: DiskEstimates;
  readonly #absences: PlannedAbsences;
  readonly #commands: CommandRunner;
  /** Runs commands for people. */
  readonly byHand: ByHand;
  readonly #feed: EventFeed | undefined;
  readonly #owners: JobOwners | undefined;
  readonly #blindSpots: BlindSpots;
  #stopping: Promise<void> | undefined;

  constructor(options: AlertingOptions) {
    const { config, clock, logger, views, eventSink: sink, labels = new HostLabels(), compactBytes } = options;
    const { run = randomBytes(4).toString("hex") } = options;
    const common = { clock, logger };
    const warnings = rateLimited(logger, clock);
    const timing = { ...INCIDENT_TIMING, ...options.timing };
    const triggers = new Map(config.triggers.map((trigger) => [trigger.name, prepareTrigger(trigger)]));
    this.#options = options;
    this.#triggers = triggers;
    const onRecorded = () => this.#feed?.poke();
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
    this.#hosts = () => [...knownHosts(views(), labels)];
    for (const { expression } of conditionsOf(config, triggers)) series.follow(expression);
    this.#disks = new DiskEstimates(series);
    this.#blindSpots = new BlindSpots(triggers, series, common);

    const runProcess = withEnvironment(options);
    const { otherAbsenceReason, readText = readTextFile } = options;
    this.#absences = new PlannedAbsences({
      ...common,
      config: config["planned-absence"],
      otherAbsenceReason,
      readText,
      runProcess,
    });
    const { dutyShifts = { load: () => "", save: () => {} } } = options;
    this.duty = new DutyRosters({ ...common, config, store: dutyShifts, readText, readShifts: options.readShifts });
    const absenceReason = (cluster: string, host: string) => this.#absences.absenceReason(cluster, host);
    const groups = [...clusterTotals(), ...(config.groups ?? []), ...this.#absences.groups];
    this.#recorder = new Recorder(groups, series, warnings);
    const allocation = options.idle?.allocation;
    this.#commands = new CommandRunner({
      ...common,
      store,
      commands: config.commands,
      resources: config.resources,
      run: runProcess,
      absenceReason,
      timezone: config.notifications.timezone,
      nodeName: (cluster, host) => allocation?.nodeOf(cluster, host)?.name ?? host,
      commandsOf: new Map([...triggers].filter(([, { run }]) => run.length > 0).map(([name, { run }]) => [name, run])),
      hostCount: (cluster) =>
        this.#hosts().filter(({ labels }) => cluster === undefined || labels.get("cluster") === cluster).length,
    });
    this.#receivers = this.#makeReceivers();
    this.#owners = ownersOf(options, (receiver) => makeReceiver(receiver, this.#receiverContext()));
    this.reporting = new Reporting({
      ...common,
      config,
      triggers,
      receivers: this.#receivers,
      store,
      timing,
      run,
      absenceReason,
      duty: this.duty,
      isAwaited: (incident) => this.#commands.isAwaited(incident),
      hosts: () => this.#hosts().map(({ labels }) => labels.toObject()),
      drainReasons: options.drainReasons ?? (() => []),
      isMeasuredElsewhere: ({ trigger, labels }) =>
        series.isMeasuredElsewhere(Labels.of(labels), triggers.get(trigger)?.metrics ?? []),
    });
    this.byHand = new ByHand({
      store,
      changes: this.reporting.changes,
      commands: config.commands,
      runner: this.#commands,
      nowMs: () => clock.nowMs(),
      hosts: () => this.#hosts().map(({ labels }) => labels.toObject()),
      jobsOf: (cluster, host) => allocation?.jobsOf(cluster, host) ?? [],
    });
    const jobOf = ({ cluster = "", host = "" }) => mainJob(allocation?.jobsOf(cluster, host) ?? [])?.id;
    this.engine = new TriggerEngine({
      ...common,
      warnings,
      triggers,
      series,
      store,
      views,
      history: options.history,
      recorder: this.#recorder,
      commands: this.#commands,
      context: { ...timing, run, jobOf },
      // Commands must not run on hosts that are out of service, and notifications must not wake people who are off duty.
      isReady: () => this.#absences.isKnown && this.duty.isKnown,
      onEvaluated: (clusters) => this.#followUp(clusters),
    });
  }

  #receiverContext() {
    const { config, clock, logger, history } = this.#options;
    return {
      logger,
      clock,
      site: siteOf(config),
      recent: history && recentValues(history),
      runbookOf: (name: string) => this.#triggers.get(name)?.runbook || undefined,
      alerts: () => this.alerts(),
    };
  }

  /** Their notifications say why hosts are idle and when disks will be full. */
  #makeReceivers(): ReadonlyMap<string, Receiver> {
    const { config, idle, logger } = this.#options;
    const context = this.#receiverContext();
    const plain =
      this.#options.receivers ??
      new Map(
        Object.entries(config.receivers).flatMap(([name, receiver]) => {
          if (receiver.type === "duty") return [];
          return [[name, makeReceiver(receiver, { ...context, messages: incidentMessages(this.store, name) })]];
        }),
      );
    return new Map(
      [...plain].map(([name, receiver]) => {
        const explained = idle === undefined ? receiver : withIdleCauses(receiver, idle.explainer, logger);
        return [name, withDiskEstimates(explained, (labels) => this.#disks.of(labels))];
      }),
    );
  }

  /** Rejects if the journal exists but cannot be read. If it cannot be written, only health() says so. */
  async start(): Promise<void> {
    this.store.open();
    await this.#continueNumbers();
    this.store.begin();
    this.engine.restore();
    this.#commands.restore();
    this.reporting.restore();
    void this.#absences.start();
    void this.duty.start();
    this.#blindSpots.start();
    this.engine.start();
  }

  /** Event numbers in the archive are never reused, even if the journal is lost. */
  async #continueNumbers(): Promise<void> {
    const { eventSink, logger } = this.#options;
    try {
      const sequence = (await eventSink?.lastSequence?.()) ?? 0;
      if (this.store.replayed === 0 && sequence > 0) {
        logger.warn("the journal of the triggers is missing: alerts that still hold will fire again");
      }
      this.store.numberAfter(sequence);
    } catch (error) {
      // Numbers may repeat, but that is better than no evaluation.
      logger.error({ error: messageOf(error) }, "cannot read the newest event number from the archive");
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
    await Promise.all([this.#commands.stop(STOP_MS), this.reporting.stop(STOP_MS), this.#owners?.stop(STOP_MS)]);
    this.store.close();
    if (this.#feed !== undefined) await Promise.race([this.#feed.stop(), sleep(this.#options.clock, STOP_MS / 3)]);
  }

  /** @param clusters that sent a frame */
  #followUp(clusters: Iterable<string>): void {
    // Alerts without a cluster do not depend on a frame.
    for (const cluster of ["", ...clusters]) this.#commands.release(cluster);
    this.#commands.update(hostConditions(this.#series));
    this.#absences.recorded(this.#recorder.samples());
    if (this.engine.hasHistory) this.#disks.update(this.#series.nowMs);
    this.reporting.update();
    this.#owners?.update(this.reporting.reportable(ALLOCATED_BUT_IDLE));
    this.#blindSpots.update();
  }

  /** All pending and firing alerts, and who is notified of each. */
  alerts(): Alert[] {
    const alerts = this.engine.alerts();
    const audience = this.reporting.audience();
    return alerts.map((alert) => {
      const trigger = this.#triggers.get(alert.trigger);
      const forMs = trigger === undefined ? 0 : variantFor(trigger, Labels.of(alert.labels)).forMs;
      return { ...alert, audience: audience(alert, alert.activeAtMs + forMs) };
    });
  }

  /** @returns a function that tells why a host of the cluster must not be recommended to anybody */
  outOfService(cluster: string): (host: string) => "absent" | "absence-unknown" | "maintenance" | undefined {
    if (!this.#absences.isKnown) return () => "absence-unknown";
    const hasAbsences = this.#options.config["planned-absence"].length > 0;
    const maintenance = this.reporting.silencedHosts(["maintenance"]);
    return (host) => {
      if (hasAbsences && this.#absences.absenceReason(cluster, host) !== undefined) return "absent";
      return maintenance(cluster, host) === undefined ? undefined : "maintenance";
    };
  }

  /** @param withNearest adds how close each trigger is to its limit, for as many as 10 ms allow */
  triggers(withNearest: boolean): TriggerList {
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    const hasTime = () => withNearest && this.#series.isReady && clock.monotonicMs() - startedMs < SLICE_MS;
    const triggers = [...this.#triggers.values()].map((trigger) =>
      infoOf(trigger, hasTime() ? this.#nearestOf(trigger) : undefined),
    );
    return { triggers, receivers: this.#receivers.size, recordings: this.#recorder.infos() };
  }

  #nearestOf(trigger: Trigger): NearestToLimit | undefined {
    try {
      return nearestOf(trigger, this.#series);
    } catch {
      // The engine counts and logs the error.
      return undefined;
    }
  }

  /**
   * Series that Grate produces: recording rules, when disks will be full, hosts on planned absence, hosts that fell silent
   * together.
   */
  *recorded(): Iterable<RecordedSample> {
    yield* this.#recorder.samples();
    yield* this.#disks.samples();
    const series = this.#series;
    if (!series.isReady) return;
    const find = (condition: Expression) => evaluateCondition(condition, series, EVERYTHING, series.nowMs).holds;
    yield* this.#absences.samples(find, this.reporting.silencedHosts(["maintenance"]));
    const silenced = this.reporting.silencedHosts(["silence", "maintenance"]);
    const isExpected = (cluster: string, host: string) =>
      (this.#absences.absenceReason(cluster, host) ?? silenced(cluster, host)) === undefined;
    yield* silentTogetherSamples({ hosts: this.#hosts(), find, isExpected, nowMs: this.#options.clock.nowMs() });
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
      notes: [
        ...(this.#receivers.size === 0 ? [REACHES_NOBODY] : []),
        ...this.#recorder.messages(),
        ...this.#absences.messages(),
        ...this.duty.messages(),
        ...this.#commands.messages(),
      ],
    };
  }
}

/** All conditions evaluated with each frame; the series keep the history that they look back at. */
function conditionsOf({ commands }: TriggersConfig, triggers: ReadonlyMap<string, Trigger>) {
  const variants = [...triggers.values()].flatMap((trigger) => trigger.variants);
  const conditions = [
    ...variants.flatMap(({ when, recover }) => [when, recover]),
    ...Object.values(commands).map(({ verify }) => verify),
  ];
  return conditions.filter((condition) => condition !== undefined);
}

function withEnvironment({ runProcess, environment, clock }: AlertingOptions): RunProcess {
  const run = runProcess ?? withSockets(processRunner(clock), clock);
  return (job) => run({ ...job, env: { ...(environment?.() ?? { PATH: DEFAULT_PATH }), ...job.env } });
}

/** @returns undefined if owners of jobs are not mailed */
function ownersOf(
  { idle, config: whole, clock, logger }: AlertingOptions,
  make: (receiver: NonNullable<ReturnType<typeof mailReceiverOf>>) => Receiver,
): JobOwners | undefined {
  const { receivers, triggers, "job-owners": config } = whole;
  const copy = config && mailReceiverOf(receivers, config.copy);
  if (idle === undefined || config === undefined || copy === undefined) return undefined;
  const { allocation, explainer, mailed, mailTo = (to: readonly string[]) => make({ ...copy, to: [...to] }) } = idle;
  const { forMs = 0 } = triggers.find(({ name }) => name === ALLOCATED_BUT_IDLE) ?? {};
  const common = { config, forMs, link: siteOf(whole).link, copies: copy.to, mailTo, clock, logger };
  return new JobOwners({ ...common, allocation, explainer, store: mailed });
}
