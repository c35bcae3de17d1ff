import { formatTerms, wrapPieces, wrapText } from "@holdfast/base";
import { argumentName, optionName, optionsOf, usageOf, type Option } from "./arguments.ts";
import type { Command } from "./command.ts";

/** Commands under one heading of the help. */
export interface CommandGroup {
  readonly title: string;
  readonly commands: readonly Command[];
}

type Row = readonly [term: string, explanation: string];

const section = (title: string, rows: readonly Row[]): string[] =>
  rows.length === 0 ? [] : [`${title}:\n${formatTerms(rows)}`];
const summaryRow = ({ name, summary }: Command): Row => [name, summary];

/** The lines of `holdfast help`, by heading. Any other command is only named at the end. */
const overview: Readonly<Record<string, readonly Row[]>> = {
  "Everyday commands": [
    ["login, logout", "sign in to a server, or sign out"],
    ["ls, stat", "list a folder, or show the details of a file"],
    ["put", "upload files or folders"],
    ["get, cat", "download files or folders, or print a file"],
    ["sync", "keep a folder on this computer equal to a remote folder"],
    ["mkdir", "create folders"],
    ["mv, cp", "rename, move or copy files and folders"],
    ["rm", "move files and folders to the trash"],
    ["search", "find files by name, content, type, date or size"],
    ["du, df", "show the size of a folder, or your free space"],
    ["undo, rewind", "undo your last action, or return a folder to an earlier time"],
  ],
  "Command groups": [
    ["share", "share files and folders with people and groups"],
    ["link", "create and revoke public links"],
    ["comment", "read and write comments on files"],
    ["trash", "restore deleted files, or empty the trash"],
    ["versions", "download or restore older versions of a file"],
    ["jobs", "list or cancel uploads, extractions and rewinds"],
    ["import", "import files from Nextcloud, WebDAV or S3"],
    ["app-password", "manage passwords for sync apps and scripts"],
    ["s3", "manage S3 keys and bucket settings"],
  ],
  Administration: [
    ["start, join", "run a server, or add this machine to a cluster"],
    ["user", "invite people and manage their accounts"],
    ["guest", "manage guests from outside your organisation"],
    ["group", "manage groups of users"],
    ["team", "manage team folders"],
    ["backup", "back up the whole cluster off-site, and restore files"],
    ["storage-class", "choose between replicas and erasure coding"],
    ["admin", "check the cluster's health, and manage machines and settings"],
  ],
};

/** The families that take only one line in the help of their parent. */
const nestedFamilies: readonly Row[] = [
  ["admin machine", "add and remove machines, and change their roles"],
  ["admin node", "drain, replace and remove storage nodes"],
  ["admin encryption", "manage encryption at rest, and unlock machines"],
  ["admin link", "manage the public links of all users"],
  ["admin directory", "synchronise accounts with LDAP or Active Directory"],
  ["admin webhook", "send bucket events to other services"],
  ["admin audit", "turn the audit log on or off"],
  ["admin fault", "run failure drills"],
];

/** The one-line descriptions that the help shows for families of commands, by name. */
export const familySummaries: ReadonlyMap<string, string> = new Map([
  ...Object.values(overview).flat(),
  ...nestedFamilies,
]);

/** Whether `name` starts with all the words of `family`. Every name is within the empty family. */
export const isWithin = (name: string, family: string): boolean => `${name} `.startsWith(`${family} `.trimStart());

/** Returns the text of `holdfast help`, given the first words of all commands. */
export function overviewHelp(firstWords: readonly string[]): string {
  const described = [...familySummaries.keys()].flatMap((term) => term.split(", "));
  const others = firstWords.filter((word) => !described.includes(word)).toSorted();
  return [
    "Manage your files in Holdfast, and administer the cluster.",
    "Usage: holdfast COMMAND [OPTIONS] [ARGUMENTS]",
    ...Object.entries(overview).flatMap(([title, rows]) => section(title, rows)),
    `Other commands:\n${wrapPieces([...others, "version"].join(", ").split(" "), "  ")}`,
    'Run "holdfast help COMMAND" for details, or "holdfast help --all" to\ndescribe every command. In scripts, add --json to print the result as JSON.',
  ].join("\n\n");
}

/**
 * Returns the help for a family of commands, which are the commands that share a prefix such as "admin node". With
 * `showsAll`, it also lists the commands of nested families.
 */
export function familyHelp(groups: readonly CommandGroup[], family: string, showsAll: boolean): string {
  const prefix = `${family} `.trimStart();
  const nested = nestedFamilies.filter(([name]) => !showsAll && name.startsWith(prefix));
  const isListed = ([name]: Row) => name.startsWith(prefix) && !nested.some(([other]) => isWithin(name, other));
  const shortened = ([name, summary]: Row): Row => [name.slice(prefix.length), summary];
  return [
    `Usage: holdfast ${prefix}COMMAND [OPTIONS] [ARGUMENTS]`,
    ...groups.flatMap(({ title, commands }) =>
      section(title, commands.map(summaryRow).filter(isListed).map(shortened)),
    ),
    ...section("Command groups", nested.map(shortened)),
    wrapText(`Run "holdfast help ${prefix}COMMAND" for details and examples.`),
  ].join("\n\n");
}

/** Returns the help for one command, including its arguments, options and examples. */
export function commandHelp(command: Command): string {
  const { summary, details, examples } = command;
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
