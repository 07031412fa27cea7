import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import { toPortSender } from "../../../core/net/client-limit.js";
import { toPublicAlerts } from "../../../core/public/alerts.js";
import { toPublicStatus } from "../../../core/public/status.js";
import {
  type AlertsRequest,
  alertsResponse,
  type ChangesRequest,
  type DocumentFacts,
  DTD,
  formatJsonSchemas,
  type GangliaRequest,
  type MetadataRequest,
  metadataResponse,
  parseRequest,
  type QueryPortRequest,
  statusResponse,
  triggersResponse,
  writeChanges,
} from "../../../core/wire/query-port/index.js";
import type { PickSite } from "../../pick/survey.js";
import type { StatusReporter } from "../control-port/status-reporter.js";
import { type Selection, selectPath, selectServedSummaries } from "../ganglia/selection.js";
import type { AlertsPort, GangliaPort, StatePort } from "../ports.js";
import { readAlerts } from "../read-alerts.js";
import { ChangeTracker } from "./change-tracker.js";
import { FrameWaiters } from "./frame-waiters.js";
import { getClusterMetadata } from "./metadata.js";
import { PickHandler } from "./pick-handler.js";
import { createErrorResponse, type QueryPortResponse, toErrorResponse } from "./response.js";
import type { DataRequestPort } from "./series-handlers.js";

/** Number of matched path elements for each kind of selection. */
const DEPTHS: Readonly<Record<Selection["kind"], number>> = { all: 0, summaries: 1, cluster: 1, host: 2, metric: 3 };
const LEVELS = ["cluster", "host", "metric"] as const;

export interface RequestRouterOptions {
  readonly current: StatePort;
  readonly dataRequests: DataRequestPort;
  readonly pickSite: PickSite;
  readonly ganglia: GangliaPort;
  readonly alerts: AlertsPort;
  readonly reporter: StatusReporter;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Routes request lines in our own grammar to their handlers. The format is described in core/wire/query-port/FORMAT.md.
 */
export class RequestRouter {
  readonly #options: RequestRouterOptions;
  readonly #tracker: ChangeTracker;
  readonly #waiters: FrameWaiters;
  readonly #picks: PickHandler;

  constructor(options: RequestRouterOptions) {
    this.#options = options;
    // The tracker is created first, so that it sees each frame before the waiting clients request it.
    this.#tracker = new ChangeTracker(options.current);
    this.#waiters = new FrameWaiters(options.current, options.clock);
    this.#picks = new PickHandler({ ...options, site: options.pickSite, facts: () => this.#facts() });
  }

  /** Number of long-polling clients. */
  get waiting(): number {
    return this.#waiters.count;
  }

  /**
   * Parses and handles a request line. Never rejects: errors become error documents.
   * @param client the client's address, used to schedule clients fairly
   * @param signal ends a wait early, returning the state at that time, and cancels a query
   */
  async handle(line: string, signal: AbortSignal, client = ""): Promise<QueryPortResponse> {
    const request = parseRequest(line);
    if (request.verb === "fault") return createErrorResponse("bad-request", request.message);
    try {
      return await this.#dispatch(request, signal, client);
    } catch (error) {
      return toErrorResponse(error, request.verb, this.#options.logger);
    }
  }

  async #dispatch(request: QueryPortRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse> {
    switch (request.verb) {
      case "changes":
        return this.#handleChanges(request, signal, client);
      case "history":
      case "query":
      case "series":
      case "difference":
        return this.#options.dataRequests.handle(request, signal, client);
      case "pick":
        return this.#picks.handle(request, signal, client);
      case "metadata":
        return this.#handleMetadata(request);
      case "alerts":
        return this.#handleAlerts(request);
      case "triggers":
        return { build: () => triggersResponse.write(this.#facts(), this.#options.alerts.triggers(request.nearest)) };
      case "status":
        return { build: () => statusResponse.write(this.#facts(), toPublicStatus(this.#options.reporter.status())) };
      case "ganglia":
        return this.#handleGanglia(request);
      case "dtd":
        return { build: () => [DTD] };
      case "schema":
        return { build: () => [formatJsonSchemas()] };
    }
  }

  async #handleChanges(request: ChangesRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse> {
    const { current, alerts } = this.#options;
    const { since, cluster } = request;
    const knownFrame =
      since?.instance === current.instance && since.frame <= current.frameNumber ? since.frame : undefined;
    if (knownFrame !== undefined && !this.#hasChanges(knownFrame, cluster)) {
      await this.#waiters.wait(cluster, request.waitMs, signal, toPortSender(client));
    }
    const build = () => {
      const firing = new Map<string, number>();
      for (const alert of alerts.alerts()) {
        const { cluster } = alert.labels;
        if (alert.state === "firing" && cluster !== undefined) firing.set(cluster, (firing.get(cluster) ?? 0) + 1);
      }
      const summaries = selectServedSummaries(current.views(), current.reportedSummaries());
      return writeChanges(
        this.#facts(),
        this.#tracker.collectChanges(knownFrame, cluster, (name) => firing.get(name) ?? 0, summaries),
      );
    };
    return { build };
  }

  #hasChanges(sinceFrame: number, cluster: string | undefined): boolean {
    const { current } = this.#options;
    // Check the global frame number first, because changes made between frames may already have advanced a cluster's
    // frame number.
    if (current.frameNumber <= sinceFrame) return false;
    return current
      .views()
      .some((view) => view.frameNumber > sinceFrame && (cluster === undefined || cluster === view.index.name));
  }

  #handleMetadata({ cluster, hosts }: MetadataRequest): QueryPortResponse {
    const isRequested = (name: string) => cluster === undefined || cluster === name;
    return {
      build: () => {
        const views = this.#options.current.views().filter((view) => isRequested(view.index.name));
        return metadataResponse.write(this.#facts(), {
          clusters: views.map((view) => getClusterMetadata(view, hosts)),
        });
      },
    };
  }

  /**
   * Serves Ganglia documents for names that gmetad's grammar cannot express: those with slashes, question marks or
   * spaces. An unknown name is an error here, whereas gmetad's paths fall back to the parent level.
   */
  #handleGanglia({ path, summary }: GangliaRequest): QueryPortResponse {
    const { current, ganglia } = this.#options;
    const views = current.views();
    const depth = DEPTHS[selectPath(views, path, selectServedSummaries(views, current.reportedSummaries())).kind];
    if (depth < path.length) {
      const missing = `no ${LEVELS[depth]} ${quoteName(path[depth] ?? "")}`;
      return createErrorResponse("not-found", `${missing}, expected a name listed by the metadata verb`);
    }
    const query = { path, summary };
    return { key: ganglia.handle(query).key, build: () => ganglia.handle(query).build() };
  }

  async #handleAlerts(request: AlertsRequest): Promise<QueryPortResponse> {
    const alerts = await readAlerts(this.#options.alerts, request);
    return { build: () => alertsResponse.write(this.#facts(), toPublicAlerts(alerts)) };
  }

  #facts(): DocumentFacts {
    return { instance: this.#options.current.instance, nowMs: this.#options.clock.nowMs() };
  }
}
