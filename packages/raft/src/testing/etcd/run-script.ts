import { ConfigurationEnv } from "./confchange-script.ts";
import { parseScript, type ScriptCommand } from "./datadriven.ts";
import { commandHandlers } from "./env-commands.ts";
import { InteractionEnv } from "./interaction.ts";
import { runQuorumCommand } from "./quorum-script.ts";

/** The three kinds of etcd's scripts. */
export type ScriptKind = "interaction" | "confchange" | "quorum";

/** The result of a script. Each difference contains its line. */
export interface ScriptResult {
  readonly commands: number;
  readonly differences: readonly string[];
}

/** Runs a script and compares the output of every command, ignoring etcd's log lines. */
export function runScript(kind: ScriptKind, text: string): ScriptResult {
  const commands = parseScript(text);
  const run = runnerOf(kind);
  const differences: string[] = [];
  for (const command of commands) {
    const actual = run(command);
    const left = normalizeOutput(command.expected);
    const right = normalizeOutput(actual);
    if (left === right) continue;
    differences.push(`  line ${command.line}: ${command.name}\n--- expected\n${left}\n--- actual\n${right}\n---`);
  }
  return { commands: commands.length, differences };
}

/** Creates a new environment. Returns a function that runs a command in it and returns the output. */
export function runnerOf(kind: ScriptKind): (command: ScriptCommand) => string {
  if (kind === "quorum") return runQuorumCommand;
  if (kind === "confchange") {
    const env = new ConfigurationEnv();
    return (command) => env.run(command);
  }
  const env = new InteractionEnv(commandHandlers);
  return (command) => {
    try {
      return env.run(command);
    } catch (thrown) {
      return `threw ${String(thrown)}`;
    }
  };
}

const logLine = /^\s*(DEBUG|INFO|WARN|ERROR|FATAL) /;

/** Removes log lines and trailing spaces. An empty output equals `ok`. */
export function normalizeOutput(output: string): string {
  const lines = output
    .split("\n")
    .filter((line) => !logLine.test(line))
    .map((line) => line.trimEnd());
  while (lines.length > 0 && lines[lines.length - 1] === "") lines.pop();
  return lines.length === 0 ? "ok" : lines.join("\n");
}
