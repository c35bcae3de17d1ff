import type { ErrorKind } from "@holdfast/base";
import { toHoldfastError } from "./call-errors.ts";
import { serverCommands } from "./command-table.ts";
import { becomeSupervisor } from "./commands/server/start.ts";
import { answerShell } from "./completion.ts";
import { exitCodeOf, exitCodes, ExitSignal, UsageError } from "./exit-code.ts";
import { helpFor, lookUp, requireCommand } from "./find-command.ts";
import { localFailure } from "./local/local-failure.ts";
import { hasServerPackage, requireServerPackage } from "./local/server-package.ts";
import { createOutput, withOwnCommands } from "./output.ts";
import { shells } from "./shell-words.ts";
import { createTerminal } from "./terminal.ts";

/** Runs a command line. Returns the exit code. */
async function main(words: readonly string[]): Promise<number> {
  const shell = words[0] === "__complete" ? shells.find((name) => name === words[1]) : undefined;
  if (shell !== undefined) {
    process.stdout.write(`${await answerShell(shell, words.slice(2))}\n`);
    return exitCodes.ok;
  }
  const isJson = hasOption(words, "--json");
  const output = createOutput(isJson);
  if (words[0] === "--version" || words[0] === "version") {
    const version = (await import("@holdfast/runtime/node")).readVersion();
    output.document({ version });
    output.line(`holdfast ${version}`);
    return exitCodes.ok;
  }
  const controller = new AbortController();
  // After the first signal, the command deletes unfinished files and then exits. A second signal exits immediately.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      if (controller.signal.aborted) process.exit(exitCodes.interrupted);
      controller.abort();
    });
  }
  try {
    if (words.length === 0 || words[0] === "help" || hasOption(words, "--help") || hasOption(words, "-h")) {
      await printHelp(words.filter((word) => word !== "help"));
      return exitCodes.ok;
    }
    const { command, rest } = requireCommand(words);
    if (serverCommands.includes(command)) requireServerPackage(command.name);
    if (command.needsBulkOptions) (await import("@holdfast/runtime/node")).ensureBulkOptions();
    if (command.keepsMemoryLow) (await import("@holdfast/runtime/node")).keepMemoryLow();
    await command.run(rest, { output, signal: controller.signal, terminal: createTerminal() });
    return exitCodes.ok;
  } catch (thrown) {
    const code = controller.signal.aborted ? exitCodes.interrupted : exitCodeOf(thrown);
    const document = thrown instanceof ExitSignal ? thrown.document : undefined;
    const error = describe(thrown);
    if (isJson)
      output.record(document ?? { messageType: "exit_error", code, ...error, message: withOwnCommands(error.message) });
    else output.note(thrown instanceof ExitSignal ? error.message : `error: ${error.message}`);
    return code;
  }
}

async function printHelp(words: readonly string[]): Promise<void> {
  const { name } = lookUp(words);
  // Only the supervisor knows all settings of a machine.
  if (hasServerPackage() && (name === "start" || (name === "join" && words.includes("--all"))))
    await becomeSupervisor(["--help", ...words], {});
  process.stdout.write(`${withOwnCommands(helpFor(words))}\n`);
}

/** Whether the command line contains an option. Words after "--" are arguments, even if they look like options. */
function hasOption(words: readonly string[], option: string): boolean {
  return words.find((word) => word === option || word === "--") === option;
}

function describe(thrown: unknown): { kind: ErrorKind | "usage" | "outcome"; message: string; requestId?: string } {
  if (thrown instanceof UsageError) return { kind: "usage", message: thrown.message };
  if (thrown instanceof ExitSignal) return { kind: "outcome", message: thrown.message };
  const { kind, message, requestId } = toHoldfastError(thrown);
  return requestId ? { kind, message: `${message} [req ${requestId}]`, requestId } : { kind, message };
}

process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  // EPIPE means that the next command in a pipeline, such as `head`, has exited. This command continues anyway, because
  // its work and its exit code still matter.
  if (error.code === "EPIPE") return;
  const failure = localFailure(error, "standard output", "written");
  process.stderr.write(`error: ${failure.message}\n`);
  process.exit(exitCodeOf(failure));
});
// Ignore errors on standard error, because there is nowhere to report them.
process.stderr.on("error", () => undefined);
/** Waits until all output has been written, or until the process that reads it has exited. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write("", () => resolve()));
}

process.exitCode = await main(process.argv.slice(2));
// Wait until the output has been written, because `process.exit` would discard anything that is still buffered.
await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
// Exit explicitly, because open keep-alive connections would keep the process running.
process.exit();
