/** Explains why a condition holds for one series: "cpu_temp = 85 Celsius". */
import { messageOf } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printable } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { limitText } from "../../core/model/alerts/comparison.js";
import { DISK_FULL, diskFullRange } from "../../core/model/alerts/disk-full.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { COMPARISON, type Expression } from "../../core/promql/ast.js";
import { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { typeOf } from "../../core/promql/parse/types.js";
import type { Vector } from "../../core/promql/vector.js";
import { parseTemplateQuery } from "../rules/template/query.js";
import type { Template } from "../rules/template/template.js";
import { TemplateError, type TemplateValue } from "../rules/template/value.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import { evaluateNow, metricsOf } from "./condition.js";
import type { Trigger, Variant } from "./trigger.js";

/** Enough for a line in an email; a condition may name dozens of metrics. */
const EVIDENCE_LENGTH_MAX = 400;
const DESCRIPTION_LENGTH_MAX = 2_000;

/** Different queries in the templates of all alerts that fire together; further ones are shown as errors in the text. */
const QUERIES_MAX = 100;

/** Texts that say more than a number does, by the number's name. */
const REASONS: Readonly<Record<string, string>> = {
  source_up: "source_error",
  fs_mounted: "fs_missing",
  fs_responding: "fs_silent",
  gpu_ok: "gpu_faults",
};

const SILENCE_SECONDS = "host_silence_seconds";
const SILENCE = parseQuery(SILENCE_SECONDS);

/** Evaluates the operands of conditions, once for all series of a trigger. */
export class EvidenceReader {
  readonly #series: CurrentSeries;
  readonly #nowMs: number;
  readonly #known = new Map<Expression, Known>();
  readonly #queried = new Map<string, TemplateValue>();

  constructor(series: CurrentSeries, nowMs: number) {
    this.#series = series;
    this.#nowMs = nowMs;
  }

  /** The latest values that the condition compares, even if they are overdue. */
  of(variant: Variant, alert: AlertLabels): string {
    const labels = Labels.of(alert);
    const { shown: condition, limit } = variant;
    const holds = (node: Expression) => this.#valueOf(variant, node, labels) !== undefined;
    const compared = comparedIn(condition.expression, holds).map(
      (operand) => [operand, this.#valueOf(variant, operand, labels)] as const,
    );
    const known = compared.filter(([, value]) => value !== undefined);
    // Hosts may have only some of the metrics that a condition joins with "or".
    const parts = (known.length > 0 ? known : compared).flatMap(([operand, value]) => {
      const text = condition.text.slice(operand.from, operand.to).replace(/\s+/g, " ");
      if (value === undefined) return `${text} is unknown`;
      if (text === SILENCE_SECONDS) return this.#silence(variant, labels);
      const [metric = ""] = metricsOf(operand);
      const unit = operand.kind === "selector" ? this.#series.unitOf(metric) : "";
      const amount = text === DISK_FULL ? shownRange(value) : `${shown(value)}${unit === "" ? "" : ` ${unit}`}`;
      const reading = `${text} = ${amount}${this.#reason(metric, value, labels)}`;
      return metric === "up" ? [reading, ...this.#silence(variant, labels)] : reading;
    });
    const limited = limit === undefined ? "" : limitText(limit);
    return printable([...new Set(parts)].join(", ") + limited, EVIDENCE_LENGTH_MAX);
  }

  /** What the trigger says about the alert, or "". */
  description({ description }: Trigger, variant: Variant, alert: AlertLabels): string {
    if (description === undefined) return "";
    const text = this.#textOf(description, variant, alert);
    // The alert matters more than its text.
    if (typeof text === "string") return text;
    return printable(`the description cannot be evaluated: ${text.message}`, EVIDENCE_LENGTH_MAX);
  }

  /** Labels that the trigger adds to the alert; undefined if there are none. */
  added({ labels }: Trigger, variant: Variant, alert: AlertLabels): AlertLabels | undefined {
    const templates = Object.entries(labels);
    if (templates.length === 0) return undefined;
    // Labels that cannot be filled in are left out: otherwise a route would match the error message.
    const filled = templates.flatMap(([name, template]) => {
      const text = this.#textOf(template, variant, alert);
      return typeof text === "string" ? [[name, text]] : [];
    });
    return Object.fromEntries(filled) as AlertLabels;
  }

  /** On one line. @returns an error if the template cannot be filled in */
  #textOf(template: Template, variant: Variant, alert: AlertLabels): string | Error {
    try {
      const value = this.#valueOf(variant, variant.when.expression, Labels.of(alert)) ?? Number.NaN;
      const text = template.fill({ labels: alert, value, query: (query) => this.#query(query) });
      return printable(text.replace(/\s+/g, " ").trim(), DESCRIPTION_LENGTH_MAX);
    } catch (error) {
      return new Error(messageOf(error));
    }
  }

  /** Runs a query of a template. */
  #query(text: string): TemplateValue {
    return getOrInsert(this.#queried, text, () => {
      if (this.#queried.size >= QUERIES_MAX) throw new TemplateError(`more than ${QUERIES_MAX} queries at once`);
      const expression = parseTemplateQuery(text);
      const { rows, present, values } = evaluateNow(expression, this.#series, EVERYTHING, "held", this.#nowMs);
      return rows.labels.flatMap((labels, row) =>
        present[row] === 1 ? [{ Labels: labels.toObject(), Value: values[row] as number }] : [],
      );
    });
  }

  /** For an alert whose condition is unknown: the reason, and the last known values. */
  ofUnknown(variant: Variant, alert: AlertLabels): string {
    const [why = "no current value"] = this.#silence(variant, Labels.of(alert)).map((silence) => `host ${silence}`);
    return printable(`${why}; before: ${this.of(variant, alert)}`, EVIDENCE_LENGTH_MAX);
  }

  /** Of the host, if it is silent. */
  #silence(variant: Variant, labels: Labels): string[] {
    const silenceS = this.#valueOf(variant, SILENCE, labels) ?? 0;
    return silenceS > 0 ? [`silent for ${formatDuration(silenceS * 1_000)}`] : [];
  }

  #reason(metric: string, value: number, labels: Labels): string {
    if (value !== 0) return "";
    const reason = REASONS[metric];
    const text = reason === undefined ? undefined : this.#series.textOf(reason, labels);
    return text === undefined || text === "" ? "" : `: ${text}`;
  }

  #valueOf({ scope }: Variant, operand: Expression, labels: Labels): number | undefined {
    const known = getOrInsert(this.#known, operand, () => {
      const vector = evaluateNow(operand, this.#series, scope, "held", this.#nowMs);
      const rows = vector.rows.labels.flatMap(({ key }, i) => (vector.present[i] === 1 ? [[key, i] as const] : []));
      const rowOf = new Map(rows);
      return { vector, rowOf, byHost: groupBy(rowOf.values(), (row) => vector.rows.labels[row]?.get("host") ?? "") };
    });
    const { rows, values } = known.vector;
    const row = known.rowOf.get(labels.key);
    if (row !== undefined) return values[row];
    // The operand may have fewer labels than the alert, or more.
    const host = labels.get("host");
    const likely = host === "" ? known.rowOf.values() : [host, ""].flatMap((name) => known.byHost.get(name) ?? []);
    for (const other of likely) {
      const entries = [...(rows.labels[other]?.entries() ?? [])];
      if (entries.every(([name, value]) => [value, ""].includes(labels.get(name)))) return values[other];
    }
    return undefined;
  }
}

interface Known {
  readonly vector: Vector;
  /** Rows with a value, by the key of their labels. */
  readonly rowOf: ReadonlyMap<string, number>;
  /** The same rows by host, "" without one: searching them all for each alert takes seconds when many hosts are down. */
  readonly byHost: ReadonlyMap<string, readonly number[]>;
}

/** @returns the operands, except numbers, of the comparisons that decide the condition */
function comparedIn(node: Expression, holds: (node: Expression) => boolean): Expression[] {
  if (node.kind !== "binary") return [node];
  const { operator, left, right } = node;
  const sides = [left, right];
  const deciding = operator === "or" && sides.some(holds) ? sides.filter(holds) : sides;
  if (operator === "and" || operator === "or") return deciding.flatMap((side) => comparedIn(side, holds));
  if (operator === "unless") return comparedIn(left, holds);
  if (!(COMPARISON as readonly string[]).includes(operator)) return [node];
  return [left, right].filter((operand) => typeOf(operand) === "vector");
}

function shown(value: number): string {
  return String(Number(value.toPrecision(6)));
}

/** The estimate is less precise than a single number suggests. */
function shownRange(seconds: number): string {
  const { from, to, unit } = diskFullRange(seconds);
  return `${from} to ${to} ${unit}`;
}
