/** A copy of the collector's recent data in another process. Answers PromQL and history requests. */
import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import type { Alert } from "../../../core/model/alerts/alert.js";
import { hostKey } from "../../../core/model/alerts/alert-place.js";
import type { Archive } from "../../../core/model/history/archive.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import type { CollectorConfig } from "../../config.js";
import { pastOf } from "../../history/history-sources.js";
import { Queries } from "../../history/queries.js";
import { RECORD } from "../../samples/log/log-records.js";
import { LogReplay } from "../../samples/log/log-replay.js";
import { Replay } from "../../samples/log/replay.js";
import { RecentWindow } from "../../samples/window/recent-window.js";
import { Clusters } from "../../state/clusters.js";
import type { QuestionSources, Site } from "./parsed-request.js";
import { QuestionAnswers } from "./series-handlers.js";

/** Data for queries besides samples. */
export interface QueryContext extends Partial<Pick<Site, "infra" | "zone">> {
  /** Active alerts. */
  readonly alerts: readonly Alert[];
  /** Labels of hosts from a scheduler, by hostKey; absent if unchanged. */
  readonly places?: ReadonlyMap<string, Readonly<Record<string, string>>> | undefined;
}

export interface ReplicaOptions {
  readonly config: Pick<CollectorConfig, "labels" | "limits" | "window-memory">;
  /** Of the collector. */
  readonly instance: string;
  /** See Clusters. */
  readonly lastReplayed: number;
  readonly archive: Archive;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The collector has already applied its limits. */
const UNLIMITED = Number.POSITIVE_INFINITY;
const LIMITS = { clusters: UNLIMITED, hosts: UNLIMITED, metrics: UNLIMITED, cells: UNLIMITED, silenceMsMax: UNLIMITED };

export class Replica {
  readonly questions: QuestionAnswers;
  readonly #options: ReplicaOptions;
  readonly #labels: HostLabels;
  #context: QueryContext = { alerts: [] };
  #log: LogReplay | undefined;
  /** The collector's data as of the latest record. */
  #sources: QuestionSources | undefined;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    const placeOf = (cluster: string, host: string) => this.#context.places?.get(hostKey({ cluster, host }));
    this.#labels = new HostLabels(options.config.labels);
    this.#labels.setPlaces({ placeOf });
    const { instance, clock, logger } = options;
    this.questions = new QuestionAnswers({
      sources: () => {
        if (this.#sources === undefined) throw new Error("BUG: a question comes before the first frame");
        return this.#sources;
      },
      facts: () => ({ instance, nowMs: clock.nowMs() }),
      timeoutMs: options.config.limits.queries.time,
      clock,
      logger,
    });
  }

  setContext({ alerts, places = this.#context.places, ...site }: QueryContext): void {
    if (places !== this.#context.places) this.#labels.changed();
    this.#context = { ...site, alerts, places };
  }

  /** Applies a record from a FrameFeed. */
  take(type: number, payload: Uint8Array): void {
    if (type === RECORD.checkpoint) this.#begin();
    this.#log?.onRecord(type, payload, 0);
  }

  /** Starts a new copy. Requests in progress keep the previous one. */
  #begin(): void {
    const { config, lastReplayed, archive, clock, logger } = this.#options;
    const clusters = new Clusters(LIMITS, logger);
    clusters.lastReplayed = lastReplayed;
    const window = new RecentWindow({ windowMs: 0, bytesMax: config["window-memory"], archiving: true });
    this.#log = new LogReplay(new Replay(clusters, window, () => ""));
    const alerts = () => this.#context.alerts;
    const series = pastOf({ clusters, window, archive, labels: this.#labels, alerts });
    const { series: seriesMax, samples: samplesMax, steps: stepsMax, time: timeoutMs } = config.limits.queries;
    const site = () => {
      const { infra = [], zone = "UTC" } = this.#context;
      return { views: [...clusters.tables()], infra, zone, samplesMax };
    };
    this.#sources = {
      history: series.history,
      site,
      queries: new Queries(series, clock, { seriesMax, samplesMax, stepsMax, timeoutMs }),
    };
  }
}
