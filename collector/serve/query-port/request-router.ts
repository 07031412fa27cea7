/** Answers the lines of our own grammar; their format is described in core/wire/query-port/FORMAT.md. */

import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { publicEvent } from "../../../core/model/alerts/alert.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import {
  type AlertsRequest,
  alertsAnswer,
  type ChangesRequest,
  type DocumentFacts,
  DTD,
  type ExtensionRequest,
  type GangliaRequest,
  jsonSchemas,
  type MetadataRequest,
  metadataAnswer,
  parseRequest,
  statusAnswer,
  triggersAnswer,
  writeChanges,
} from "../../../core/wire/query-port/index.js";
import type { PickSite } from "../../pick/survey.js";
import type { StatusReporter } from "../control-port/status-reporter.js";
import { type Selection, selectPath, servedSummaries } from "../ganglia/selection.js";
import type { AlertsPort, GangliaPort, StatePort } from "../ports.js";
import { ChangeTracker } from "./change-tracker.js";
import { FrameWaiters } from "./frame-waiters.js";
import { metadataOf } from "./metadata.js";
import { PickAnswers } from "./pick-handler.js";
import { type ExtensionAnswer, errorAnswer, failureAnswer } from "./response.js";
import type { QuestionPort } from "./series-handlers.js";

/** How many elements of a path were found. */
const DEPTHS: Readonly<Record<Selection["kind"], number>> = { all: 0, summaries: 1, cluster: 1, host: 2, metric: 3 };
const LEVELS = ["cluster", "host", "metric"] as const;

export interface ExtensionOptions {
  readonly current: StatePort;
  readonly questions: QuestionPort;
  readonly pickSite: PickSite;
  readonly ganglia: GangliaPort;
  readonly alerts: AlertsPort;
  readonly reporter: StatusReporter;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ExtensionAnswers {
  readonly #options: ExtensionOptions;
  readonly #tracker: ChangeTracker;
  readonly #waiters: FrameWaiters;
  readonly #picks: PickAnswers;

  constructor(options: ExtensionOptions) {
    this.#options = options;
    // The tracker comes first, so that it has seen a frame before waiting clients ask for it.
    this.#tracker = new ChangeTracker(options.current);
    this.#waiters = new FrameWaiters(options.current, options.clock);
    this.#picks = new PickAnswers({ ...options, site: options.pickSite, facts: () => this.#facts() });
  }

  /** Clients in a long poll. */
  get waiting(): number {
    return this.#waiters.count;
  }

  /**
   * Never rejects: errors become error documents.
   * @param asker the client's address: clients take turns
   * @param signal ends a wait early, with the state at that time, and cancels a query
   */
  async answer(line: string, signal: AbortSignal, asker = ""): Promise<ExtensionAnswer> {
    const request = parseRequest(line);
    if (request.verb === "fault") return errorAnswer("bad-request", request.message);
    try {
      return await this.#answer(request, signal, asker);
    } catch (error) {
      return failureAnswer(error, request.verb, this.#options.logger);
    }
  }

  async #answer(request: ExtensionRequest, signal: AbortSignal, asker: string): Promise<ExtensionAnswer> {
    switch (request.verb) {
      case "changes":
        return this.#changes(request, signal);
      case "history":
      case "query":
      case "series":
      case "difference":
        return this.#options.questions.answer(request, signal, asker);
      case "pick":
        return this.#picks.answer(request, signal, asker);
      case "metadata":
        return this.#metadata(request);
      case "alerts":
        return this.#alerts(request);
      case "triggers":
        return { build: () => triggersAnswer.write(this.#facts(), this.#options.alerts.triggers(request.nearest)) };
      case "status":
        return { build: () => statusAnswer.write(this.#facts(), this.#options.reporter.status()) };
      case "ganglia":
        return this.#ganglia(request);
      case "dtd":
        return { build: () => [DTD] };
      case "schema":
        return { build: () => [jsonSchemas()] };
    }
  }

  async #changes(request: ChangesRequest, signal: AbortSignal): Promise<ExtensionAnswer> {
    const { current, alerts } = this.#options;
    const { since, cluster } = request;
    const known = since?.instance === current.instance && since.frame <= current.frameNumber ? since.frame : undefined;
    if (known !== undefined && !this.#hasChanges(known, cluster)) {
      await this.#waiters.wait(cluster, request.waitMs, signal);
    }
    const build = () => {
      const firing = new Map<string, number>();
      for (const alert of alerts.alerts()) {
        const { cluster } = alert.labels;
        if (alert.state === "firing" && cluster !== undefined) firing.set(cluster, (firing.get(cluster) ?? 0) + 1);
      }
      const summaries = servedSummaries(current.views(), current.reportedSummaries());
      return writeChanges(
        this.#facts(),
        this.#tracker.changes(known, cluster, (name) => firing.get(name) ?? 0, summaries),
      );
    };
    return { build };
  }

  #hasChanges(sinceFrame: number, cluster: string | undefined): boolean {
    const { current } = this.#options;
    // A cluster may already count changes since then towards the next frame.
    if (current.frameNumber <= sinceFrame) return false;
    return current
      .views()
      .some((view) => view.frameNumber > sinceFrame && (cluster === undefined || cluster === view.index.name));
  }

  #metadata({ cluster, hosts }: MetadataRequest): ExtensionAnswer {
    const isAsked = (name: string) => cluster === undefined || cluster === name;
    return {
      build: () => {
        const views = this.#options.current.views().filter((view) => isAsked(view.index.name));
        return metadataAnswer.write(this.#facts(), { clusters: views.map((view) => metadataOf(view, hosts)) });
      },
    };
  }

  /**
   * Ganglia's documents for names that gmetad's grammar cannot express: those with slashes, question marks or blanks. An
   * unknown name is an error here, whereas gmetad's paths fall back to the level above.
   */
  #ganglia({ path, summary }: GangliaRequest): ExtensionAnswer {
    const { current, ganglia } = this.#options;
    const views = current.views();
    const found = DEPTHS[selectPath(views, path, servedSummaries(views, current.reportedSummaries())).kind];
    if (found < path.length) {
      const missing = `no ${LEVELS[found]} ${quoteName(path[found] ?? "")}`;
      return errorAnswer("not-found", `${missing}, expected one that the verb metadata names`);
    }
    const query = { path, summary };
    return { key: ganglia.answer(query).key, build: () => ganglia.answer(query).build() };
  }

  async #alerts(request: AlertsRequest): Promise<ExtensionAnswer> {
    const { alerts } = this.#options;
    const events = request.events > 0 ? (await alerts.events(request.events, request.before)).map(publicEvent) : [];
    return {
      build: () => {
        const [incidents, silences, notes] = [alerts.incidents(), alerts.silences(), alerts.notes()];
        return alertsAnswer.write(this.#facts(), { alerts: alerts.alerts(), incidents, silences, notes, events });
      },
    };
  }

  #facts(): DocumentFacts {
    return { instance: this.#options.current.instance, nowMs: this.#options.clock.nowMs() };
  }
}
