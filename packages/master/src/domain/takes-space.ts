import type { DomainCommand } from "./kernel/commands.ts";

/**
 * Commands that go on while room is short: they free something, or nothing can be freed without them (signing in, renaming,
 * changing accounts and nodes). All others make the cluster hold more and are refused then.
 */
const takingNone: ReadonlySet<DomainCommand["kind"]> = new Set([
  "releaseChunks",
  "compactPacks",
  // Its parts are stored already; refusing it would keep them for nothing.
  "commitUpload",
  "abortUpload",
  "moveEntry",
  "trashEntry",
  "restoreEntry",
  "purgeEntry",
  "purgeVersion",
  "keepVersion",
  "emptyTrash",
  // People take their files with them when a disk is full.
  "keepArchive",
  "keepChecksums",
  "createUser",
  "changePassword",
  "disableUser",
  "inviteUser",
  "issuePasswordLink",
  "setPasswordByLink",
  "changeUser",
  "endUserSessions",
  "removeUser",
  "startSession",
  "endSession",
  "countAttempts",
  "connectIdentity",
  "addPasskey",
  "removePasskey",
  "disconnectIdentity",
  "endProviderSessions",
  "confirmSession",
  "createAppPassword",
  "endAppPassword",
  "recordUse",
  "beginSignIn",
  "issueCode",
  "continueSignIn",
  "setAuthenticator",
  "resealAuthenticator",
  "removeAuthenticator",
  "setCodeWays",
  "keepMessage",
  "issueSetupToken",
  "reportBadReplica",
  "fleet",
]);

/** Whether the cluster holds more after such a command. */
export function takesSpace(command: DomainCommand): boolean {
  if (command.kind === "grantChunks") return command.replacedPackId === undefined;
  return !takingNone.has(command.kind);
}
