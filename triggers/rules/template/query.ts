/** Checks `query "..."` in templates for notifications. */
import { messageOf } from "../../../core/base/errors.js";
import type { Expression } from "../../../core/promql/ast.js";
import { asksForPast } from "../../series/current-series.js";
import { parseVector } from "../rule-group.js";
import type { Template } from "./template.js";
import { TemplateError, UNDEFINED } from "./value.js";

/** Allows only current values, because history is kept only for conditions. @throws QueryError, TemplateError */
export function parseTemplateQuery(text: string): Expression {
  const expression = parseVector(text);
  if (!asksForPast(expression)) return expression;
  throw new TemplateError(`query ${JSON.stringify(text)} reads the past, but only current values are available here`);
}

/** @returns why the template cannot be filled in, such as an invalid query or an unknown variable; undefined if it can */
export function templateFault(template: Template): string | undefined {
  let fault: string | undefined;
  const query = (text: string) => {
    try {
      parseTemplateQuery(text);
    } catch (error) {
      // Without labels, a query that is put together from parts may be incomplete.
      if (error instanceof TemplateError || template.text.includes(text)) fault ??= messageOf(error);
    }
    return [{ Labels: {}, Value: 0 }];
  };
  try {
    template.fill({ labels: {}, value: 0, query });
  } catch (error) {
    // Other errors may be caused by the labels that are missing here.
    if (error instanceof TemplateError && error.message.startsWith(UNDEFINED)) fault ??= error.message;
  }
  return fault;
}
