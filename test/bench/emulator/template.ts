/**
 * The captured host from which emulated hosts are cloned. The template provides 39 metrics and all the XML text other
 * than the values.
 */
import { readFileSync } from "node:fs";
import { countDecimals } from "../../../core/model/hosts/number-text.js";

export interface TemplateMetric {
  readonly name: string;
  readonly type: string;
  readonly units: string;
  readonly slope: string;
  readonly tmaxS: number;
  /** The value as it was captured. */
  readonly value: string;
  /** Number of decimal places in the captured value. */
  readonly decimals: number;
  /** The metric's first GROUP. gmond sends a group's metrics together. */
  readonly group: string;
  readonly extra: readonly (readonly [key: string, value: string])[];
  /**
   * The XML text between the VAL value and the TN value, and the text that follows the TN value up to the end of the
   * element.
   */
  readonly betweenValueAndTn: string;
  readonly afterTn: string;
}

export interface Template {
  /** The XML declaration and DTD that precede the root element. */
  readonly prologue: string;
  readonly metrics: readonly TemplateMetric[];
}

/** Reads the template from the first host in a gmond XML file. */
export function readTemplate(file: string): Template {
  const text = readFileSync(file, "latin1");
  const host = /<HOST [^>]*>\n([\s\S]*?)<\/HOST>/.exec(text)?.[1] ?? "";
  const metrics = [...host.matchAll(/<METRIC NAME="([^"]*)" VAL="([^"]*)"([\s\S]*?) TN="\d+"([\s\S]*?<\/METRIC>\n)/g)];
  return {
    prologue: text.slice(0, text.indexOf("<GANGLIA_XML")),
    metrics: metrics.map(([, name = "", value = "", between = "", after = ""]) => {
      const getAttribute = (key: string) => new RegExp(` ${key}="([^"]*)"`).exec(between + after)?.[1] ?? "";
      const extra = [...after.matchAll(/<EXTRA_ELEMENT NAME="([^"]*)" VAL="([^"]*)"/g)].map(
        ([, key = "", text = ""]) => [key, text] as const,
      );
      return {
        name,
        type: getAttribute("TYPE"),
        units: getAttribute("UNITS"),
        slope: getAttribute("SLOPE"),
        tmaxS: Number(getAttribute("TMAX")),
        value,
        decimals: countDecimals(value),
        group: extra.find(([key]) => key === "GROUP")?.[1] ?? "",
        extra,
        betweenValueAndTn: `"${between} TN="`,
        afterTn: `"${after}`,
      };
    }),
  };
}
