import { parseWords, type Argument, type Option, type Syntax } from "./arguments.ts";
import type { Output } from "./output.ts";
import type { Terminal } from "./terminal.ts";
import type { Value } from "./values.ts";

/** The input and output of a running command. */
export interface CommandContext {
  readonly output: Output;
  readonly terminal: Terminal;
  /** Aborts at the first Ctrl+C. */
  readonly signal: AbortSignal;
}

/** Everything that the parser, the help, shell completion and the reference page know about a command. */
interface Declaration extends Syntax {
  /** Additional names for the command, such as its names in earlier versions. */
  readonly aliases?: readonly string[];
  /** For the list of commands: lower case, no full stop, one line if possible. */
  readonly summary: string;
  /** Sentences for the command's own help. */
  readonly details?: string;
  /** Complete shell lines, which may end with a "# comment". A test checks that each one parses. */
  readonly examples: readonly [string, ...string[]];
}

/** A command of the command line. */
export interface Command extends Declaration {
  /** Runs the command with the words after its name. A thrown error determines the exit code. */
  run(words: readonly string[], context: CommandContext): Promise<void>;
}

/**
 * The type of the parameter `P` after parsing. It includes undefined unless `P` has a default or matches `Mandatory`.
 */
type Parsed<P, Mandatory> = P extends { readonly value: Value<infer T> }
  ? P extends { readonly isRepeated: true }
    ? readonly T[]
    : P extends { readonly default: string } | Mandatory
      ? T
      : T | undefined
  : boolean;

/** The parsed arguments and options of a command, by their keys. */
export type Given<Arguments, Options> = {
  readonly [Key in keyof Arguments]: Parsed<Arguments[Key], { readonly value: Value; readonly isOptional?: never }>;
} & { readonly [Key in keyof Options]: Parsed<Options[Key], { readonly isRequired: true }> };

/** Declares a command. `run` receives the parsed values, the context, and the words as they were typed. */
export function defineCommand<
  const Arguments extends Readonly<Record<string, Argument>> = Record<never, never>,
  const Options extends Readonly<Record<string, Option>> = Record<never, never>,
>(
  declaration: Omit<Declaration, "arguments" | "options"> & {
    readonly arguments?: Arguments;
    readonly options?: Options;
    run(given: Given<Arguments, Options>, context: CommandContext, words: readonly string[]): Promise<void>;
  },
): Command {
  return {
    ...declaration,
    run: async (words, context) =>
      declaration.run(parseWords(declaration, words) as Given<Arguments, Options>, context, words),
  };
}
