import { parseWords, type Argument, type Option, type Syntax } from "./arguments.ts";
import type { Output } from "./output.ts";
import type { Terminal } from "./terminal.ts";
import type { Value } from "./values.ts";

/** The input and output of a running command. */
export interface CommandContext {
  readonly output: Output;
  readonly terminal: Terminal;
  /** Is aborted when the user presses Ctrl+C for the first time. */
  readonly signal: AbortSignal;
}

/** Everything that the parser, the help, shell completion and the reference page know about a command. */
interface Declaration extends Syntax {
  /** The description in the list of commands. Write it in lower case, without a full stop, and keep it to one line. */
  readonly summary: string;
  /** Additional sentences that `holdfast help COMMAND` shows. */
  readonly details?: string;
  /** Set if the command must run with the Node options of a server, which halve the processor time for large files. */
  readonly needsBulkOptions?: true;
  /** Set if the command may run for weeks, so that its memory matters more than its speed. */
  readonly keepsMemoryLow?: true;
  /** Complete command lines, which may end with a "# comment". A test checks that every example can be parsed. */
  readonly examples: readonly [string, ...string[]];
}

/** A `holdfast` command that can be run. */
export interface Command extends Declaration {
  /** Runs the command with the words after its name. A thrown error determines the exit code. */
  run(words: readonly string[], context: CommandContext): Promise<void>;
}

/**
 * The type of the parameter `P` after parsing. The type includes undefined, unless `P` has a default value or is
 * required. `Mandatory` is the shape of a required parameter, which differs between arguments and options.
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
