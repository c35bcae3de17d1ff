// The manual pages and completion scripts of a release. They are generated from the tables that also produce the help.
// `node tools/shell-files.ts FOLDER` writes them, laid out like /usr/share.
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { argumentName, commonOptions, usageOf } from "../packages/cli/src/arguments.ts";
import { commandGroups } from "../packages/cli/src/command-table.ts";
import type { Command } from "../packages/cli/src/command.ts";
import { completionScripts } from "../packages/cli/src/commands/completion.ts";
import { exitCodes } from "../packages/cli/src/exit-code.ts";
import { explanationOf, optionRow } from "../packages/cli/src/help.ts";
import { defaultConfigFile, oneTimeSettings } from "../packages/runtime/src/node/settings/config-file.ts";
import { helpSections } from "../packages/runtime/src/node/settings/settings.ts";
import { clusterSettings } from "../packages/supervisor/src/settings.ts";

type Row = readonly [term: string, explanation: string];

/** Escapes text for roff. A plain "-" or quote could be typeset as a character that a shell does not understand. */
function escaped(text: string): string {
  const names: Readonly<Record<string, string>> = { "\\": "\\e", "-": "\\-", "'": "\\(aq", "`": "\\(ga", "~": "\\(ti" };
  return text
    .replace(/[\\'`~-]/g, (character) => names[character] ?? character)
    .replace(
      /[^\0-\x7f]/gu,
      (character) => `\\[u${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}]`,
    )
    .replace(/^\./gm, "\\&.");
}

const section = (title: string): string => `.SH "${escaped(title.toUpperCase())}"`;
const paragraph = (text: string): string => `.PP\n${escaped(text)}`;
const example = (lines: readonly string[]): string => `.PP\n.RS 4\n.EX\n${lines.map(escaped).join("\n")}\n.EE\n.RE`;
const row = ([term, explanation]: Row): string => `.TP\n\\fB${escaped(term.trim())}\\fR\n${escaped(explanation)}`;

function page(name: string, number: number, summary: string, parts: readonly string[]): string {
  const head = [`.TH ${name.toUpperCase()} ${number} "" Holdfast "Holdfast manual"`, ".nh", ".ad l"];
  return `${[...head, section("Name"), `${name} \\- ${escaped(summary)}`, ...parts].join("\n")}\n`;
}

function describeCommand(command: Command): readonly string[] {
  const { name, summary, details, options = {}, arguments: positionals = {}, examples } = command;
  return [
    `.SS "holdfast ${escaped(name)}"`,
    paragraph(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`),
    paragraph(usageOf(command).replace(/\s+/g, " ")),
    ...(details === undefined ? [] : [paragraph(details)]),
    ...Object.entries(positionals).map(([key, argument]) => row([argumentName(key), explanationOf(argument)])),
    ...Object.entries(options).map(optionRow).map(row),
    example(examples),
  ];
}

const exitMeanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  ok: "success",
  other: "an error that has no code of its own",
  usage: "the command line or a setting is invalid",
  notFound: "something was not found",
  conflict: "there is a conflict, such as a name that is already in use",
  denied: "you are not signed in, or access was denied",
  noSpace: "the quota is used up, or there is no free space",
  unavailable: "the cluster is unavailable",
  partial: "some items failed",
  checksum: "a checksum did not match",
  unhealthy: "the cluster is unhealthy",
  interrupted: "the command was interrupted",
};

const documentation = "The web app serves the full documentation at /help/.";

function commandPage(): string {
  return page("holdfast", 1, "run a Holdfast file store, manage your files and administer the cluster", [
    section("Synopsis"),
    escaped("holdfast COMMAND [OPTIONS] [ARGUMENTS]"),
    section("Description"),
    paragraph(
      'Holdfast is a self-hosted alternative to Google Drive that replicates your files across your own servers. "holdfast start" and "holdfast join" run a machine. Most other commands talk to a running cluster, after you have signed in with "holdfast login".',
    ),
    paragraph("Remote paths are relative to your root folder: /docs/a.txt and docs/a.txt are the same file."),
    section("Options"),
    ...[...Object.entries(commonOptions).map(optionRow), ["--version", "show the version"] as const].map(row),
    ...commandGroups.flatMap(({ title, commands }) => [section(title), ...commands.flatMap(describeCommand)]),
    section("Exit status"),
    ...Object.entries(exitCodes).map(([key, code]) => row([String(code), exitMeanings[key as keyof typeof exitCodes]])),
    paragraph(
      '"holdfast start" and "holdfast join" exit with 1 if the start failed, with 2 if starting again cannot succeed, and with 70 after a crash.',
    ),
    section("Environment"),
    row(["HOLDFAST_SERVER, HOLDFAST_TOKEN", "the server and the credential to use instead of the saved sign-in"]),
    row(["HOLDFAST_CONFIG", "the configuration file"]),
    section("Files"),
    row([defaultConfigFile, "the settings of this machine; see holdfast.conf(5)"]),
    row(["/var/lib/holdfast", "the data folder of the Debian package"]),
    section("See also"),
    paragraph(`holdfast.conf(5). ${documentation}`),
  ]);
}

function settingsPage(): string {
  const commandLineOnly = ["config", "check", ...oneTimeSettings];
  const sections = helpSections(clusterSettings.table).flatMap(({ heading, rows }) => {
    const lines = rows.flatMap(([term, explanation]) => {
      const [name = "", value = "true|false"] = term.slice(2).split(" ");
      return commandLineOnly.includes(name) ? [] : [row([`${name} = ${value}`, explanation])];
    });
    return lines.length === 0 ? [] : [section(heading), ...lines];
  });
  return page("holdfast.conf", 5, "the settings of a Holdfast machine", [
    section("Description"),
    paragraph(
      `"holdfast start" and "holdfast join" read ${defaultConfigFile}, or the file that --config names. Each line has the form "name = value". A # at the start of a line or after a space begins a comment, unless the whole value is in quotes. Paths must be absolute, and the items of a list are separated by commas.`,
    ),
    paragraph(
      "Each setting is also a flag and an environment variable, such as --public-url and HOLDFAST_PUBLIC_URL. Flags take precedence over variables, and variables over the file.",
    ),
    paragraph(
      `These settings apply to a single start, so the file cannot contain them: ${oneTimeSettings.join(", ")}.`,
    ),
    paragraph("After a change, check the file and restart the service:"),
    example(["sudo holdfast start --check && sudo systemctl restart holdfast"]),
    ...sections,
    section("See also"),
    paragraph(`holdfast(1). ${documentation}`),
  ]);
}

/** Returns the content of each file, by its path below /usr/share. */
export function shellFiles(): Readonly<Record<string, string>> {
  return {
    "man/man1/holdfast.1": commandPage(),
    "man/man5/holdfast.conf.5": settingsPage(),
    "bash-completion/completions/holdfast": `${completionScripts.bash}\n`,
    "zsh/vendor-completions/_holdfast": `${completionScripts.zsh}\n`,
    "fish/vendor_completions.d/holdfast.fish": `${completionScripts.fish}\n`,
  };
}

if (import.meta.main) {
  for (const [name, content] of Object.entries(shellFiles())) {
    const file = path.join(process.argv[2] ?? "share", name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}
