import { helpColumns } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { parseWords } from "./arguments.ts";
import { commandGroups } from "./command-table.ts";
import { UsageError } from "./exit-code.ts";
import { helpFor, requireCommand } from "./find-command.ts";
import { commandHelp } from "./help.ts";
import { splitLine } from "./shell-words.ts";

const commands = commandGroups.flatMap((group) => group.commands);

/** Parses a line as typed after `holdfast`. */
function read(line: string): Readonly<Record<string, unknown>> {
  const { command, rest } = requireCommand(splitLine(`${line} `, "bash").words);
  return { command: command.name, ...parseWords(command, rest) };
}

describe("the help", () => {
  it("has examples that the command accepts", () => {
    for (const { name, examples } of commands)
      for (const example of examples) {
        const [, line = ""] = /\bholdfast ([^|<>#)]+)/.exec(example) ?? [];
        expect(read(line), example).toMatchObject({ command: name });
      }
  });

  it("is the reference page; after a change, run this test with -u", async () => {
    const sections = commandGroups.flatMap((group) => [
      `## ${group.title}`,
      ...group.commands.map((command) => `### ${command.name}\n\`\`\`text\n${commandHelp(command)}\n\`\`\``),
    ]);
    const page = [
      "# Commands of `holdfast`",
      "<!-- Made from the help by: vitest run packages/cli/src/find-command.test.ts -u -->",
      "This is what `holdfast help COMMAND` prints. [The command line](../guide/command-line.md) is the guide, and has the exit codes.",
      ...sections,
    ];
    await expect(`${page.join("\n\n")}\n`).toMatchFileSnapshot("../../../docs/reference/commands.md");
  });

  it("fits into 80 columns", () => {
    const topics = commands.flatMap(({ name }) => [0, 1, 2, 4].map((count) => name.split(" ", count).join(" ")));
    const lines = [...new Set(topics)].flatMap((topic) => helpFor(topic.match(/\S+/g) ?? []).split("\n"));
    expect(helpColumns).toBe(80);
    expect(lines.filter((line) => line.length > helpColumns)).toEqual([]);
  });
});

describe("a line", () => {
  it.each([
    ["ls", { path: "/", long: false }],
    ["ls -lR Documents/", { path: "/Documents", long: true, recursive: true }],
    ["--json ls", { command: "ls" }],
    ["put a", { local: ["a"], remote: "/" }],
    ["put a --links=skip b /c --no-clobber", { local: ["a", "b"], remote: "/c", links: "skip", noClobber: true }],
    ["get /a", { remote: ["/a"], local: undefined }],
    ["get /a /b -", { remote: ["/a", "/b"], local: "-" }],
    ["rm -- -r", { path: ["-r"], recursive: false }],
    ["admin health --timeout 2m", { timeout: 120_000 }],
    ["join --port 81 --data d", { data: "d" }],
    ["app-password end a", { command: "app-password revoke", name: "a" }],
    ["user codes a --lost-app", { command: "user two-factor", removeAuthenticator: true }],
    ["admin node join-token create --ttl 1m", { command: "admin node join-token", ttl: 60_000 }],
  ])("%s is understood", (line, expected) => {
    expect(read(line)).toMatchObject(expected);
  });

  it.each([
    ["lss", 'There is no command "lss". Did you mean "ls"?'],
    ["upload a", 'Did you mean "put"?'],
    ["status", 'Did you mean "admin status"?'],
    ["admin node darin a", 'Did you mean "admin node drain"?'],
    ["admin node join-token lss", 'Did you mean "admin node join-token ls"?'],
    ["frobnicate", '"frobnicate".\nMore: holdfast help'],
    ["trash", '"trash" needs one of: ls, restore, purge.'],
    ["put --recusive a", 'put has no option --recusive. Did you mean "--recursive"?\nUsage: holdfast put [OPTIONS]'],
    ["ls -r", 'Did you mean "-R"?'],
    ["put --links folow a", '--links: "folow" is not one of follow, skip. Did you mean "follow"?'],
    ["put a --links", "--links needs a value"],
    ["user set a --name --admin", "--name needs a value"],
    ["rm --forever=no /a", "--forever takes no value."],
    ["rm -r", "PATH is missing"],
    ["mv /a", "TARGET is missing"],
    ["du a b", '"b" is one argument too many.'],
    ["admin node maintenance a", "--for DURATION is missing"],
  ])("%s is refused", (line, message) => {
    expect(() => read(line)).toThrow(UsageError);
    expect(() => read(line)).toThrow(message);
  });
});
