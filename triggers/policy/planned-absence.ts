import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import { compileHostPatterns } from "../../core/config/host-pattern.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { RuleGroup } from "../rules/rule-group.js";
import type { PolicyConfig } from "./config.js";
import type { PlannedAbsence } from "./suppression.js";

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

export interface Absence {
  readonly hosts: string;
  readonly why: string;
}

/**
 * Parses a list of absences.
 * @param text one host list and reason per line, such as "node[01-04] new memory"; # starts a comment
 */
export function parseAbsences(text: string): Absence[] {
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
  /** Looks up absences from other sources, such as a scheduler. */
  readonly otherAbsenceReason?: ((cluster: string, host: string) => string | undefined) | undefined;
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
  absences: readonly (Absence & { readonly isHost: (name: string) => boolean })[];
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
  readonly #recentlyAbsent = new Map<string, { readonly why: string; readonly untilMs: number }>();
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

  /** Returns the reason for the host's absence, or undefined if no absence is known. */
  getAbsenceReason(cluster: string, host: string): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const key = hostKey({ cluster, host });
    const why = this.#findReason(cluster, host);
    if (why !== undefined) {
      this.#recentlyAbsent.set(key, { why, untilMs: nowMs + RETURN_GRACE_MS });
      return why;
    }
    const previous = this.#recentlyAbsent.get(key);
    if (previous !== undefined && nowMs < previous.untilMs) return previous.why;
    this.#recentlyAbsent.delete(key);
    return undefined;
  }

  #findReason(cluster: string, host: string): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    for (const { config, absences, problem, lastSuccessMs } of this.#sources) {
      if (config.cluster !== undefined && config.cluster !== cluster) continue;
      if (problem && nowMs - lastSuccessMs > RESULT_RETENTION_MS) continue;
      const absence = absences.find(({ isHost }) => isHost(host));
      if (absence !== undefined) return absence.why;
    }
    if (this.#byMetric.has(hostKey({ cluster, host }))) return PLANNED_ABSENCE;
    return this.#options.otherAbsenceReason?.(cluster, host);
  }

  /**
   * Yields the planned_absence samples used by cluster-wide conditions.
   * @param find returns the series for which a condition holds
   * @param maintenance looks up hosts in maintenance, so that switching them off is not mistaken for a power outage
   */
  *samples(find: (condition: Expression) => readonly Labels[], maintenance: PlannedAbsence): Generator<RecordedSample> {
    if (!this.isKnown) return;
    const previous = new Set(find(PREVIOUSLY_ABSENT));
    for (const labels of new Set([...previous, ...find(SILENT)])) {
      const [cluster, host] = [labels.get("cluster"), labels.get("host")];
      const isAbsent =
        host !== "" && (this.getAbsenceReason(cluster, host) ?? maintenance(cluster, host)) !== undefined;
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

function formatProblem(name: string, problem: string): string {
  const retention = formatDuration(RESULT_RETENTION_MS);
  return `planned-absence: ${name}: ${problem}; its last result will be used for ${retention}`;
}
