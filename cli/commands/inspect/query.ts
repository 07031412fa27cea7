/** `grate query`. */
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, UsageError } from "../../../core/base/errors.js";
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import type { Expression } from "../../../core/promql/ast.js";
import { QueryError } from "../../../core/promql/error.js";
import { type UnknownName, unknownNameMessage, unknownNames } from "../../../core/promql/parse/names.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { QueryResult } from "../../../core/wire/query-port/query.js";
import { instantMs, NOW, type TimePoint } from "../../../core/wire/query-port/request.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import type { ExpressionQuery } from "../../../viewer/client/client.js";
import type { QueryClient } from "../../../viewer/client/query-client.js";
import { printable, textWidth } from "../../terminal/printable.js";
import { metricsSent } from "../metrics-sent.js";
import { asDuration, asTime, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatResult } from "./query-result.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .argument("<expression>", "for example load_one / cpu_num > 1")
      .addOption(new Option("--from <time>", "start of a range; prints a chart instead of a table").argParser(asTime))
      .addOption(
        new Option("--to <time>", "end of the range, or the time to evaluate (default: now)").argParser(asTime),
      )
      .addOption(
        new Option("--step <duration>", "time between two points of a range (default: 1/60 of it)").argParser(
          asDuration,
        ),
      ),
  examples: [
    "grate query 'topk(5, load_one)'",
    "grate query 'avg by (cluster) (cpu_idle)' --from -1d",
    "grate query 'cpu_temp > 70' --from -2h --to -1h --step 1m --json",
    "grate query 'up == 0' --no-header | awk '{ print $3 }'",
  ],
  run: query,
};

export interface QueryOptions extends TerminalOptions {
  readonly from?: TimePoint;
  readonly to?: TimePoint;
  /** ms */
  readonly step?: number;
}

/** Number of points in a range without --step; a terminal has room for them. */
const POINTS = 60;

export async function query(expression: string, options: QueryOptions): Promise<void> {
  const question = questionOf(expression, options);
  const asked = ask(options, (client, signal) => client.query(question, signal));
  const result = await asked.catch((error: unknown) => {
    throw error instanceof QueryError ? explained(error, expression) : error;
  });
  const lines = formatResult(
    inOrder(result, parseQuery(expression)),
    question.start !== undefined,
    outputOptions(options),
  );
  printLines(lines);
  if (lines.length === 0 && options.header) {
    const [unknown] = await ask(options, (client, signal) => unknownIn(expression, client, signal));
    process.stderr.write(`grate: ${unknown === undefined ? "no series has a value" : unknownNameMessage(unknown)}\n`);
  }
}

/** Sorts by name and labels, node2 before node10, unless the expression defines an order. */
export function inOrder(result: QueryResult, expression: Expression): QueryResult {
  const { value } = result;
  if (hasOrder(expression)) return result;
  if (value.kind === "vector") return { ...result, value: { ...value, series: value.series.toSorted(byName) } };
  if (value.kind === "matrix") return { ...result, value: { ...value, series: value.series.toSorted(byName) } };
  return result;
}

function hasOrder(expression: Expression): boolean {
  if (expression.kind === "call") return expression.name === "sort" || expression.name === "sort_desc";
  return expression.kind === "aggregation" && (expression.operator === "topk" || expression.operator === "bottomk");
}

const byName = (a: SeriesName, b: SeriesName) => compareHosts(nameOf(a), nameOf(b));
const nameOf = ({ name, labels }: SeriesName) => [name, ...labels.values()].join(" ");

/** Metrics that no host sends, mostly misspelled ones. */
async function unknownIn(text: string, client: QueryClient, signal: AbortSignal): Promise<UnknownName[]> {
  const expression = parseQuery(text);
  return unknownNames(expression, await metricsSent([expression], client, signal));
}

/** @throws UsageError if the range is invalid */
export function questionOf(expression: string, { from, to = NOW, step }: QueryOptions): ExpressionQuery {
  if (from === undefined) {
    if (step !== undefined) throw new UsageError("--step is given without --from, expected both for a range");
    return { expression, end: to };
  }
  const nowMs = systemClock.nowMs();
  const rangeMs = instantMs(to, nowMs) - instantMs(from, nowMs);
  if (rangeMs <= 0) throw new UsageError("--from is not before --to");
  return { expression, start: from, end: to, stepMs: step ?? Math.ceil(rangeMs / POINTS / 1_000) * 1_000 };
}

/** Adds the faulty line of the expression, with a caret below the position. */
export function explained({ message, reason, offset }: QueryError, expression: string): GrateError {
  const Fault = reason === "syntax" ? UsageError : GrateError;
  if (offset === undefined) return new Fault(printable(message));
  const start = expression.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = expression.slice(start).split("\n", 1);
  const indent = " ".repeat(textWidth(printable(expression.slice(start, offset))));
  return new Fault(`${printable(message)}\n  ${printable(line)}\n  ${indent}^`);
}
