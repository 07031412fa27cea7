/** Traverses and transforms the children of expressions. */
import type { Expression, Selector } from "./ast.js";

/** Returns the direct children of an expression, from left to right. */
export function getChildren(expression: Expression): readonly Expression[] {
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

/** Returns a copy of the expression with `transform` applied to each selector. */
export function withSelectors(node: Expression, transform: (selector: Selector) => Selector): Expression {
  return node.kind === "selector" ? transform(node) : withChildren(node, (child) => withSelectors(child, transform));
}

/** Returns a copy of the expression with `transform` applied to each direct child. */
export function withChildren(node: Expression, transform: (child: Expression) => Expression): Expression {
  switch (node.kind) {
    case "range":
      return { ...node, selector: transform(node.selector) as Selector };
    case "subquery":
    case "negate":
      return { ...node, operand: transform(node.operand) };
    case "binary":
      return { ...node, left: transform(node.left), right: transform(node.right) };
    case "aggregation":
      return { ...node, operand: transform(node.operand), parameter: node.parameter && transform(node.parameter) };
    case "call":
      return { ...node, parameters: node.parameters.map(transform) };
    default:
      return node;
  }
}
