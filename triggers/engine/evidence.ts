/** Explains why a condition holds for one series: "cpu_temp = 85 Celsius". */

import { getErrorMessage } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printable } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { formatLimitSuffix } from "../../core/model/alerts/comparison.js";
import { computeDiskFullRange, DISK_FULL } from "../../core/model/alerts/disk-full.js";
import { findReasonMetric } from "../../core/model/alerts/reason-metrics.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { COMPARISON, type Expression } from "../../core/promql/ast.js";
import { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { inferType } from "../../core/promql/parse/types.js";
import type { Vector } from "../../core/promql/vector.js";
import { parseTemplateQuery } from "../rules/template/query.js";
import type { Template } from "../rules/template/template.js";
import { TemplateError, type TemplateValue } from "../rules/template/value.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import { evaluateNow, listMetrics } from "./condition.js";
import type { Trigger, Variant } from "./trigger.js";

/** Maximum length of the evidence, about one line in an email. A condition may refer to dozens of metrics. */
const EVIDENCE_LENGTH_MAX = 400;
const DESCRIPTION_LENGTH_MAX = 2_000;

/**
 * Maximum number of distinct template queries across all alerts that fire together. Additional queries are rendered as
 * errors.
 */
const QUERIES_MAX = 100;

const SILENCE_SECONDS = "host_silence_seconds";
const SILENCE = parseQuery(SILENCE_SECONDS);

/** Returns when a host was last heard, in epoch ms, or undefined if it is unknown. */
export type GetSeenMs = (cluster: string, host: string) => number | undefined;

/** Evaluates the operands of conditions. Each operand is evaluated once for all series of a trigger. */
export class EvidenceReader {
  readonly #series: CurrentSeries;
  readonly #nowMs: number;
  readonly #getSeenMs: GetSeenMs | undefined;
  readonly #operands = new Map<Expression, OperandValues>();
  readonly #queryResults = new Map<string, TemplateValue>();

  constructor(series: CurrentSeries, nowMs: number, getSeenMs?: GetSeenMs) {
    this.#getSeenMs = getSeenMs;
    this.#series = series;
    this.#nowMs = nowMs;
  }

  /** Formats the latest values that the condition compares, even if they are overdue. */
  formatValues(variant: Variant, alert: AlertLabels): string {
    const labels = Labels.of(alert);
    const { shown: condition, limit } = variant;
    const holds = (node: Expression) => this.#findValue(variant, node, labels) !== undefined;
    const compared = listComparedOperands(condition.expression, holds).map(
      (operand) => [operand, this.#findValue(variant, operand, labels)] as const,
    );
    const known = compared.filter(([, value]) => value !== undefined);
    // A host may have only some of the metrics in an "or" condition.
    const parts = (known.length > 0 ? known : compared).flatMap(([operand, value]) => {
      const text = condition.text.slice(operand.from, operand.to).replace(/\s+/g, " ");
      if (value === undefined) return `${text} is unknown`;
      if (text === SILENCE_SECONDS) return this.#formatSilence(variant, labels);
      const [metric = ""] = listMetrics(operand);
      const unit = operand.kind === "selector" ? this.#series.getUnit(metric) : "";
      const amount = text === DISK_FULL ? formatRange(value) : `${formatNumber(value)}${unit === "" ? "" : ` ${unit}`}`;
      const reading = `${text} = ${amount}${this.#formatReason(metric, value, labels)}`;
      return metric === "up" ? [reading, ...this.#formatSilence(variant, labels)] : reading;
    });
    const limitSuffix = limit === undefined ? "" : formatLimitSuffix(limit);
    return printable([...new Set(parts)].join(", ") + limitSuffix, EVIDENCE_LENGTH_MAX);
  }

  /** Renders the trigger's description for the alert; "" if it has none. */
  renderDescription({ description }: Trigger, variant: Variant, alert: AlertLabels): string {
    if (description === undefined) return "";
    const text = this.#render(description, variant, alert);
    // A template error must not prevent the alert from being reported.
    if (typeof text === "string") return text;
    return printable(`the description cannot be evaluated: ${text.message}`, EVIDENCE_LENGTH_MAX);
  }

  /** Renders the labels that the trigger adds to the alert; undefined if there are none. */
  renderLabels({ labels }: Trigger, variant: Variant, alert: AlertLabels): AlertLabels | undefined {
    const templates = Object.entries(labels);
    if (templates.length === 0) return undefined;
    // Omit labels that cannot be rendered; otherwise a route would match the error message.
    const rendered = templates.flatMap(([name, template]) => {
      const text = this.#render(template, variant, alert);
      return typeof text === "string" ? [[name, text]] : [];
    });
    return Object.fromEntries(rendered) as AlertLabels;
  }

  /** Renders a template as a single line, or returns an error if rendering fails. */
  #render(template: Template, variant: Variant, alert: AlertLabels): string | Error {
    try {
      const value = this.#findValue(variant, variant.when.expression, Labels.of(alert)) ?? Number.NaN;
      const text = template.fill({ labels: alert, value, query: (query) => this.#query(query) });
      return printable(text.replace(/\s+/g, " ").trim(), DESCRIPTION_LENGTH_MAX);
    } catch (error) {
      return new Error(getErrorMessage(error));
    }
  }

  /** Runs a template query. */
  #query(text: string): TemplateValue {
    return getOrInsert(this.#queryResults, text, () => {
      if (this.#queryResults.size >= QUERIES_MAX) throw new TemplateError(`more than ${QUERIES_MAX} queries at once`);
      const expression = parseTemplateQuery(text);
      const { rows, present, values } = evaluateNow(expression, this.#series, EVERYTHING, "held", this.#nowMs);
      return rows.labels.flatMap((labels, row) =>
        present[row] === 1 ? [{ Labels: labels.toObject(), Value: values[row] as number }] : [],
      );
    });
  }

  /** Formats the reason and the last known values for an alert whose condition is unknown. */
  formatUnknown(variant: Variant, alert: AlertLabels): string {
    const [reason = "no current value"] = this.#formatSilence(variant, Labels.of(alert)).map(
      (silence) => `host ${silence}`,
    );
    return printable(`${reason}; previously: ${this.formatValues(variant, alert)}`, EVIDENCE_LENGTH_MAX);
  }

  /** Describes how long the host has been silent. The result is empty if it is not silent. */
  #formatSilence(variant: Variant, labels: Labels): string[] {
    const silenceS = this.#findValue(variant, SILENCE, labels) ?? 0;
    if (silenceS <= 0) return [];
    // The series is rewritten only every few minutes.
    const seenMs = this.#getSeenMs?.(labels.get("cluster"), labels.get("host")) ?? this.#nowMs;
    const currentS = Math.max(silenceS, Math.round((this.#nowMs - seenMs) / 1_000));
    return [`silent for ${formatDuration(currentS * 1_000)}`];
  }

  #formatReason(metric: string, value: number, labels: Labels): string {
    const reason = findReasonMetric(metric, value);
    const text = reason === undefined ? undefined : this.#series.getText(reason, labels);
    return text === undefined || text === "" ? "" : `: ${text}`;
  }

  #findValue({ scope }: Variant, operand: Expression, labels: Labels): number | undefined {
    const cached = getOrInsert(this.#operands, operand, () => {
      const vector = evaluateNow(operand, this.#series, scope, "held", this.#nowMs);
      const rows = vector.rows.labels.flatMap(({ key }, i) => (vector.present[i] === 1 ? [[key, i] as const] : []));
      const rowByKey = new Map(rows);
      return {
        vector,
        rowByKey,
        byHost: groupBy(rowByKey.values(), (row) => vector.rows.labels[row]?.get("host") ?? ""),
      };
    });
    const { rows, values } = cached.vector;
    const row = cached.rowByKey.get(labels.key);
    if (row !== undefined) return values[row];
    // The operand may have fewer or more labels than the alert.
    const host = labels.get("host");
    const candidates =
      host === "" ? cached.rowByKey.values() : [host, ""].flatMap((name) => cached.byHost.get(name) ?? []);
    for (const other of candidates) {
      const entries = [...(rows.labels[other]?.entries() ?? [])];
      if (entries.every(([name, value]) => [value, ""].includes(labels.get(name)))) return values[other];
    }
    return undefined;
  }
}

interface OperandValues {
  readonly vector: Vector;
  /** Rows that have a value, by label key. */
  readonly rowByKey: ReadonlyMap<string, number>;
  /**
   * The same rows, keyed by host ("" for rows without a host). Without this index, searching all rows for each alert
   * would take seconds when many hosts are down.
   */
  readonly byHost: ReadonlyMap<string, readonly number[]>;
}

/** Lists the non-numeric operands of the comparisons that determine the condition's result. */
function listComparedOperands(node: Expression, holds: (node: Expression) => boolean): Expression[] {
  if (node.kind !== "binary") return [node];
  const { operator, left, right } = node;
  const sides = [left, right];
  const decidingSides = operator === "or" && sides.some(holds) ? sides.filter(holds) : sides;
  if (operator === "and" || operator === "or")
    return decidingSides.flatMap((side) => listComparedOperands(side, holds));
  if (operator === "unless") return listComparedOperands(left, holds);
  if (!(COMPARISON as readonly string[]).includes(operator)) return [node];
  return [left, right].filter((operand) => inferType(operand) === "vector");
}

function formatNumber(value: number): string {
  return String(Number(value.toPrecision(6)));
}

/** Formats the estimate as a range, because a single number would suggest too much precision. */
function formatRange(seconds: number): string {
  const { from, to, unit } = computeDiskFullRange(seconds);
  return `${from} to ${to} ${unit}`;
}
