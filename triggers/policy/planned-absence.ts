import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import { compileHostPatterns, expandHosts } from "../../core/config/host-pattern.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import { type Absence, explains } from "../../core/model/jobs/absence.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { RuleGroup } from "../rules/rule-group.js";
import type { PolicyConfig } from "./config.js";
import type { SilencedHostLookup } from "./suppression.js";

type SourceConfig = PolicyConfig["planned-absence"][number];

const FILE_INTERVAL_MS = 30_000;
const METRIC_INTERVAL_MS = 30_000;
export const COMMAND_TIMEOUT_MS = 30_000;
/**
 * Timeout for reading a source. It is longer than the command timeout, because a command timeout produces a more
 * precise error message.
 */
const READ_TIMEOUT_MS = 40_000;
const STOP_GRACE_MS = 1_000;
/** Maximum size of an absence list. This is enough for 10,000 hosts, one per line. */
export const TEXT_BYTES_MAX = 2 ** 20;
const LINES_MAX = 100_000;
const RESULT_RETENTION_MS = 15 * 60_000;

/**
 * Grace period after an absence ends. A scheduler reports that a host is back before any data arrives from its gmond,
 * which sends a heartbeat every 20 s.
 */
const RETURN_GRACE_MS = 25_000;
const REASON_LENGTH_MAX = 200;

/** Name of the built-in series that has the value 1 for silent hosts with a planned absence. */
export const PLANNED_ABSENCE = "planned_absence" satisfies OwnMetric;

/** Name of the series that records which hosts the configured metrics mark as absent. */
const RECORDED_METRIC = "planned_absence:metrics" satisfies OwnMetric;

const SILENT = parseQuery("up == 0");
const PREVIOUSLY_ABSENT = parseQuery(`${PLANNED_ABSENCE} == 1`);

/** Matches the reasons of listed hosts that are merely drained, as in the output of `sinfo --format="%N %T"`. */
const DRAIN_REASON = /^drain(?:ed|ing)?\b/i;

export interface AbsenceLine {
  readonly hosts: string;
  readonly why: string;
}

/**
 * Parses a list of absences.
 * @param text one host list and reason per line, such as "node[01-04] new memory"; # starts a comment
 */
export function parseAbsences(text: string): AbsenceLine[] {
  return text
    .split("\n", LINES_MAX)
    .map((line) => line.replace(/#.*/, "").trim())
    .filter((line) => line !== "")
    .map((line) => {
      const [hosts = ""] = line.split(/\s/, 1);
      return { hosts, why: printable(line.slice(hosts.length).trim(), REASON_LENGTH_MAX) || "no reason given" };
    });
}

export interface AbsenceOptions {
  readonly config: PolicyConfig["planned-absence"];
  /** Looks up the absences that a scheduler reports. */
  readonly findScheduledAbsence: (cluster: string, host: string) => Absence | undefined;
  /** Returns when the host's next report is or was due, in epoch ms; undefined if the host is unknown. */
  readonly getReportDueMs: (cluster: string, host: string) => number | undefined;
  /**
   * Reads a text file.
   * @throws if the file cannot be read or exceeds the limit
   */
  readonly readText: (path: string, bytesMax: number) => Promise<string>;
  readonly runProcess: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Source {
  readonly config: Exclude<SourceConfig, { readonly metric: unknown }>;
  readonly name: string;
  absences: readonly (AbsenceLine & { readonly isHost: (name: string) => boolean })[];
  /**
   * When each drained host was first listed, in epoch ms; undefined before the first result. The time is 0 for the
   * hosts of the first result.
   */
  drainedMs: ReadonlyMap<string, number> | undefined;
  /** Monotonic time of the last successful read. */
  lastSuccessMs: number;
  /** Why the source is failing; "" if it is healthy, or undefined before the first result. */
  problem: string | undefined;
  timer: Timer | undefined;
  process: RunningProcess | undefined;
}

/**
 * Tracks hosts that are intentionally absent, according to the site's files, commands or metrics. Notifications for
 * these hosts are suppressed. If a source fails, its last result is used for 15 minutes, after which alerts for its
 * hosts are reported again.
 */
export class PlannedAbsences implements Component {
  readonly #options: AbsenceOptions;
  readonly #sources: Source[];
  #byMetric: ReadonlySet<string> = new Set();
  /** Hosts that were absent at the last lookup, retained for a grace period. Times are monotonic ms. */
  readonly #recentlyAbsent = new Map<string, { readonly absence: Absence; readonly untilMs: number }>();
  #running = false;

  constructor(options: AbsenceOptions) {
    this.#options = options;
    this.#sources = options.config.flatMap((config) =>
      "metric" in config
        ? []
        : [
            {
              config,
              name: "file" in config ? config.file : (config.command[0] as string),
              absences: [],
              drainedMs: undefined,
              lastSuccessMs: options.clock.monotonicMs(),
              problem: undefined,
              timer: undefined,
              process: undefined,
            },
          ],
    );
  }

  /** Recording rules that track which hosts the configured metrics mark as absent. */
  get groups(): RuleGroup[] {
    const rules = this.#options.config.flatMap((config) =>
      "metric" in config ? [{ record: RECORDED_METRIC, expr: config.metric }] : [],
    );
    return rules.length === 0 ? [] : [{ name: RECORDED_METRIC, interval: METRIC_INTERVAL_MS, limit: 0, rules }];
  }

  /** Whether every source has been tried at least once, successfully or not. */
  get isKnown(): boolean {
    return this.#sources.every(({ problem }) => problem !== undefined);
  }

  async start(): Promise<void> {
    this.#running = true;
    await Promise.all(this.#sources.map((source) => this.#check(source)));
  }

  async stop(): Promise<void> {
    this.#running = false;
    for (const { timer, process } of this.#sources) {
      timer?.cancel();
      process?.terminate(STOP_GRACE_MS);
    }
  }

  /**
   * Updates the set of hosts that are absent according to metrics.
   * @param samples the current samples of all recording rules
   */
  onRecorded(samples: Iterable<RecordedSample>): void {
    const hosts = new Set<string>();
    for (const { metric, value, labels } of samples) {
      if (metric === RECORDED_METRIC && value > 0) hosts.add(hostKey(labels));
    }
    this.#byMetric = hosts;
  }

  /** Returns the reason if the host's silence is planned, or undefined if it should be reporting. */
  getAbsenceReason(cluster: string, host: string): string | undefined {
    return this.findExplanation(cluster, host, Number.POSITIVE_INFINITY)?.reason;
  }

  /**
   * Returns the absence that explains a problem of the host, if any.
   * @param noticedMs when silence or idleness was noticed, in epoch ms; undefined for any other problem
   */
  findExplanation(cluster: string, host: string, noticedMs: number | undefined): Absence | undefined {
    const absence = this.findAbsence(cluster, host);
    if (absence === undefined) return undefined;
    // Silence is noticed minutes after it began, and the scheduler may have drained the host in between.
    const sinceMs = noticedMs && Math.min(noticedMs, this.#options.getReportDueMs(cluster, host) ?? 0);
    return explains(absence, sinceMs) ? absence : undefined;
  }

  /** Returns why the host is out of service, regardless of what that explains. */
  findAbsence(cluster: string, host: string): Absence | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const key = hostKey({ cluster, host });
    const absence = this.#findCurrent(cluster, host);
    const previous = this.#recentlyAbsent.get(key);
    // A host that is still drained after its reboot needs the grace period too.
    const hasEnded = absence === undefined || (isDrain(absence) && !isDrain(previous?.absence));
    if (hasEnded && previous !== undefined && nowMs < previous.untilMs) return previous.absence;
    if (absence === undefined) this.#recentlyAbsent.delete(key);
    else this.#recentlyAbsent.set(key, { absence, untilMs: nowMs + RETURN_GRACE_MS });
    return absence;
  }

  #findCurrent(cluster: string, host: string): Absence | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const scheduled = this.#options.findScheduledAbsence(cluster, host);
    let listedDrain: Absence | undefined;
    for (const { config, absences, drainedMs, problem, lastSuccessMs } of this.#sources) {
      if (config.cluster !== undefined && config.cluster !== cluster) continue;
      if (problem && nowMs - lastSuccessMs > RESULT_RETENTION_MS) continue;
      const { why: reason } = absences.find(({ isHost }) => isHost(host)) ?? {};
      if (reason === undefined) continue;
      if (!DRAIN_REASON.test(reason)) return { reason };
      listedDrain ??= { reason, drainedMs: drainedMs?.get(host) ?? drainedMs?.get(host.split(".")[0] ?? "") ?? 0 };
    }
    // A metric may merely repeat the scheduler's drain, which must not turn the drain into a plan.
    if (this.#byMetric.has(hostKey({ cluster, host })) && !isDrain(scheduled)) return { reason: PLANNED_ABSENCE };
    return scheduled ?? listedDrain;
  }

  /**
   * Yields the planned_absence samples used by cluster-wide conditions.
   * @param find returns the series for which a condition holds
   * @param maintenance looks up hosts in maintenance, so that switching them off is not mistaken for a power outage
   */
  *samples(
    find: (condition: Expression) => readonly Labels[],
    maintenance: SilencedHostLookup,
  ): Generator<RecordedSample> {
    if (!this.isKnown) return;
    const previous = new Set(find(PREVIOUSLY_ABSENT));
    for (const labels of new Set([...previous, ...find(SILENT)])) {
      const [cluster, host] = [labels.get("cluster"), labels.get("host")];
      const isAbsent =
        host !== "" &&
        (this.getAbsenceReason(cluster, host) ?? maintenance(cluster, host, labels.toObject())) !== undefined;
      if (!isAbsent && !previous.has(labels)) continue;
      yield { labels: { cluster, host }, metric: PLANNED_ABSENCE, value: Number(isAbsent) };
    }
  }

  /** Returns a one-sentence warning for each failing source. */
  messages(): string[] {
    return this.#sources.flatMap(({ name, problem }) => (problem ? [formatProblem(name, problem)] : []));
  }

  async #check(source: Source): Promise<void> {
    const { clock } = this.#options;
    const { config } = source;
    // A read from an unresponsive mount may hang forever, so do not start another one while it is pending.
    const timeout = clock.setTimer(
      () => this.#fail(source, `no response within ${formatDuration(READ_TIMEOUT_MS)}`),
      READ_TIMEOUT_MS,
    );
    try {
      const absences = parseAbsences(await this.#read(source));
      source.absences = absences.map((absence) => ({ ...absence, isHost: compileHostPatterns([absence.hosts]) }));
      source.drainedMs = updateDrainTimes(source.drainedMs, absences, clock.nowMs());
      source.lastSuccessMs = clock.monotonicMs();
      source.problem = "";
    } catch (error) {
      this.#fail(source, getErrorMessage(error));
    }
    timeout.cancel();
    if (!this.#running) return;
    source.timer = clock.setTimer(() => void this.#check(source), "file" in config ? FILE_INTERVAL_MS : config.every);
  }

  #fail(source: Source, problem: string): void {
    if (source.problem !== problem) this.#options.logger.warn(formatProblem(source.name, problem));
    source.problem = problem;
  }

  async #read(source: Source): Promise<string> {
    const { readText, runProcess } = this.#options;
    const { config } = source;
    if ("file" in config) return readText(config.file, TEXT_BYTES_MAX);
    source.process = runProcess({
      argv: config.command,
      env: {},
      timeoutMs: COMMAND_TIMEOUT_MS,
      dataBytesMax: TEXT_BYTES_MAX,
    });
    const { exitCode, signal, error, timedOut, stdout, stderr, isCut } = await source.process.result;
    source.process = undefined;
    if (error !== "") throw new Error(error);
    if (timedOut) throw new Error(`timed out after ${formatDuration(COMMAND_TIMEOUT_MS)}`);
    if (isCut) throw new Error(`output exceeds ${TEXT_BYTES_MAX} bytes`);
    if (exitCode !== 0) {
      const output = printable(stderr.trim(), REASON_LENGTH_MAX);
      throw new Error(`exited with ${signal ?? `code ${exitCode}`}${output === "" ? "" : `: ${output}`}`);
    }
    return stdout;
  }
}

const isDrain = (absence: Absence | undefined) => absence?.drainedMs !== undefined;

/** Computes Source.drainedMs for a new result. Hosts beyond LINES_MAX get no time, like those of the first result. */
function updateDrainTimes(before: Source["drainedMs"], lines: readonly AbsenceLine[], nowMs: number) {
  const times = new Map<string, number>();
  for (const { hosts, why } of lines) {
    if (!DRAIN_REASON.test(why) || times.size >= LINES_MAX) continue;
    for (const host of expandHosts(hosts, LINES_MAX) ?? [])
      times.set(host, before === undefined ? 0 : (before.get(host) ?? nowMs));
  }
  return times;
}

function formatProblem(name: string, problem: string): string {
  const retention = formatDuration(RESULT_RETENTION_MS);
  return `planned-absence: ${name}: ${problem}; its last result will be used for ${retention}`;
}
