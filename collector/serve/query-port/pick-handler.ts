/** Answers `pick`. Anybody who can reach the port may ask, so whatever a request can make slow happens in turns, or elsewhere. */
import type { Clock } from "../../../core/base/clock.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { tooManyWaiting } from "../../../core/base/rejection.js";
import { Turns } from "../../../core/base/turns.js";
import { hostKey } from "../../../core/model/alerts/alert-place.js";
import { ipVersion } from "../../../core/net/access-list.js";
import {
  type DocumentFacts,
  type PickedHost,
  type PickRequest,
  pickAnswer,
} from "../../../core/wire/query-port/index.js";
import { Ranking, Recommendations } from "../../pick/ranking.js";
import { summaryOf } from "../../pick/reasons.js";
import { type Candidate, freeCores, type PickSite, type Selection, selectionOf, survey } from "../../pick/survey.js";
import type { ExtensionAnswer } from "./response.js";
import type { QuestionPort } from "./series-handlers.js";

export const MATCHING_AT_ONCE = 2;
/** As many as the port has connections. */
export const MATCHING_WAITING_MAX = 64;

export interface PickOptions {
  readonly site: PickSite;
  /** Evaluates `where`, outside this process. */
  readonly questions: QuestionPort;
  readonly facts: () => DocumentFacts;
  readonly clock: Clock;
  /** 0 to below 1. */
  readonly random?: () => number;
}

export class PickAnswers {
  readonly #options: PickOptions;
  readonly #recommendations = new Recommendations();
  readonly #matching = new FairLimit({
    atOnce: MATCHING_AT_ONCE,
    waitingMax: MATCHING_WAITING_MAX,
    tooMany: tooManyWaiting,
  });

  constructor(options: PickOptions) {
    this.#options = options;
  }

  /** @param client its address */
  async answer(request: PickRequest, signal: AbortSignal, client: string): Promise<ExtensionAnswer> {
    const { hosts, where, except } = request;
    let meeting: ReadonlySet<string> | undefined;
    if (where !== undefined) {
      const answer = await this.#options.questions.answer({ verb: "where", expression: where }, signal, client);
      if (answer.error !== undefined) return answer;
      meeting = new Set(JSON.parse([...answer.build()].join("")) as string[]);
    }
    const { isSelected, offersServers } =
      hosts === undefined ? selectionOf([]) : await this.#matching.run(client, () => this.#match(hosts));
    const skipped = new Set(except?.split(","));
    const exclusion: Selection["exclusion"] = (cluster, host) => {
      if (except !== undefined && skipped.has(host)) return "except";
      return meeting?.has(hostKey({ cluster, host })) === false ? "where" : undefined;
    };
    // The hosts are chosen when it is the client's turn to get a document.
    return { build: () => this.#choose(request, { isSelected, offersServers, exclusion }, client) };
  }

  /** A hostile pattern takes seconds for 10,000 hosts. */
  async #match(patterns: string): Promise<Selection> {
    const { site, clock } = this.#options;
    const { isSelected, offersServers } = selectionOf([patterns]);
    const selected = new Set<string>();
    const turns = new Turns(clock);
    for (const view of [...site.views()]) {
      for (let row = 0; row < view.rowCount; row++) {
        const name = view.index.host(row)?.name;
        if (name !== undefined && isSelected(name)) selected.add(name);
        const pause = turns.next();
        if (pause !== undefined) await pause;
      }
    }
    return { isSelected: (name) => selected.has(name), offersServers };
  }

  #choose(request: PickRequest, selection: Selection, client: string): Iterable<string> {
    const { site, facts, clock, random = Math.random } = this.#options;
    const { count, cores, memoryMb, gpus, by, isWhole } = request;
    const needs = { cores: cores ?? 1, memoryMb, gpus };
    const expected = this.#recommendations.expected(clock.monotonicMs());
    const ranking = new Ranking({ needs, by, count, expected, tieBreak: random });
    const { suitable, excluded } = survey(site, selection, needs, clock.nowMs(), (host) => ranking.offer(host));
    const hosts = ranking.best().map((one) => picked(one, cores));
    const taken = hosts.map(({ name, slots }) => ({ ...needs, host: name, ...(isWhole && { cores: slots }) }));
    this.#recommendations.add(client, taken, clock.monotonicMs());
    const summary = summaryOf(suitable, excluded);
    return pickAnswer.write(facts(), { hosts, summary, excluded: Object.fromEntries(excluded) });
  }
}

function picked(host: Candidate, slots = freeCores(host)): PickedHost {
  const { cluster, facts, load, cores, freeMemoryMb, freeGpus } = host;
  return {
    name: facts.name,
    address: ipVersion(facts.ip) === 0 ? facts.name : facts.ip,
    slots,
    cluster,
    load,
    cores,
    ...(Number.isFinite(freeMemoryMb) && { freeMemoryMb }),
    ...(Number.isFinite(freeGpus) && { freeGpus }),
  };
}
