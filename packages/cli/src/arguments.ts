import { parseArgs } from "node:util";
import { didYouMean, wrapPieces } from "@holdfast/base";
import { UsageError } from "./exit-code.ts";
import type { Value } from "./values.ts";

interface Parameter {
  /** The explanation in the help, in lower case and without a full stop. */
  readonly help: string;
  /** The default value, written as the user would type it. The help shows it. */
  readonly default?: string;
  readonly isRepeated?: true;
}

/**
 * A positional argument, which is required unless it has a default value or `isOptional` is set. A command may have
 * only one repeatable positional argument.
 */
export interface Argument extends Parameter {
  readonly value: Value;
  readonly isOptional?: true;
}

/** A command-line option. An option without a `value` is an on/off switch, and cannot be required. */
export type Option = OptionNames &
  ({ readonly value: Value; readonly isRequired?: true } | { readonly value?: never; readonly isRequired?: never });

interface OptionNames extends Parameter {
  readonly short?: string;
  /** An older name of the option that still works, written without the leading dashes. */
  readonly alias?: string;
}

/**
 * The arguments and options that a command accepts. Their names are derived from their keys: for example, the key
 * `readOnly` becomes READ-ONLY for an argument and `--read-only` for an option.
 */
export interface Syntax {
  /** The words after `holdfast`, such as "trash restore". */
  readonly name: string;
  readonly arguments?: Readonly<Record<string, Argument>>;
  readonly options?: Readonly<Record<string, Option>>;
  /**
   * Set if the command forwards its command line to another program. Unknown options and arguments are then allowed.
   */
  readonly passesWordsOn?: true;
}

/** The options that every command accepts. */
export const commonOptions = {
  json: { help: "print the result as JSON (JSON Lines for long operations)" },
  help: { short: "h", help: "show this help" },
} as const satisfies Record<string, Option>;

const dashed = (key: string): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** Converts a key to the name of an option, for example `readOnly` to `--read-only`. */
export const optionName = (key: string): string => `--${dashed(key)}`;

/** Converts a key to the name of an argument, for example `versionId` to `VERSION-ID`. */
export const argumentName = (key: string): string => dashed(key).toUpperCase();

/** Returns a command's options with their keys, including the options that every command accepts. */
export function optionsOf(syntax: Syntax): readonly (readonly [key: string, option: Option])[] {
  return Object.entries<Option>({ ...syntax.options, ...commonOptions });
}

const isRequired = (argument: Argument): boolean => argument.default === undefined && argument.isOptional !== true;

/** Returns a command's usage line, such as "Usage: holdfast put [OPTIONS] LOCAL... [REMOTE]". */
export function usageOf({ name, options = {}, arguments: positionals = {} }: Syntax): string {
  const required = Object.entries(options).flatMap(([key, option]) =>
    option.isRequired ? [`${optionName(key)} ${option.value.name}`] : [],
  );
  const pieces = [
    ...(required.length < Object.keys(options).length ? ["[OPTIONS]"] : []),
    ...required,
    ...Object.entries(positionals).map(([key, argument]) => {
      const shown = argumentName(key) + (argument.isRepeated ? "..." : "");
      return isRequired(argument) ? shown : `[${shown}]`;
    }),
  ];
  return wrapPieces([`Usage: holdfast ${name}`, ...pieces], "", "         ");
}

/** An option as it was typed. `known` is undefined if the command has no such option. */
interface TypedOption {
  readonly typed: string;
  readonly known: { readonly key: string; readonly option: Option } | undefined;
  readonly text: string | undefined;
  /** True if the option's value was written after "=" instead of as a separate word. */
  readonly isInline: boolean;
}

/** Separates the words after a command's name into options and positional arguments, without validating them. */
export function sortWords(
  syntax: Syntax,
  words: readonly string[],
): { readonly options: readonly TypedOption[]; readonly positionals: readonly string[] } {
  const byName = new Map<string, NonNullable<TypedOption["known"]>>();
  for (const [key, option] of optionsOf(syntax)) {
    if (option.alias !== undefined) byName.set(option.alias, { key, option });
    byName.set(dashed(key), { key, option });
  }
  const rules = [...byName].map(([name, { option }]) => {
    const type = option.value === undefined ? "boolean" : "string";
    return [name, { type, ...(option.short && { short: option.short }) }] as const;
  });
  const { tokens, positionals } = parseArgs({
    args: [...words],
    options: Object.fromEntries(rules),
    strict: false,
    tokens: true,
  });
  const options = tokens
    .filter((token) => token.kind === "option")
    .map(({ rawName, name, value, inlineValue }) => {
      return { typed: rawName, known: byName.get(name), text: value, isInline: inlineValue === true };
    });
  return { options, positionals };
}

/**
 * Returns the values of all arguments and options by their keys. Invalid input throws a `UsageError` whose message ends
 * with the usage line.
 */
export function parseWords(syntax: Syntax, words: readonly string[]): Readonly<Record<string, unknown>> {
  try {
    const { options, positionals } = sortWords(syntax, words);
    return { ...optionValues(syntax, options), ...argumentValues(syntax, positionals) };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${error.message}\n${usageOf(syntax)}\nFor details, run: holdfast help ${syntax.name}`);
  }
}

function optionValues(syntax: Syntax, typedOptions: readonly TypedOption[]): Record<string, unknown> {
  for (const { typed, known, text, isInline } of typedOptions) {
    if (known === undefined) {
      if (syntax.passesWordsOn) continue;
      const names = optionsOf(syntax).flatMap(([key, { short }]) => [optionName(key), ...(short ? [`-${short}`] : [])]);
      throw new UsageError(`${syntax.name} has no option ${typed}.${didYouMean(typed, names)}`);
    }
    const { value } = known.option;
    if (value === undefined && text !== undefined) throw new UsageError(`${typed} does not take a value.`);
    if (value !== undefined && text === undefined) throw new UsageError(`${typed} requires a value: ${value.name}.`);
    if (!isInline && /^-./.test(text ?? ""))
      throw new UsageError(`${typed} requires a value. If the value begins with a dash, write ${typed}=VALUE.`);
  }
  const values: Record<string, unknown> = {};
  for (const [key, option] of Object.entries(syntax.options ?? {})) {
    const texts = typedOptions.filter(({ known }) => known?.key === key).map(({ text }) => text ?? "");
    if (option.isRequired && texts.length === 0)
      throw new UsageError(`${optionName(key)} ${option.value.name} is missing: ${option.help}.`);
    values[key] = option.value === undefined ? texts.length > 0 : valueOf(optionName(key), option, option.value, texts);
  }
  return values;
}

/**
 * Assigns words to the required arguments first, and then to the optional arguments from left to right. A repeated
 * argument gets all remaining words.
 */
function argumentValues(syntax: Syntax, positionals: readonly string[]): Record<string, unknown> {
  const declared = Object.entries(syntax.arguments ?? {});
  const optional = declared.filter(([, argument]) => !isRequired(argument)).map(([key]) => key);
  const spareCount = Math.max(0, positionals.length - (declared.length - optional.length));
  const givenOptional = optional.slice(0, spareCount);
  const repeatCount = spareCount - givenOptional.length;
  const left = [...positionals];
  const values: Record<string, unknown> = {};
  for (const [key, argument] of declared) {
    const firstCount = isRequired(argument) || givenOptional.includes(key) ? 1 : 0;
    const texts = left.splice(0, firstCount + (argument.isRepeated ? repeatCount : 0));
    if (isRequired(argument) && texts.length === 0)
      throw new UsageError(`${argumentName(key)} is missing: ${argument.help}.`);
    values[key] = valueOf(argumentName(key), argument, argument.value, texts);
  }
  if (left.length > 0 && !syntax.passesWordsOn) throw new UsageError(`Unexpected argument "${left[0]}".`);
  return values;
}

/** Parses the values that the user typed for a parameter. Only the last value counts, unless `isRepeated` is set. */
function valueOf(name: string, parameter: Parameter, value: Value, texts: readonly string[]): unknown {
  try {
    const textsOrDefault = texts.length === 0 && parameter.default !== undefined ? [parameter.default] : texts;
    const parsed = textsOrDefault.map((text) => value.parse(text));
    return parameter.isRepeated ? parsed : parsed.at(-1);
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${name}: ${error.message}`) : error;
  }
}
