import { parse, TYPE, type MessageFormatElement } from "@formatjs/icu-messageformat-parser";
import { englishOf, errorMessageOf } from "@holdfast/base";
import type { CatalogueName } from "../node/catalogues.ts";

/** A parsed ICU message, which `intl-messageformat` can format without its parser. Plain text stays a string. */
export type CompiledMessage = string | MessageFormatElement[];

/** Parses a message of the web app. Throws a `SyntaxError` if it is not valid ICU MessageFormat. */
export function compileMessage(message: string): CompiledMessage {
  const elements = parse(message);
  const isPlainText = elements.every((element) => element.type === TYPE.literal);
  return isPlainText ? elements.map(({ value }) => value).join("") : elements;
}

/** Returns the elements of a message, including the elements inside its tags, plurals and selects. */
export function allElements(elements: readonly MessageFormatElement[]): readonly MessageFormatElement[] {
  return elements.flatMap((element) => {
    if (element.type === TYPE.tag) return [element, ...allElements(element.children)];
    if (element.type !== TYPE.plural && element.type !== TYPE.select) return element;
    return [element, ...Object.values(element.options).flatMap(({ value }) => allElements(value))];
  });
}

/** Returns the names of the placeholders and tags in a valid message. */
export function valueNames(message: string, catalogue: CatalogueName): readonly string[] {
  return elementsOf(message, catalogue).flatMap((element) =>
    element.type === TYPE.literal || element.type === TYPE.pound ? [] : element.value,
  );
}

/** Explains why a message cannot be formatted. Returns undefined for a valid message. */
export function syntaxProblem(message: string, catalogue: CatalogueName): string | undefined {
  try {
    const values = Object.fromEntries(valueNames(message, catalogue).map((name) => [name, 1]));
    const isSupported = catalogue === "web" || !englishOf({ template: message, values }).includes("{");
    return isSupported ? undefined : "a phrase supports only {name} and {name, plural, one {…} other {…}}";
  } catch (error) {
    return `this is not valid ICU MessageFormat (${errorMessageOf(error)})`;
  }
}

/** Explains why a translation cannot replace a valid English message. Returns undefined for a usable translation. */
export function translationProblem(english: string, translation: string, catalogue: CatalogueName): string | undefined {
  const problem = syntaxProblem(translation, catalogue);
  if (problem !== undefined) return problem;
  const [expected, found] = [english, translation].map((message) => describePlaceholders(message, catalogue));
  return expected === found ? undefined : `the English message has ${expected}, but the translation has ${found}`;
}

/** Lists the placeholders, tags and `select` branches. Plural branches are omitted, because they vary by language. */
function describePlaceholders(message: string, catalogue: CatalogueName): string {
  const placeholders = elementsOf(message, catalogue).flatMap((element) => {
    if (element.type === TYPE.literal || element.type === TYPE.pound) return [];
    if (element.type === TYPE.tag) return `<${element.value}>`;
    if (element.type !== TYPE.select) return `{${element.value}}`;
    return Object.keys(element.options).map((branch) => `{${element.value}: ${branch}}`);
  });
  return [...new Set(placeholders)].sort().join(" ") || "no placeholders";
}

/** In the server's phrases, apostrophes and angle brackets are ordinary characters. */
function elementsOf(message: string, catalogue: CatalogueName): readonly MessageFormatElement[] {
  return allElements(catalogue === "web" ? parse(message) : parse(message.replaceAll("'", "''"), { ignoreTag: true }));
}
