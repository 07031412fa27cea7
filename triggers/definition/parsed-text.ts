import { z } from "zod";
import { QueryError } from "../../core/promql/error.js";
import { TemplateError } from "../rules/template/value.js";

/**
 * For the transform of a field that contains PromQL or a template: turns parser errors into faults of the configuration, with
 * their place in the text.
 */
export function parsedBy<T>(parse: (text: string) => T, prefix = "") {
  return (text: string, context: z.RefinementCtx): T => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof TemplateError || error instanceof QueryError)) throw error;
      const { message, offset } = error;
      context.addIssue({ code: "custom", message: `${prefix}${message}`, params: { offset } });
      return z.NEVER;
    }
  };
}
