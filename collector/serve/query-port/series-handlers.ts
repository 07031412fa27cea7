/** Answers questions about values over time: `history`, `query`, `series` and `difference`. */
import type { Clock } from "../../../core/base/clock.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import type { Logger } from "../../../core/base/log.js";
import { tooManyWaiting } from "../../../core/base/rejection.js";
import { inTime } from "../../../core/promql/run.js";
import type {
  DifferenceRequest,
  DocumentFacts,
  HistoryRequest,
  QueryRequest,
  SeriesRequest,
} from "../../../core/wire/query-port/index.js";
import { answerDifference } from "./difference-handler.js";
import { answerHistory } from "./history-handler.js";
import type { Asked, QuestionSources } from "./parsed-request.js";
import { answerQuery, answerSeries, answerWhere } from "./query-handlers.js";
import { type ExtensionAnswer, failureAnswer } from "./response.js";
import { writeInTurns } from "./write-in-turns.js";

/** One more than the viewer sends at once, to leave room for others. */
export const QUESTIONS_AT_ONCE = 3;
/** A page of charts sends about 40 at a time. */
export const WAITING_MAX = 200;

/** Asked by the collector itself, for `pick`. The answer is a JSON list with the hostKey of each host that meets the condition. */
interface WhereQuestion {
  readonly verb: "where";
  readonly expression: string;
}

export type Question = HistoryRequest | QueryRequest | SeriesRequest | DifferenceRequest | WhereQuestion;

export interface QuestionPort {
  /**
   * Never rejects: errors become error documents.
   * @param signal cancels the question
   * @param asker the client's address: clients take turns
   */
  answer(question: Question, signal: AbortSignal, asker: string): Promise<ExtensionAnswer>;
}

export interface QuestionOptions {
  /** Called for each question, which uses the result until it is answered. */
  readonly sources: () => QuestionSources;
  readonly facts: () => DocumentFacts;
  /** The longest that an answer may take. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class QuestionAnswers implements QuestionPort {
  readonly #options: QuestionOptions;
  /** Each question may take as much memory as its own limits allow. */
  readonly #limit = new FairLimit({
    atOnce: QUESTIONS_AT_ONCE,
    waitingMax: WAITING_MAX,
    tooMany: tooManyWaiting,
  });

  constructor(options: QuestionOptions) {
    this.#options = options;
  }

  async answer(question: Question, signal: AbortSignal, asker: string): Promise<ExtensionAnswer> {
    const { sources, facts, timeoutMs, clock, logger } = this.#options;
    const nowMs = clock.nowMs();
    const write = async (stopped: AbortSignal) =>
      writeInTurns(await documentOf(question, { ...sources(), nowMs, clock, signal: stopped, facts }), stopped);
    try {
      const chunks = await this.#limit.run(asker, () => inTime(write, clock, timeoutMs, signal));
      return { build: () => chunks };
    } catch (error) {
      return failureAnswer(error, question.verb, logger);
    }
  }
}

function documentOf(question: Question, asked: Asked): Promise<Iterable<string>> {
  if (question.verb === "history") return answerHistory(question, asked);
  if (question.verb === "difference") return answerDifference(question, asked);
  if (question.verb === "where") return answerWhere(question.expression, asked);
  return question.verb === "query" ? answerQuery(question, asked) : answerSeries(question, asked);
}
