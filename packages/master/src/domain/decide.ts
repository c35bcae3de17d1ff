import { identityDeciders } from "./accounts/users/identities.ts";
import { sessionDeciders } from "./accounts/users/decide-sessions.ts";
import { accountDeciders } from "./accounts/users/decide.ts";
import { appPasswordDeciders } from "./accounts/app-passwords/decide.ts";
import { peopleDeciders } from "./accounts/users/decide-people.ts";
import { linkDeciders } from "./accounts/users/links.ts";
import { removeUserDeciders } from "./accounts/users/remove-user.ts";
import { decideKeepArchive } from "./files/zip/decide.ts";
import { chunkDeciders } from "./cluster/chunks/decide.ts";
import type { DomainCommand } from "./kernel/commands.ts";
import { decideCompactPacks } from "./files/content/compaction.ts";
import type { DecideContext, Deciders, DecideResult } from "./kernel/decision.ts";
import { decideFleet } from "./cluster/nodes/decide-fleet.ts";
import { copySourceFault, decideCopyEntry } from "./files/copy/decide.ts";
import { decideKeepChecksums } from "./files/entries/checksums.ts";
import { decideCommitFile } from "./files/entries/decide-commit.ts";
import { purgeDeciders } from "./files/entries/decide-purge.ts";
import { trashDeciders } from "./files/entries/decide-trash.ts";
import { entryDeciders } from "./files/entries/decide.ts";
import { decideKeepMessage } from "./accounts/outbox/outbox.ts";
import { signInDeciders } from "./accounts/sign-in/decide.ts";
import type { TableReader } from "./store/tables.ts";
import { uploadDeciders } from "./files/uploads/decide.ts";
import { versionDeciders } from "./files/versions/decide.ts";

const deciders: Deciders = {
  ...accountDeciders,
  ...peopleDeciders,
  ...linkDeciders,
  ...removeUserDeciders,
  ...sessionDeciders,
  ...identityDeciders,
  ...appPasswordDeciders,
  ...signInDeciders,
  ...entryDeciders,
  ...trashDeciders,
  ...purgeDeciders,
  ...uploadDeciders,
  ...chunkDeciders,
  ...versionDeciders,
  copyEntry: decideCopyEntry,
  commitFile: decideCommitFile,
  compactPacks: decideCompactPacks,
  keepChecksums: decideKeepChecksums,
  keepArchive: decideKeepArchive,
  keepMessage: decideKeepMessage,
  fleet: decideFleet,
};

/** Command in, events out: what follows from a command as the tables stand. Pure; changes nothing. */
export function decide(tables: TableReader, command: DomainCommand, context: DecideContext): DecideResult {
  // The function that is found by a kind takes exactly that kind, which TypeScript cannot see.
  const decideKind = deciders[command.kind] as (...parameters: Parameters<typeof decide>) => DecideResult;
  const decided = decideKind(tables, command, context);
  return decided.ok ? (copySourceFault(tables, decided.value) ?? decided) : decided;
}
