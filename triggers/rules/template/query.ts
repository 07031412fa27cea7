/** Validates `query "..."` in notification templates. */
import { getErrorMessage } from "../../../core/base/errors.js";
import type { Expression } from "../../../core/promql/ast.js";
import { needsHistory } from "../../series/current-series.js";
import { parseVector } from "../rule-group.js";
import type { Template } from "./template.js";
import { TemplateError, UNDEFINED_VARIABLE } from "./value.js";

/**
 * Parses a template query. Only current values are allowed, because history is retained only for conditions.
 * @throws QueryError, TemplateError
 */
export function parseTemplateQuery(text: string): Expression {
  const expression = parseVector(text);
  if (!needsHistory(expression)) return expression;
  throw new TemplateError(`query ${JSON.stringify(text)} needs history, but only current values are available here`);
}

/**
 * Describes why the template cannot be rendered, such as an invalid query or an unknown variable. Returns undefined if
 * the template is valid.
 */
export function findTemplateProblem(template: Template): string | undefined {
  let problem: string | undefined;
  const query = (text: string) => {
    try {
      parseTemplateQuery(text);
    } catch (error) {
      // A query that is built dynamically may be incomplete here, because no labels are available.
      if (error instanceof TemplateError || template.text.includes(text)) problem ??= getErrorMessage(error);
    }
    return [{ Labels: {}, Value: 0 }];
  };
  try {
    template.fill({ labels: {}, value: 0, query });
  } catch (error) {
    // Ignore other errors, which may occur only because no labels are available here.
    if (error instanceof TemplateError && error.message.startsWith(UNDEFINED_VARIABLE)) problem ??= error.message;
  }
  return problem;
}
