/** `grate query`: evaluates a PromQL expression at the current time or over a time range. */
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, UsageError } from "../../../core/base/errors.js";
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import type { Expression } from "../../../core/promql/ast.js";
import { QueryError } from "../../../core/promql/error.js";
import { findUnknownNames, formatUnknownName, type UnknownName } from "../../../core/promql/parse/names.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { QueryResult } from "../../../core/wire/query-port/query.js";
import { NOW, resolveTimeMs, type TimePoint } from "../../../core/wire/query-port/request.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import type { ExpressionQuery } from "../../../viewer/client/client.js";
import type { QueryClient } from "../../../viewer/client/query-client.js";
import { getTextWidth, printable } from "../../terminal/printable.js";
import { fetchMetricNames } from "../metric-names.js";
import { addTerminalOptions, type CommandDefinition, parseDurationArgument, parseTime } from "../options.js";
import { getOutputOptions, printLines, printNote, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatResult } from "./query-result.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .argument("<expression>", "a PromQL expression, such as load_one / cpu_num > 1")
      .addOption(
        new Option("--from <time>", "start of a range; prints a chart instead of a table").argParser(parseTime),
      )
      .addOption(
        new Option("--to <time>", "end of the range, or the time to evaluate (default: now)").argParser(parseTime),
      )
      .addOption(
        new Option("--step <duration>", "interval between points (default: 1/60 of the range)").argParser(
          parseDurationArgument,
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
  /** Step in ms. */
  readonly step?: number;
}

/** Number of points in a range query when --step is not given, chosen to fit a terminal. */
const DEFAULT_POINT_COUNT = 60;

/** Evaluates an expression on the collector and prints the result, or explains why it is empty. */
export async function query(expression: string, options: QueryOptions): Promise<void> {
  const request = buildQuery(expression, options);
  const pending = withQueryClient(options, (client, signal) => client.query(request, signal), {
    acceptsOtherUsers: true,
  });
  const result = await pending.catch((error: unknown) => {
    throw error instanceof QueryError ? explainError(error, expression) : error;
  });
  const lines = formatResult(
    sortResult(result, parseQuery(expression)),
    request.start !== undefined,
    getOutputOptions(options),
  );
  printLines(lines, options);
  if (lines.length === 0 && options.header) {
    const [unknown] = await withQueryClient(options, (client, signal) =>
      findUnknownMetrics(expression, client, signal),
    );
    printNote(`grate: ${unknown === undefined ? "the query returned no data" : formatUnknownName(unknown)}`);
  }
}

/**
 * Sorts series by name and labels in natural order (node2 before node10), unless the expression defines its own order.
 */
export function sortResult(result: QueryResult, expression: Expression): QueryResult {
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

const byName = (a: SeriesName, b: SeriesName) => compareHosts(getSortKey(a), getSortKey(b));
const getSortKey = ({ name, labels }: SeriesName) => [name, ...labels.values()].join(" ");

/** Finds the metrics in an expression that no host sends. These are usually typos. */
async function findUnknownMetrics(text: string, client: QueryClient, signal: AbortSignal): Promise<UnknownName[]> {
  const expression = parseQuery(text);
  return findUnknownNames(expression, await fetchMetricNames([expression], client, signal));
}

/**
 * Builds an instant or range query from the command's options.
 * @throws UsageError if the range is invalid
 */
export function buildQuery(expression: string, { from, to = NOW, step }: QueryOptions): ExpressionQuery {
  if (from === undefined) {
    if (step !== undefined) throw new UsageError("--step requires --from");
    return { expression, end: to };
  }
  const nowMs = systemClock.nowMs();
  const rangeMs = resolveTimeMs(to, nowMs) - resolveTimeMs(from, nowMs);
  if (rangeMs <= 0) throw new UsageError("--from must be before --to");
  return { expression, start: from, end: to, stepMs: step ?? Math.ceil(rangeMs / DEFAULT_POINT_COUNT / 1_000) * 1_000 };
}

/**
 * Converts a query error for display, adding the offending line of the expression and a caret that marks the error
 * position.
 */
export function explainError({ message, reason, offset }: QueryError, expression: string): GrateError {
  const ErrorClass = reason === "syntax" ? UsageError : GrateError;
  if (offset === undefined) return new ErrorClass(printable(message));
  const start = expression.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = expression.slice(start).split("\n", 1);
  const indent = " ".repeat(getTextWidth(printable(expression.slice(start, offset))));
  return new ErrorClass(`${printable(message)}\n  ${printable(line)}\n  ${indent}^`);
}
