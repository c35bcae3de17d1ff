import { HoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { t } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { closeToast, showToast } from "../../ui/toast-store.ts";
import { runBulkAction } from "./bulk-action.ts";
import { awaitCopy } from "./copy-entries.ts";
import { applyGone, unconfirmedIndex } from "./apply-change.ts";
import { entriesOf, folderName } from "./drive-store.ts";
import { noParentId, type DriveEntry } from "./model/entry.ts";
import { subjectOf } from "./model/item-text.ts";
import { describeMove } from "./model/move-effect.ts";
import { adopt, move, putBack } from "./operations.ts";
import { isPrivate } from "./permissions.ts";
import { accessWarnings } from "./preview-access.ts";

/**
 * Moves entries to another folder. If an entry's name is already in use there, a number is added to the name. If the
 * move changes an entry's owner or who has access to it, the user must confirm the move first.
 */
export async function moveEntries(ids: readonly number[], targetId: number): Promise<void> {
  const moving = entriesOf(ids).filter((entry) => entry.parentId !== targetId);
  const warnings = await warningsOf(moving, targetId);
  if (warnings.length === 0) return executeMove(moving, targetId);
  openDialog({
    kind: "confirm",
    title: t("{count, plural, one {Move “{name}” to {folder}?} other {Move # items to {folder}?}}", {
      ...subjectOf(moving),
      folder: folderName(targetId),
    }),
    text: warnings.join("\n\n"),
    verb: t("Move"),
    look: "primary",
    onConfirm: () => void executeMove(moving, targetId),
  });
}

async function warningsOf(moving: readonly DriveEntry[], targetId: number): Promise<readonly string[]> {
  const [target] = entriesOf([targetId]);
  // Check only one entry from each group. A move has the same effect on all entries in a folder, except for entries
  // with their own shares or links, and for public entries. In a partly public folder, the name decides what is public.
  const groupOf = ({ id, parentId, isShared, hasLink, isPublic, isPartlyPublic }: DriveEntry) =>
    isShared || hasLink || isPartlyPublic || target?.isPartlyPublic ? `entry ${id}` : `folder ${parentId} ${isPublic}`;
  const samples = new Map(moving.map((entry) => [groupOf(entry), entry]));
  // A folder with a link may be a former bucket, which becomes public again when it returns to its place.
  const asked = [...samples.values()].filter(
    ({ parentId, kind, isPublic, hasLink }) =>
      isPublic || (kind === "folder" && hasLink) || !isPrivate(parentId) || !isPrivate(targetId),
  );
  if (asked.length === 0) return [];
  const planned = { ids: asked.map(({ id }) => id), parentId: targetId };
  return accessWarnings(planned, (effect) => describeMove(effect, useChrome.getState().email));
}

async function executeMove(moving: readonly DriveEntry[], targetId: number): Promise<void> {
  const folder = folderName(targetId);
  const [target] = entriesOf([targetId]);
  const changesOwner = ({ ownerId }: DriveEntry) => target !== undefined && ownerId !== target.ownerId;
  const moveOne = async (entry: DriveEntry) => {
    if (entry.id === targetId) throw new HoldfastError("wouldCycle", t("A folder cannot be moved into itself"));
    await (changesOwner(entry) ? moveToOwner(entry, targetId) : move(entry, { parentId: targetId, name: entry.name }));
  };
  await runBulkAction(moving, {
    done: (subject) =>
      t("{count, plural, one {Moved {name} to {folder}} other {Moved # items to {folder}}}", { ...subject, folder }),
    doing: (progress) =>
      t("Moving items to {folder}: {doneCount, number} of {count, number} done", { ...progress, folder }),
    refused: (subject) =>
      t("{count, plural, one {{name} could not be moved} other {# items could not be moved}}", subject),
    act: moveOne,
    // Undo is not offered if the owner changes, because moving the entry back might only create a copy.
    ...(moving.some(changesOwner) ? {} : { undo: putBack }),
  });
}

/**
 * Moves an entry into a folder that has a different owner. The server either transfers the entry or copies it. If a
 * folder is copied, the original goes to the trash only when the copy is complete.
 */
async function moveToOwner(entry: DriveEntry, targetId: number): Promise<void> {
  const answer = await drive.moveEntry({
    requestId: randomHex(),
    entryId: BigInt(entry.id),
    targetParentId: BigInt(targetId),
    conflict: ConflictPolicy.KEEP_BOTH,
  });
  if (answer.entry?.entryId === BigInt(entry.id)) return void adopt(answer.entry, entry.parentId);
  const copyId = adopt(answer.entry, noParentId);
  let toastId: number | undefined;
  const showProgress = () => {
    toastId ??= showToast(t("Copying the contents of {name}", { name: entry.name }), { isBusy: true });
  };
  try {
    if (entry.kind === "folder") await awaitCopy(copyId, showProgress);
    applyGone({ id: entry.id, parentId: entry.parentId, atIndex: unconfirmedIndex });
  } finally {
    if (toastId !== undefined) closeToast(toastId);
  }
}
