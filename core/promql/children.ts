/** Traverses and modifies the parts of expressions. */
import type { Expression, Selector } from "./ast.js";

/** @returns the direct parts, from left to right */
export function childrenOf(expression: Expression): readonly Expression[] {
  switch (expression.kind) {
    case "range":
      return [expression.selector];
    case "subquery":
    case "negate":
      return [expression.operand];
    case "binary":
      return [expression.left, expression.right];
    case "aggregation":
      return expression.parameter === undefined ? [expression.operand] : [expression.parameter, expression.operand];
    case "call":
      return expression.parameters;
    default:
      return [];
  }
}

/** @returns the expression after applying `change` to each selector */
export function withSelectors(node: Expression, change: (selector: Selector) => Selector): Expression {
  return node.kind === "selector" ? change(node) : withChildren(node, (part) => withSelectors(part, change));
}

export function withChildren(node: Expression, change: (part: Expression) => Expression): Expression {
  switch (node.kind) {
    case "range":
      return { ...node, selector: change(node.selector) as Selector };
    case "subquery":
    case "negate":
      return { ...node, operand: change(node.operand) };
    case "binary":
      return { ...node, left: change(node.left), right: change(node.right) };
    case "aggregation":
      return { ...node, operand: change(node.operand), parameter: node.parameter && change(node.parameter) };
    case "call":
      return { ...node, parameters: node.parameters.map(change) };
    default:
      return node;
  }
}
