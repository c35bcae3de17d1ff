import type { ESTree } from "rolldown/utils";
import { literalText, problemAt, visitSource, type SourceProblem } from "./source-file.ts";

/** Users see or hear the values of these attributes and props. */
const textAttribute = /^(aria-(label|description|valuetext)|alt|title|placeholder|data-tip|label|text|verb)$/;

/** Names that are the same in every language. */
const properNames = /\b(Holdfast|WebDAV|PDF|S3|URL)\b/g;

/**
 * Finds literal text in JSX that does not pass through `t` or `tRich`. Text is exempt inside `<code>`, `<kbd>`, `<pre>`
 * and any element with `translate="no"`.
 */
export function findUnmarkedText(file: string, text: string): readonly SourceProblem[] {
  const problems: SourceProblem[] = [];
  const exemptElements: ESTree.Span[] = [];
  const check = (node: ESTree.Node): void => {
    if (exemptElements.some(({ start, end }) => start <= node.start && node.end <= end)) return;
    const words = visibleLiterals(node).find(containsWords)?.trim().replaceAll(/\s+/g, " ");
    if (words !== undefined) problems.push(problemAt(text, node, `mark "${words}" for translation with t()`));
  };
  visitSource(file, text, {
    JSXElement(element) {
      if (isExempt(element.openingElement)) exemptElements.push(element);
      element.children.forEach(check);
    },
    JSXFragment: ({ children }) => children.forEach(check),
    JSXAttribute({ name, value }) {
      if (value !== null && name.type === "JSXIdentifier" && textAttribute.test(name.name)) check(value);
    },
  });
  return problems;
}

function isExempt({ name, attributes }: ESTree.JSXOpeningElement): boolean {
  if (name.type === "JSXIdentifier" && ["code", "kbd", "pre"].includes(name.name)) return true;
  return attributes.some(
    (attribute) =>
      attribute.type === "JSXAttribute" &&
      attribute.name.name === "translate" &&
      attribute.value !== null &&
      literalText(attribute.value) === "no",
  );
}

/** Returns the literal strings that can become part of an expression's value. */
function visibleLiterals(node: ESTree.Node): readonly string[] {
  switch (node.type) {
    case "JSXText":
      return [node.value.replaceAll(/&\w+;/g, "")];
    case "Literal":
      return typeof node.value === "string" ? [node.value] : [];
    case "JSXExpressionContainer":
    case "ParenthesizedExpression":
      return visibleLiterals(node.expression);
    case "TemplateLiteral":
      return [...node.quasis.map(({ value }) => value.cooked ?? ""), ...node.expressions.flatMap(visibleLiterals)];
    case "ConditionalExpression":
      return [node.consequent, node.alternate].flatMap(visibleLiterals);
    case "LogicalExpression":
      return visibleLiterals(node.right);
    default:
      return [];
  }
}

function containsWords(literal: string): boolean {
  return /\p{L}{2}/u.test(literal.replaceAll(properNames, ""));
}
