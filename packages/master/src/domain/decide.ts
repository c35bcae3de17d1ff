import { identityDeciders } from "./accounts/identities.ts";
import { sessionDeciders } from "./accounts/decide-sessions.ts";
import { accountDeciders } from "./accounts/decide.ts";
import { appPasswordDeciders } from "./app-passwords/decide.ts";
import { peopleDeciders } from "./accounts/decide-people.ts";
import { linkDeciders } from "./accounts/links.ts";
import { removeUserDeciders } from "./accounts/remove-user.ts";
import { decideKeepArchive } from "./archives/decide.ts";
import { chunkDeciders } from "./chunks/decide.ts";
import type { DomainCommand } from "./commands.ts";
import { decideCompactPacks } from "./content/compaction.ts";
import type { DecideContext, Deciders, DecideResult } from "./decision.ts";
import { decideFleet } from "./fleet/decide-fleet.ts";
import { copySourceFault, decideCopyEntry } from "./folder-copies/decide.ts";
import { decideKeepChecksums } from "./namespace/checksums.ts";
import { decideCommitFile } from "./namespace/decide-commit.ts";
import { purgeDeciders } from "./namespace/decide-purge.ts";
import { trashDeciders } from "./namespace/decide-trash.ts";
import { entryDeciders } from "./namespace/decide.ts";
import { decideKeepMessage } from "./messages/outbox.ts";
import { signInDeciders } from "./sign-in/decide.ts";
import type { TableReader } from "./tables.ts";
import { uploadDeciders } from "./uploads/decide.ts";
import { versionDeciders } from "./versions/decide.ts";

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
