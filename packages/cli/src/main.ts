import type { Command } from "./command.ts";
import { logout, userCreate, whoami } from "./commands/account.ts";
import { adminBackup } from "./commands/admin-backup.ts";
import { adminFaultLs, adminFaultStop } from "./commands/admin-fault.ts";
import { adminBalance, adminChunk, adminRepair, adminReplication } from "./commands/admin-housekeeping.ts";
import { adminJoinToken } from "./commands/admin-join-token.ts";
import { adminNodeLabel, adminNodeLs, adminNodeShow, adminNodeStart, adminNodeStop } from "./commands/admin-node.ts";
import {
  adminFaultStart,
  adminNodeDrain,
  adminNodeFail,
  adminNodeMaintenance,
  adminNodeRemove,
  adminNodeUndrain,
} from "./commands/admin-node-command.ts";
import { adminNodeReplace } from "./commands/admin-node-replace.ts";
import { adminNewEncryptionKey } from "./commands/admin-encryption-key.ts";
import { adminOutbox, adminTestMessage } from "./commands/admin-messages.ts";
import { adminEvents, adminHealth, adminMetricsToken, adminStatus } from "./commands/admin-status.ts";
import { adminFsck } from "./commands/admin-fsck.ts";
import { adminWeakest, adminWhatIf } from "./commands/admin-what-if.ts";
import { appPasswordCreate, appPasswordEnd, appPasswordLs } from "./commands/app-password.ts";
import { ls, stat } from "./commands/browse.ts";
import { mkdir, mv, rm } from "./commands/change.ts";
import { cp } from "./commands/copy.ts";
import { nodeStart } from "./commands/node.ts";
import { cat, get } from "./commands/get.ts";
import { join } from "./commands/join.ts";
import { adminMachineAdd, adminMachineLs, adminMachineRemove, adminMachineSet } from "./commands/admin-machine.ts";
import { login } from "./commands/login.ts";
import { masterRecover } from "./commands/master-recover.ts";
import { put } from "./commands/put.ts";
import { serviceInstall } from "./commands/service.ts";
import { star, unstar } from "./commands/stars.ts";
import { trashLs, trashPurge, trashRestore } from "./commands/trash.ts";
import { versionsGet, versionsKeep, versionsLs, versionsRestore, versionsRm } from "./commands/versions.ts";
import { search } from "./commands/search.ts";
import { uploadsCancel, uploadsLs } from "./commands/uploads.ts";
import { df, du } from "./commands/usage.ts";
import {
  userCodes,
  userDisable,
  userEnable,
  userEndSessions,
  userInvite,
  userLs,
  userPasswordLink,
  userRemove,
  userSet,
} from "./commands/user.ts";
import { exitCodeOf, exitCodes, ExitSignal, toHoldfastError, UsageError } from "./exit-code.ts";
import { localFailure } from "./local/local-failure.ts";
import { createOutput } from "./output.ts";
import { createTerminal } from "./terminal.ts";

/** All commands by their names. */
const commands: Readonly<Record<string, Command>> = {
  login,
  logout,
  whoami,
  ls,
  stat,
  search,
  du,
  df,
  mkdir,
  put,
  get,
  cat,
  mv,
  cp,
  rm,
  star,
  unstar,
  "trash ls": trashLs,
  "trash restore": trashRestore,
  "trash purge": trashPurge,
  "uploads ls": uploadsLs,
  "uploads cancel": uploadsCancel,
  "versions ls": versionsLs,
  "versions get": versionsGet,
  "versions restore": versionsRestore,
  "versions keep": versionsKeep,
  "versions rm": versionsRm,
  "app-password create": appPasswordCreate,
  "app-password ls": appPasswordLs,
  "app-password end": appPasswordEnd,
  "user invite": userInvite,
  "user create": userCreate,
  "user ls": userLs,
  "user set": userSet,
  "user codes": userCodes,
  "user disable": userDisable,
  "user enable": userEnable,
  "user remove": userRemove,
  "user end-sessions": userEndSessions,
  "user password-link": userPasswordLink,
  join,
  "service install": serviceInstall,
  "node start": nodeStart,
  "master recover": masterRecover,
  "admin backup": adminBackup,
  "admin status": adminStatus,
  "admin health": adminHealth,
  "admin metrics-token": adminMetricsToken,
  "admin machine ls": adminMachineLs,
  "admin machine add": adminMachineAdd,
  "admin machine set": adminMachineSet,
  "admin machine remove": adminMachineRemove,
  "admin node ls": adminNodeLs,
  "admin node show": adminNodeShow,
  "admin node drain": adminNodeDrain,
  "admin node undrain": adminNodeUndrain,
  "admin node maintenance": adminNodeMaintenance,
  "admin node fail": adminNodeFail,
  "admin node replace": adminNodeReplace,
  "admin node remove": adminNodeRemove,
  "admin node label": adminNodeLabel,
  "admin node join-token": adminJoinToken,
  "admin node start": adminNodeStart,
  "admin node stop": adminNodeStop,
  "admin fault start": adminFaultStart,
  "admin fault stop": adminFaultStop,
  "admin fault ls": adminFaultLs,
  "admin fsck": adminFsck,
  "admin what-if": adminWhatIf,
  "admin weakest": adminWeakest,
  "admin balance": adminBalance,
  "admin repair": adminRepair,
  "admin replication": adminReplication,
  "admin chunk": adminChunk,
  "admin events": adminEvents,
  "admin new-sealing-key": adminNewEncryptionKey,
  "admin outbox": adminOutbox,
  "admin test-message": adminTestMessage,
};

const usageColumns = 58;

/** The commands that begin with these words; all if there are none such. */
function helpText(words: readonly string[]): string {
  const named = Object.entries(commands).filter(([name]) =>
    name.split(" ").every((word, position) => word === (words[position] ?? word)),
  );
  const lines = (named.length > 0 ? named.map(([, command]) => command) : Object.values(commands)).map(
    ({ usage, summary }) =>
      usage.length <= usageColumns
        ? `  ${usage.padEnd(usageColumns)}  ${summary}`
        : `  ${usage}\n  ${"".padEnd(usageColumns)}  ${summary}`,
  );
  return `Keeps files in a Holdfast cluster. Every line below begins with "holdfast".\n\n${lines.join("\n")}\n\n--json prints one document (JSON Lines for long work). Remote paths are absolute (/docs/a.txt); - is standard input or output.`;
}

/** Finds the command with the longest matching name. */
function findCommand(
  words: readonly string[],
): { readonly command: Command; readonly rest: readonly string[] } | undefined {
  for (let length = Math.min(3, words.length); length > 0; length--) {
    const command = commands[words.slice(0, length).join(" ")];
    if (command !== undefined) return { command, rest: words.slice(length) };
  }
  return undefined;
}

/** Runs a command line. Returns the exit code. */
async function main(words: readonly string[]): Promise<number> {
  const isJson = words.includes("--json");
  const output = createOutput(isJson);
  if (words[0] === "--version" || words[0] === "version") {
    const version = (await import("@holdfast/runtime/node")).readVersion();
    output.document({ version });
    output.line(`holdfast ${version}`);
    return exitCodes.ok;
  }
  if (words.length === 0 || words[0] === "help" || words.includes("--help")) {
    process.stdout.write(`${helpText(words.filter((word) => word !== "help" && !word.startsWith("-")))}\n`);
    return exitCodes.ok;
  }
  const controller = new AbortController();
  // At the first signal, the command removes unfinished files before it ends. A second signal ends it at once.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      if (controller.signal.aborted) process.exit(exitCodes.interrupted);
      controller.abort();
    });
  }
  try {
    const found = findCommand(words);
    if (found === undefined)
      throw new UsageError(`There is no command "${words.slice(0, 2).join(" ")}". See: holdfast help`);
    await found.command.run(found.rest, { output, signal: controller.signal, terminal: createTerminal() });
    return exitCodes.ok;
  } catch (thrown) {
    const code = controller.signal.aborted ? exitCodes.interrupted : exitCodeOf(thrown);
    const document = thrown instanceof ExitSignal ? thrown.document : undefined;
    if (isJson) output.record(document ?? { messageType: "exit_error", code, ...describe(thrown) });
    else output.note(thrown instanceof ExitSignal ? thrown.message : `error: ${describe(thrown).message}`);
    return code;
  }
}

function describe(thrown: unknown): { kind: string; message: string; requestId?: string } {
  if (thrown instanceof UsageError) return { kind: "usage", message: thrown.message };
  if (thrown instanceof ExitSignal) return { kind: "outcome", message: thrown.message };
  const error = toHoldfastError(thrown);
  const suffix = error.requestId === undefined || error.requestId === "" ? "" : ` [req ${error.requestId}]`;
  return {
    kind: error.kind,
    message: `${error.message}${suffix}`,
    ...(error.requestId === undefined ? {} : { requestId: error.requestId }),
  };
}

process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  // If the reader of our output ends early (`| head`), this is no error.
  if (error.code === "EPIPE") process.exit(exitCodes.ok);
  const failure = localFailure(error, "standard output", "written");
  process.stderr.write(`error: ${failure.message}\n`);
  process.exit(exitCodeOf(failure));
});
// The reader of standard error may end early too.
process.stderr.on("error", () => undefined);
/** Waits until all output has been written or its reader has ended. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write("", () => resolve()));
}

process.exitCode = await main(process.argv.slice(2));
// Wait for slow readers.
await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
// Open keep-alive connections would delay the end.
process.exit();
