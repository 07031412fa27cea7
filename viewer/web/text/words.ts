/** Words of the interface that pages show in the language of the reader. */
import type { Severity } from "../../../core/model/alerts/alert.js";
import { later } from "./say.js";

export const SEVERITY_WORDS: Readonly<Record<Severity, string>> = {
  critical: later("critical"),
  warning: later("warning"),
  info: later("info"),
};
