import { z } from "zod";
import { QueryError } from "../../core/promql/error.js";
import { TemplateError } from "../rules/template/value.js";

/**
 * Creates the transform for a field that contains PromQL or a template. It converts parser errors into configuration
 * problems that include the position in the text.
 */
export function createParseTransform<T>(parse: (text: string) => T, prefix = "") {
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
