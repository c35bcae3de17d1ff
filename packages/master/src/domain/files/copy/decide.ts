import { asAccount, must, ok, refused } from "@holdfast/base";
import { findAlive, findAliveFolder, type LocatedEntry } from "../entries/access.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import { featureLevels, levelFault } from "../../kernel/feature-level.ts";
import { invalid } from "../entries/lookup.ts";
import { entryKind } from "../entries/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkEntryLimit } from "../usage/limits.ts";
import { fitsQuota, quotaRefusal } from "../usage/quota.ts";
import { sumsOf } from "../usage/sums.ts";
import { createDraft } from "../../kernel/draft.ts";
import { runningCopies } from "./state.ts";
import { copyStep, decideCopyOne, firstCursor, predates } from "./step.ts";

/** Copies of large folders that one account may have running. */
const runningCopiesMax = 16;

/** Copies a file or a small folder at once. The rest of a large folder follows in steps of `decideContinueCopy`. */
export function decideCopyEntry(
  tables: TableReader,
  command: CommandOf<"copyEntry">,
  context: DecideContext,
): DecideResult {
  const { userId, conflict } = command;
  const source =
    levelFault(tables, featureLevels.sharedContent) ?? findAlive(tables, command.entryId, asAccount(userId), "read");
  if (!source.ok) return source;
  const { entry } = source.value;
  if (entry.parentId === 0) return invalid("A user's root folder can't be copied");
  const parentId = command.targetParentId === 0 ? entry.parentId : command.targetParentId;
  const parent = findAliveFolder(tables, parentId, userId);
  if (!parent.ok) return parent;
  if (isWithin(tables, parentId, command.entryId)) {
    const message = "A folder can't be copied into itself or into a folder inside it. Nothing was changed.";
    return refused({ kind: "wouldCycle", message });
  }
  const name = command.targetName === "" ? entry.name : command.targetName;
  const top = decideCopyOne(tables, entry, { userId, parentId, name, conflict }, context);
  if (!top.ok) return top;
  if (top.value.outcome.entryId === command.entryId) return invalid("A file can't be copied onto itself");
  if (entry.kind === entryKind.file) return top;
  return folderFault(tables, source.value, userId) ?? decideFirstStep(tables, command, top.value);
}

function folderFault(tables: TableReader, { entryId, entry }: LocatedEntry, userId: number): DecideResult | undefined {
  const running = runningCopies(tables);
  if (running.some(({ cursors }) => cursors.some(({ targetId }) => overlap(tables, entryId, targetId))))
    return notYet(`A copy is still filling "${entry.name}"`);
  if (running.filter((copy) => copy.userId === userId).length >= runningCopiesMax)
    return notYet(`${runningCopiesMax} folders of this account are being copied`);
  const { bytes: moreBytes, fileCount, folderCount } = sumsOf(tables, entryId, entry);
  if (!fitsQuota(tables, userId, moreBytes)) return quotaRefusal(tables, { ownerId: userId, moreBytes });
  return checkEntryLimit(tables, userId, fileCount + folderCount);
}

function decideFirstStep(tables: TableReader, command: CommandOf<"copyEntry">, top: Decision): DecideResult {
  const entryId = must(top.outcome.entryId, "a copy has an id");
  const draft = createDraft(tables);
  draft.add(top.events);
  const refusal = copyStep(draft, {
    entryId,
    userId: command.userId,
    cursors: [firstCursor(command.entryId, entryId)],
  });
  if (refusal !== undefined) return refused(refusal);
  const isCopying = draft.events.at(-1)?.kind === "copyAdvanced";
  return ok({ events: draft.events, outcome: { ...top.outcome, isCopying } });
}

/** The next step of one running copy. No events: none is running. */
export function decideContinueCopy(tables: TableReader, { isDiskLow = false } = {}): Decision {
  const [copy] = runningCopies(tables);
  if (copy === undefined) return { events: [], outcome: {} };
  const { entryId, userId } = copy;
  // Waiting for room would keep people from deleting the source.
  if (isDiskLow)
    return {
      events: [{ kind: "copyEnded", entryId, failure: "the leading master's disk is nearly full" }],
      outcome: {},
    };
  const draft = createDraft(tables);
  const target = findAlive(tables, entryId, asAccount(userId), "add");
  const refusal = target.ok ? copyStep(draft, copy) : target.error;
  if (refusal !== undefined) draft.add([{ kind: "copyEnded", entryId, failure: failureOf(refusal) }]);
  return { events: draft.events, outcome: {} };
}

/** A refusal's own message says that nothing was changed, which is not true of a copy that has begun. */
function failureOf({ kind }: Refusal): string {
  if (kind === "quotaExceeded") return "the account's quota is used up, or its limit of files and folders";
  return kind === "notFound" ? "it was deleted meanwhile" : "its folders would be nested too deeply";
}

/** The refusal of a decision that moves or deletes what a running copy reads, which would then miss it unnoticed. */
export function copySourceFault(tables: TableReader, { events }: Decision): DecideResult | undefined {
  for (const event of events) {
    if (event.kind !== "entryMoved" && event.kind !== "entryTrashed") continue;
    for (const copy of runningCopies(tables)) {
      const { sourceId } = must(copy.cursors[0], "a running copy has a cursor");
      if (predates(event.entryId, copy) && overlap(tables, event.entryId, sourceId))
        return notYet("This is being copied right now");
    }
  }
  return undefined;
}

function isWithin(tables: TableReader, entryId: number, folderId: number): boolean {
  const found = findAlive(tables, entryId, { kind: "cluster" }, "read");
  return found.ok && (entryId === folderId || found.value.ancestorIds.includes(folderId));
}

function overlap(tables: TableReader, oneId: number, otherId: number): boolean {
  return isWithin(tables, oneId, otherId) || isWithin(tables, otherId, oneId);
}

function notYet(reason: string): DecideResult {
  const message = `${reason}. Nothing was changed; wait until the copy is complete, or delete the copy to stop it.`;
  return refused({ kind: "precondition", message });
}
