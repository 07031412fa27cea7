import type { Clock } from "../../../core/base/clock.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { createQueueFullRejection } from "../../../core/base/rejection.js";
import { TimeSlicer } from "../../../core/base/time-slicer.js";
import { hostKey } from "../../../core/model/alerts/alert-location.js";
import { toPortSender } from "../../../core/net/client-limit.js";
import {
  type DocumentFacts,
  type PickedHost,
  type PickRequest,
  pickResponse,
} from "../../../core/wire/query-port/index.js";
import type { PickResponse } from "../../../core/wire/query-port/pick-response.js";
import { Ranking, Recommendations } from "../../pick/ranking.js";
import { summarizeExclusions } from "../../pick/reasons.js";
import {
  type Candidate,
  countFreeCores,
  createSelection,
  type PickSite,
  type Selection,
  surveyHosts,
} from "../../pick/survey.js";
import type { QueryPortResponse } from "./response.js";
import type { DataRequestPort } from "./series-handlers.js";

export const CONCURRENT_MATCHES_MAX = 2;
/** Maximum number of queued pattern matches, equal to the port's connection limit. */
export const WAITING_MATCHES_MAX = 64;

export interface PickOptions {
  readonly site: PickSite;
  /** Evaluates `where` conditions in a separate process. */
  readonly dataRequests: DataRequestPort;
  readonly facts: () => DocumentFacts;
  readonly clock: Clock;
  /** Returns a number in [0, 1). */
  readonly random?: () => number;
}

/**
 * Handles `pick` requests. Anyone who can reach the port may send one, so all potentially slow work either yields to
 * the event loop or runs in another process.
 */
export class PickHandler {
  readonly #options: PickOptions;
  readonly #recommendations = new Recommendations();
  readonly #matching = new FairLimit({
    concurrency: CONCURRENT_MATCHES_MAX,
    waitingMax: WAITING_MATCHES_MAX,
    tooMany: createQueueFullRejection,
  });

  constructor(options: PickOptions) {
    this.#options = options;
  }

  /**
   * Evaluates the request's conditions, chooses the hosts and looks up their addresses.
   * @param client the client's address
   */
  async handle(request: PickRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse> {
    const { hosts, where, except } = request;
    let matchingHosts: ReadonlySet<string> | undefined;
    if (where !== undefined) {
      const response = await this.#options.dataRequests.handle({ verb: "where", expression: where }, signal, client);
      if (response.error !== undefined) return response;
      matchingHosts = new Set(JSON.parse([...response.build()].join("")) as string[]);
    }
    const { isSelected, offersServers } =
      hosts === undefined
        ? createSelection([])
        : await this.#matching.run(toPortSender(client), () => this.#match(hosts));
    const skipped = new Set(except?.split(","));
    const exclusion: Selection["exclusion"] = (cluster, host) => {
      if (except !== undefined && skipped.has(host)) return "except";
      return matchingHosts?.has(hostKey({ cluster, host })) === false ? "where" : undefined;
    };
    const response = await this.#choose(request, { isSelected, offersServers, exclusion }, client);
    return { build: () => pickResponse.write(this.#options.facts(), response) };
  }

  /** Matches host patterns, yielding periodically, because a malicious pattern takes seconds for 10,000 hosts. */
  async #match(patterns: string): Promise<Selection> {
    const { site, clock } = this.#options;
    const { isSelected, offersServers } = createSelection([patterns]);
    const selected = new Set<string>();
    const slicer = new TimeSlicer(clock);
    for (const view of [...site.views()]) {
      for (let row = 0; row < view.rowCount; row++) {
        const name = view.index.host(row)?.name;
        if (name !== undefined && isSelected(name)) selected.add(name);
        const pause = slicer.next();
        if (pause !== undefined) await pause;
      }
    }
    return { isSelected: (name) => selected.has(name), offersServers };
  }

  async #choose(request: PickRequest, selection: Selection, client: string): Promise<PickResponse> {
    const { site, clock, random = Math.random } = this.#options;
    const { count, cores, memoryMb, gpus, by, isWhole } = request;
    const needs = { cores: cores ?? 1, memoryMb, gpus };
    const expected = this.#recommendations.expected(clock.monotonicMs());
    const ranking = new Ranking({ needs, by, count, expected, tieBreak: random });
    const { suitable, excluded } = surveyHosts(site, selection, needs, clock.nowMs(), (host) => ranking.offer(host));
    const best = ranking.best();
    const hosts = best.map((host) => toPickedHost(host, cores));
    const reserved = hosts.map(({ name, slots }) => ({ ...needs, host: name, ...(isWhole && { cores: slots }) }));
    this.#recommendations.add(client, reserved, clock.monotonicMs());
    const summary = summarizeExclusions(suitable, excluded);
    const addresses = await Promise.all(best.map(({ target }) => site.addresses.resolve(target)));
    const resolved = hosts.map((host, i) => ({ ...host, address: addresses[i] ?? host.name }));
    return { hosts: resolved, summary, excluded: Object.fromEntries(excluded) };
  }
}

function toPickedHost(host: Candidate, slots = countFreeCores(host)): PickedHost {
  const { target, load, cores, freeMemoryMb, freeGpus } = host;
  return {
    name: target.host,
    address: target.host,
    slots,
    cluster: target.cluster,
    load,
    cores,
    ...(Number.isFinite(freeMemoryMb) && { freeMemoryMb }),
    ...(Number.isFinite(freeGpus) && { freeGpus }),
  };
}
