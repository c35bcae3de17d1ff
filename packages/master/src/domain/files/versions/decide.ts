import { asAccount, ok, refused, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { findAlive } from "../entries/access.ts";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import { contentOf } from "../content/content.ts";
import type { DecideContext, DecideResult, Deciders, Refusal } from "../../kernel/decision.ts";
import { featureLevels, levelFault } from "../../kernel/feature-level.ts";
import { decideContent } from "../entries/decide-commit.ts";
import { versionPurged } from "../entries/decide-purge.ts";
import { invalid, notFound } from "../entries/lookup.ts";
import { type EntryRecord } from "../entries/state.ts";
import { versionsOf, type Version, readVersion } from "../entries/versions.ts";
import type { TableReader } from "../../store/tables.ts";

/** Well below `recentVersionsMax`, so that recent versions always have room. */
export const keptVersionsMax = 20;
const nameLengthMax = 100;

function findVersion(
  tables: TableReader,
  { entryId, versionId, userId }: Omit<CommandOf<"purgeVersion">, "kind">,
): Result<{ readonly entry: EntryRecord; readonly version: Version }, Refusal> {
  const found =
    levelFault(tables, featureLevels.sharedContent) ?? findAlive(tables, entryId, asAccount(userId), "change");
  if (!found.ok) return found;
  const version = readVersion(tables, versionId);
  if (version?.entryId !== entryId) return notFound("The version");
  return ok({ entry: found.value.entry, version: { ...version, versionId } });
}

/** The new version is modified now: programs that compare times must not take it for outdated. */
function decideRestoreVersion(
  tables: TableReader,
  command: CommandOf<"restoreVersion">,
  context: DecideContext,
): DecideResult {
  const found = findVersion(tables, command);
  if (!found.ok) return found;
  const { parentId, name, versionId } = found.value.entry;
  if (versionId === command.versionId)
    return ok({ events: [], outcome: { entryId: command.entryId, versionId, name } });
  if (isLost(tables, found.value.version)) {
    const message =
      "The content of this version is lost, so it can't be restored. Nothing was changed; choose another one.";
    return refused({ kind: "precondition", message });
  }
  const file = { parentId, name, userId: command.userId, conflict: ConflictPolicy.REPLACE, modifiedAtMs: 0 };
  return decideContent(
    tables,
    { ...file, ...contentOf(found.value.version), restoredVersionId: command.versionId },
    context,
  );
}

function isLost(tables: TableReader, { chunkIds }: Version): boolean {
  return chunkIds.some((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    return row !== undefined && chunkAvailability(tables, chunkId, row) === "lost";
  });
}

function decideKeepVersion(tables: TableReader, command: CommandOf<"keepVersion">): DecideResult {
  const found = findVersion(tables, command);
  if (!found.ok) return found;
  const { entry, version } = found.value;
  const { entryId, versionId, isKept } = command;
  const name = isKept ? (command.name ?? version.name) : "";
  if (name.length > nameLengthMax || /\p{Cc}/u.test(name))
    return invalid(`The name of a version is one line of at most ${nameLengthMax} characters`);
  const others = [...versionsOf(tables, entry)].filter((one) => one.isKept && one.versionId !== versionId);
  if (isKept && others.length >= keptVersionsMax) {
    const message = `At most ${keptVersionsMax} versions of a file can be kept. Nothing was changed; stop keeping another one first.`;
    return refused({ kind: "precondition", message });
  }
  return ok({ events: [{ kind: "versionKept", entryId, versionId, isKept, name }], outcome: { entryId } });
}

function decidePurgeVersion(tables: TableReader, command: CommandOf<"purgeVersion">): DecideResult {
  const found = findVersion(tables, command);
  if (!found.ok) return found;
  if (found.value.entry.versionId === command.versionId) {
    const message =
      "The current version can't be deleted. Nothing was changed; restore another one first, or delete the file.";
    return refused({ kind: "precondition", message });
  }
  return ok({ events: [versionPurged(found.value.version)], outcome: { entryId: command.entryId } });
}

/** Commands for single versions of a file. */
export const versionDeciders = {
  restoreVersion: decideRestoreVersion,
  keepVersion: decideKeepVersion,
  purgeVersion: decidePurgeVersion,
} satisfies Partial<Deciders>;
