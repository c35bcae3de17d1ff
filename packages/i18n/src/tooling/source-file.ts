import { parseSync, Visitor, type ESTree, type VisitorObject } from "rolldown/utils";

/** A mistake in a source file, with advice on how to correct it. */
export interface SourceProblem {
  readonly line: number;
  readonly message: string;
}

/** Parses TypeScript and calls the visitor for its syntax nodes. The file name decides whether JSX is allowed. */
export function visitSource(file: string, text: string, visitor: VisitorObject): void {
  new Visitor(visitor).visit(parseSync(file, text).program);
}

/** Creates a problem for the line on which a syntax node starts. */
export function problemAt(text: string, node: ESTree.Span, message: string): SourceProblem {
  return { line: text.slice(0, node.start).split("\n").length, message };
}

/** Returns the value of a string literal or of a template without substitutions, and undefined for any other node. */
export function literalText(node: ESTree.Node): string | undefined {
  if (node.type === "Literal") return typeof node.value === "string" ? node.value : undefined;
  const isPlainTemplate = node.type === "TemplateLiteral" && node.expressions.length === 0;
  return isPlainTemplate ? (node.quasis[0]?.value.cooked ?? undefined) : undefined;
}

/** Returns the name of an object's property, or undefined for a computed name or a spread. */
export function propertyName(property: ESTree.Node): string | undefined {
  if (property.type !== "Property" || property.computed) return undefined;
  return property.key.type === "Identifier" ? property.key.name : literalText(property.key);
}
