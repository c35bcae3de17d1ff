import { checkName, featureLevels, must, ok } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { checkFeatureLevel } from "../../kernel/feature-level.ts";
import { invalid, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { contentOf } from "../content/content.ts";
import { checkNotLost } from "../content/lost.ts";
import { starHandedOver } from "../stars/feature.ts";
import { withWriterIn } from "../versions/retention.ts";
import { checkCondition, decideContent, replacedBy, type ContentContext } from "./decide-commit.ts";
import { purgeEvents } from "./decide-purge.ts";
import { changedMeanwhile, checkEtag, chooseName } from "./decide.ts";
import { entryKind } from "./entry-record.ts";
import { trashing, type LocatedEntry } from "./locate.ts";
import { checkDepth } from "./lookup.ts";
import { modificationTimeOf, readVersion } from "./versions.ts";

interface Move {
  readonly source: LocatedEntry;
  readonly parent: LocatedEntry;
}

/** Another name, another folder, or both. */
export function decideMoveEntry(
  tables: TableReader,
  command: CommandOf<"moveEntry">,
  { source, parent }: Move,
  context: ContentContext,
): DecideResult {
  const { entryId, entry } = source;
  if (entry.parentId === 0) return invalid("A user's root folder can't be moved or renamed");
  if (command.ifRevision !== 0 && command.ifRevision !== entry.revision) return changedMeanwhile();
  const wantedName = command.targetName === "" ? entry.name : command.targetName;
  const problem = checkName(wantedName);
  if (problem !== undefined) return invalid(`The name can't be used: ${problem}`);
  const targetParentId = parent.entryId;
  if (targetParentId === entryId || parent.ancestorIds.includes(entryId))
    return refuse("wouldCycle", "A folder can't be moved into itself or into a folder inside it.");
  const { conflict, ifVersionId } = command;
  const wanted = { parentId: targetParentId, name: wantedName, conflict, ifVersionId };
  const unmet = checkEtag(tables, source, command.ifTag) ?? checkCondition(tables, wanted) ?? checkDepth(parent);
  if (unmet !== undefined) return unmet;
  if (targetParentId === entry.parentId && wantedName === entry.name)
    return ok({ events: [], outcome: { entryId, name: entry.name } });
  const isFolder = entry.kind === entryKind.folder;
  if (!isFolder && replacedBy(tables, wanted) !== undefined)
    return decideMoveOntoFile(tables, { source, parent }, wantedName, context);
  const name = chooseName(tables, { ...wanted, isFolder });
  if (!name.ok) return name;
  const from = { sourceParentId: entry.parentId, sourceName: entry.name };
  return ok({
    events: [{ kind: "entryMoved", entryId, ...from, targetParentId, targetName: name.value }],
    outcome: { entryId, name: name.value },
  });
}

/**
 * Many programs save by writing a temporary file and renaming it onto the real one. That file keeps its id and its
 * history, and gets the content as a new version.
 */
function decideMoveOntoFile(
  tables: TableReader,
  { source, parent }: Move,
  name: string,
  context: ContentContext,
): DecideResult {
  const { entryId, entry } = source;
  const unmet = checkFeatureLevel(tables, featureLevels.sharedContent) ?? checkNotLost(tables, entry);
  if (unmet !== undefined) return unmet;
  const version = must(readVersion(tables, entry.versionId), "a file has a version");
  const { appPasswordId } = withWriterIn(source.ownerId, context).writer;
  // Otherwise it goes to the trash: with its older or pinned versions, or because the writer may not delete permanently.
  const isDispensable =
    entry.versionCount === 1 &&
    !version.isKept &&
    (appPasswordId === undefined || appPasswordId === version.appPasswordId);
  const file = { parent, name, conflict: ConflictPolicy.REPLACE, modifiedAtMs: modificationTimeOf(version) };
  const saved = decideContent(tables, { ...file, ...contentOf(version), isMoved: isDispensable }, context);
  if (!saved.ok || saved.value.outcome.comparison !== undefined) return saved;
  const removal = isDispensable ? purgeEvents(tables, entryId, entry) : [trashing(source, context.writer.userId)];
  const toId = must(saved.value.outcome.entryId, "a saved file has an id");
  const stars = starHandedOver(tables, context.writer.userId, { fromId: entryId, toId });
  return ok({ ...saved.value, events: [...saved.value.events, ...stars, ...removal] });
}
