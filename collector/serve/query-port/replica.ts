import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import type { Alert } from "../../../core/model/alerts/alert.js";
import { hostKey } from "../../../core/model/alerts/alert-location.js";
import type { Archive } from "../../../core/model/history/archive.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import type { CollectorConfig } from "../../config.js";
import { createSeriesSource } from "../../history/history-sources.js";
import { Queries } from "../../history/queries.js";
import { RECORD } from "../../samples/log/log-records.js";
import { LogReplay } from "../../samples/log/log-replay.js";
import { Replay } from "../../samples/log/replay.js";
import { RecentWindow } from "../../samples/window/recent-window.js";
import { Clusters } from "../../state/clusters.js";
import type { DataSources, Site } from "./request-context.js";
import { SeriesHandlers } from "./series-handlers.js";

/** The data that queries need in addition to samples. */
export interface QueryContext extends Partial<Pick<Site, "infra" | "zone">> {
  /** Active alerts. */
  readonly alerts: readonly Alert[];
  /** Host labels from a scheduler, keyed by hostKey; absent if unchanged. */
  readonly places?: ReadonlyMap<string, Readonly<Record<string, string>>> | undefined;
}

export interface ReplicaOptions {
  readonly config: Pick<CollectorConfig, "labels" | "limits" | "window-memory">;
  /** The collector's instance ID. */
  readonly instance: string;
  /** See Clusters. */
  readonly lastReplayed: number;
  readonly archive: Archive;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The replica needs no limits, because the collector has already applied its own. */
const UNLIMITED = Number.POSITIVE_INFINITY;
const LIMITS = { clusters: UNLIMITED, hosts: UNLIMITED, metrics: UNLIMITED, cells: UNLIMITED, silenceMsMax: UNLIMITED };

/** A copy of the collector's recent data in another process. Serves PromQL and history requests. */
export class Replica {
  readonly dataRequests: SeriesHandlers;
  readonly #options: ReplicaOptions;
  readonly #labels: HostLabels;
  #context: QueryContext = { alerts: [] };
  #log: LogReplay | undefined;
  /** The collector's data as of the latest record. */
  #sources: DataSources | undefined;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    const getLabels = (cluster: string, host: string) => this.#context.places?.get(hostKey({ cluster, host }));
    this.#labels = new HostLabels(options.config.labels);
    this.#labels.setDynamicLabels({ getLabels });
    const { instance, clock, logger } = options;
    this.dataRequests = new SeriesHandlers({
      sources: () => {
        if (this.#sources === undefined) throw new Error("BUG: a request arrived before the first frame");
        return this.#sources;
      },
      facts: () => ({ instance, nowMs: clock.nowMs() }),
      timeoutMs: options.config.limits.queries.time,
      clock,
      logger,
    });
  }

  setContext({ alerts, places = this.#context.places, ...site }: QueryContext): void {
    if (places !== this.#context.places) this.#labels.invalidate();
    this.#context = { ...site, alerts, places };
  }

  /** Applies a record from a FrameFeed. */
  apply(type: number, payload: Uint8Array): void {
    if (type === RECORD.checkpoint) this.#begin();
    this.#log?.onRecord(type, payload, 0);
  }

  /** Starts a new copy of the data. Requests in progress continue to use the previous copy. */
  #begin(): void {
    const { config, lastReplayed, archive, clock, logger } = this.#options;
    const clusters = new Clusters(LIMITS, logger);
    clusters.lastReplayed = lastReplayed;
    const window = new RecentWindow({ windowMs: 0, bytesMax: config["window-memory"], archiving: true });
    this.#log = new LogReplay(new Replay(clusters, window, () => ""));
    const alerts = () => this.#context.alerts;
    const series = createSeriesSource({ clusters, window, archive, labels: this.#labels, alerts });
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
