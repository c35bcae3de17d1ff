import { formatTerms, wrapText } from "@holdfast/base";
import { argumentName, commonOptions, optionName, optionsOf, usageOf, type Option } from "./arguments.ts";
import type { Command } from "./command.ts";

/** Commands under one heading of the help. */
export interface CommandGroup {
  readonly title: string;
  readonly commands: readonly Command[];
  /** If set, `holdfast help` lists only the names of these commands, without their summaries. */
  readonly isForAdministrators?: true;
}

type Row = readonly [term: string, explanation: string];

const section = (title: string, rows: readonly Row[]): string[] =>
  rows.length === 0 ? [] : [`${title}:\n${formatTerms(rows)}`];
const summaryRow = ({ name, summary }: Command): Row => [name, summary];

/** The text of `holdfast help`. */
export function overviewHelp(groups: readonly CommandGroup[]): string {
  const families = Map.groupBy(
    groups.flatMap((group) => (group.isForAdministrators ? group.commands : [])).map(({ name }) => name.split(" ")),
    (words) => words.slice(0, -1).join(" "),
  );
  return [
    "Manage your files in Holdfast, and administer the cluster.",
    "Usage: holdfast COMMAND [OPTIONS] [ARGUMENTS]",
    ...groups.flatMap((group) =>
      group.isForAdministrators ? [] : section(group.title, group.commands.map(summaryRow)),
    ),
    ...section(
      'For administrators ("holdfast help user", "holdfast help admin")',
      [...families].map(([family, names]) => [family, names.map((words) => words.at(-1)).join(", ")]),
    ),
    ...section("Options", [...Object.entries(commonOptions).map(optionRow), ["    --version", "show the version"]]),
    wrapText(
      'Remote paths are relative to your root folder: /docs/a.txt and docs/a.txt are the same file. Run "holdfast help COMMAND" for details and examples.',
    ),
  ].join("\n\n");
}

/** Returns the help for a family of commands, which are the commands that share a prefix such as "admin node". */
export function familyHelp(groups: readonly CommandGroup[], family: string): string {
  const rowsOf = ({ commands }: CommandGroup) =>
    commands.filter(({ name }) => name.startsWith(`${family} `)).map(summaryRow);
  return [
    `Usage: holdfast ${family} COMMAND [OPTIONS] [ARGUMENTS]`,
    ...groups.flatMap((group) => section(group.title, rowsOf(group))),
    wrapText(`Run "holdfast help ${family} COMMAND" for details and examples.`),
  ].join("\n\n");
}

/** Returns the help for one command, including its arguments, options and examples. */
export function commandHelp(command: Command): string {
  const { summary, details, aliases = [], examples } = command;
  return [
    wrapText(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`),
    usageOf(command),
    ...(details === undefined ? [] : [wrapText(details)]),
    ...section(
      "Arguments",
      Object.entries(command.arguments ?? {}).map(([key, argument]) => [argumentName(key), explanationOf(argument)]),
    ),
    ...section("Options", optionsOf(command).map(optionRow)),
    `${examples.length === 1 ? "Example" : "Examples"}:\n${examples.map((line) => `  ${line}`).join("\n")}`,
    ...aliases.map((alias) => `Alias: holdfast ${alias}`),
  ].join("\n\n");
}

/** Returns the name of an option as the help shows it, and its explanation. */
export function optionRow([key, option]: readonly [string, Option]): Row {
  const { short, value, alias } = option;
  const term = `${short === undefined ? "   " : `-${short},`} ${optionName(key)}${value ? ` ${value.name}` : ""}`;
  return [term, explanationOf(option) + (alias === undefined ? "" : ` (alias: --${alias})`)];
}

/** Returns the explanation of an argument or an option, including its default value. */
export function explanationOf(parameter: Pick<Option, "help" | "default">): string {
  return parameter.default === undefined ? parameter.help : `${parameter.help} (default: ${parameter.default})`;
}
