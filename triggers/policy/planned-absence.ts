/**
 * Hosts that are absent on purpose, according to files, commands or metrics of the site: nobody is notified of their alerts. If
 * a source fails, its last answer is used for 15 minutes; then alerts of its hosts are reported again.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import { hostTest } from "../../core/config/host-pattern.js";
import { hostKey } from "../../core/model/alerts/alert-place.js";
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

const FILE_EVERY_MS = 30_000;
const METRIC_EVERY_MS = 30_000;
export const COMMAND_LIMIT_MS = 30_000;
/** Longer than the command's own limit, because its error is more precise. */
const ANSWER_LIMIT_MS = 40_000;
const STOP_MS = 1_000;
/** Enough for 10,000 hosts, one per line. */
export const TEXT_BYTES_MAX = 2 ** 20;
const LINES_MAX = 100_000;
const ANSWER_KEPT_MS = 15 * 60_000;

/** A scheduler reports that a host is back before its gmond is heard, which sends a heartbeat every 20 s. */
const RETURN_MS = 25_000;
const WHY_LENGTH_MAX = 200;

/** Grate's own series, with the value 1 for silent hosts that are absent on purpose. */
export const PLANNED_ABSENCE = "planned_absence" satisfies OwnMetric;

/** Hosts named by the configured metrics. */
const RECORDED = "planned_absence:metrics" satisfies OwnMetric;

const SILENT = parseQuery("up == 0");
const NAMED_BEFORE = parseQuery(`${PLANNED_ABSENCE} == 1`);

export interface Absence {
  readonly hosts: string;
  readonly why: string;
}

/** @param text one host list with its reason per line: "node[01-04] new memory"; # starts a comment */
export function parseAbsences(text: string): Absence[] {
  return text
    .split("\n", LINES_MAX)
    .map((line) => line.replace(/#.*/, "").trim())
    .filter((line) => line !== "")
    .map((line) => {
      const [hosts = ""] = line.split(/\s/, 1);
      return { hosts, why: printable(line.slice(hosts.length).trim(), WHY_LENGTH_MAX) || "no reason given" };
    });
}

export interface AbsenceOptions {
  readonly config: PolicyConfig["planned-absence"];
  /** Further absences, for example from a scheduler. */
  readonly otherAbsenceReason?: ((cluster: string, host: string) => string | undefined) | undefined;
  /** @throws if the file cannot be read or is larger */
  readonly readText: (path: string, bytesMax: number) => Promise<string>;
  readonly runProcess: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Source {
  readonly config: Exclude<SourceConfig, { readonly metric: unknown }>;
  readonly name: string;
  absences: readonly (Absence & { readonly isHost: (name: string) => boolean })[];
  /** Monotonic time of the last answer. */
  goodMs: number;
  /** Why the source fails; "" if it works, undefined before the first answer. */
  fault: string | undefined;
  timer: Timer | undefined;
  process: RunningProcess | undefined;
}

export class PlannedAbsences implements Component {
  readonly #options: AbsenceOptions;
  readonly #sources: Source[];
  #byMetric: ReadonlySet<string> = new Set();
  /** Hosts that were absent at the last request, kept a little longer. Monotonic ms. */
  readonly #away = new Map<string, { readonly why: string; readonly untilMs: number }>();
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
              goodMs: options.clock.monotonicMs(),
              fault: undefined,
              timer: undefined,
              process: undefined,
            },
          ],
    );
  }

  /** Rules that record which hosts the metrics name. */
  get groups(): RuleGroup[] {
    const rules = this.#options.config.flatMap((config) =>
      "metric" in config ? [{ record: RECORDED, expr: config.metric }] : [],
    );
    return rules.length === 0 ? [] : [{ name: RECORDED, interval: METRIC_EVERY_MS, limit: 0, rules }];
  }

  /** Whether every source has answered or failed at least once. */
  get isKnown(): boolean {
    return this.#sources.every(({ fault }) => fault !== undefined);
  }

  async start(): Promise<void> {
    this.#running = true;
    await Promise.all(this.#sources.map((source) => this.#check(source)));
  }

  async stop(): Promise<void> {
    this.#running = false;
    for (const { timer, process } of this.#sources) {
      timer?.cancel();
      process?.terminate(STOP_MS);
    }
  }

  /** @param samples current ones of all recording rules */
  recorded(samples: Iterable<RecordedSample>): void {
    const hosts = new Set<string>();
    for (const { metric, value, labels } of samples) {
      if (metric === RECORDED && value > 0) hosts.add(hostKey(labels));
    }
    this.#byMetric = hosts;
  }

  /** @returns why the host is absent; undefined if it is not known to be */
  absenceReason(cluster: string, host: string): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const key = hostKey({ cluster, host });
    const why = this.#currentReason(cluster, host);
    if (why !== undefined) {
      this.#away.set(key, { why, untilMs: nowMs + RETURN_MS });
      return why;
    }
    const before = this.#away.get(key);
    if (before !== undefined && nowMs < before.untilMs) return before.why;
    this.#away.delete(key);
    return undefined;
  }

  #currentReason(cluster: string, host: string): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    for (const { config, absences, fault, goodMs } of this.#sources) {
      if (config.cluster !== undefined && config.cluster !== cluster) continue;
      if (fault && nowMs - goodMs > ANSWER_KEPT_MS) continue;
      const found = absences.find(({ isHost }) => isHost(host));
      if (found !== undefined) return found.why;
    }
    if (this.#byMetric.has(hostKey({ cluster, host }))) return PLANNED_ABSENCE;
    return this.#options.otherAbsenceReason?.(cluster, host);
  }

  /**
   * For conditions about whole clusters.
   * @param find returns the series for which a condition holds
   * @param maintenance hosts in maintenance; if they are switched off, that is not a power cut
   */
  *samples(find: (condition: Expression) => readonly Labels[], maintenance: PlannedAbsence): Generator<RecordedSample> {
    if (!this.isKnown) return;
    const before = new Set(find(NAMED_BEFORE));
    for (const labels of new Set([...before, ...find(SILENT)])) {
      const [cluster, host] = [labels.get("cluster"), labels.get("host")];
      const isAway = host !== "" && (this.absenceReason(cluster, host) ?? maintenance(cluster, host)) !== undefined;
      if (!isAway && !before.has(labels)) continue;
      yield { labels: { cluster, host }, metric: PLANNED_ABSENCE, value: Number(isAway) };
    }
  }

  /** Failing sources, one sentence each. */
  messages(): string[] {
    return this.#sources.flatMap(({ name, fault }) => (fault ? [faultText(name, fault)] : []));
  }

  async #check(source: Source): Promise<void> {
    const { clock } = this.#options;
    const { config } = source;
    // Reading from a dead mount may never end; no second read starts in the meantime.
    const late = clock.setTimer(
      () => this.#fail(source, `no answer within ${formatDuration(ANSWER_LIMIT_MS)}`),
      ANSWER_LIMIT_MS,
    );
    try {
      const absences = parseAbsences(await this.#read(source));
      source.absences = absences.map((absence) => ({ ...absence, isHost: hostTest([absence.hosts]) }));
      source.goodMs = clock.monotonicMs();
      source.fault = "";
    } catch (error) {
      this.#fail(source, messageOf(error));
    }
    late.cancel();
    if (!this.#running) return;
    source.timer = clock.setTimer(() => void this.#check(source), "file" in config ? FILE_EVERY_MS : config.every);
  }

  #fail(source: Source, fault: string): void {
    if (source.fault !== fault) this.#options.logger.warn(faultText(source.name, fault));
    source.fault = fault;
  }

  async #read(source: Source): Promise<string> {
    const { readText, runProcess } = this.#options;
    const { config } = source;
    if ("file" in config) return readText(config.file, TEXT_BYTES_MAX);
    source.process = runProcess({
      argv: config.command,
      env: {},
      timeoutMs: COMMAND_LIMIT_MS,
      dataBytesMax: TEXT_BYTES_MAX,
    });
    const { exitCode, signal, error, timedOut, stdout, stderr, isCut } = await source.process.result;
    source.process = undefined;
    if (error !== "") throw new Error(error);
    if (timedOut) throw new Error(`timed out after ${formatDuration(COMMAND_LIMIT_MS)}`);
    if (isCut) throw new Error(`it printed more than ${TEXT_BYTES_MAX} bytes`);
    if (exitCode !== 0) {
      const says = printable(stderr.trim(), WHY_LENGTH_MAX);
      throw new Error(`ended with ${signal ?? `code ${exitCode}`}${says === "" ? "" : `: ${says}`}`);
    }
    return stdout;
  }
}

function faultText(name: string, fault: string): string {
  const kept = formatDuration(ANSWER_KEPT_MS);
  return `planned-absence: ${name}: ${fault}; its last answer is used for ${kept}`;
}
