import { HoldfastError, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { explainFailure, failureText } from "../../lib/failure.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { closeToast, showToast } from "../../ui/toast-store.ts";
import { runBulkAction, describeEntries } from "./bulk-action.ts";
import { awaitCopy } from "./copy-entries.ts";
import { folderName } from "./drag.ts";
import { applyGone, unconfirmedIndex } from "./apply-change.ts";
import { entriesOf } from "./drive-store.ts";
import type { DriveEntry } from "./model/entry.ts";
import { describeMove } from "./model/move-effect.ts";
import { adopt, move, putBack } from "./operations.ts";
import { isPrivate } from "./permissions.ts";

/**
 * Moves entries to another folder. If a name exists there, the entry gets a number. A move that changes who has access,
 * or who the owner is, is only made after the user has been told and has agreed.
 */
export async function moveEntries(ids: readonly number[], targetId: number): Promise<void> {
  const moving = entriesOf(ids).filter((entry) => entry.parentId !== targetId);
  const warnings = await warningsOf(moving, targetId);
  if (warnings.length === 0) return carryOut(moving, targetId);
  openDialog({
    kind: "confirm",
    title: `Move ${moving.length === 1 ? `“${describeEntries(moving)}”` : describeEntries(moving)} to ${folderName(targetId)}?`,
    text: warnings.join("\n\n"),
    verb: "Move",
    look: "primary",
    onConfirm: () => void carryOut(moving, targetId),
  });
}

async function warningsOf(moving: readonly DriveEntry[], targetId: number): Promise<readonly string[]> {
  // Entries of one folder without their own shares or links have the same effect, so one of them represents all.
  const groupOf = ({ id, parentId, isShared, hasLink }: DriveEntry) =>
    isShared === true || hasLink === true ? `entry ${id}` : `folder ${parentId}`;
  const samples = new Map(moving.map((entry) => [groupOf(entry), entry]));
  const asked = [...samples.values()].filter(({ parentId }) => !isPrivate(parentId) || !isPrivate(targetId));
  if (asked.length === 0) return [];
  try {
    const { shares } = await import("../../lib/share-client.ts");
    const request = { entryIds: asked.map(({ id }) => BigInt(id)), targetParentId: BigInt(targetId) };
    const { effect } = await shares.previewMove(request);
    return describeMove(must(effect, "the answer has the effect"), useChrome.getState().email);
  } catch (thrown) {
    return [`It is unknown whether this changes who has access. ${failureText(explainFailure(thrown))}`];
  }
}

async function carryOut(moving: readonly DriveEntry[], targetId: number): Promise<void> {
  const where = folderName(targetId);
  const [target] = entriesOf([targetId]);
  const changesOwner = ({ ownerId }: DriveEntry) => target !== undefined && ownerId !== target.ownerId;
  const moveOne = async (entry: DriveEntry) => {
    if (entry.id === targetId) throw new HoldfastError("wouldCycle", "A folder cannot go into itself");
    await (changesOwner(entry) ? moveToOwner(entry, targetId) : move(entry, { parentId: targetId, name: entry.name }));
  };
  await runBulkAction(moving, {
    done: (what) => `Moved ${what} to ${where}`,
    doing: (what) => `Moving ${what} to ${where}`,
    refused: "could not be moved",
    act: moveOne,
    // A move back to the former owner may only make a copy, so it would not undo anything.
    ...(moving.some(changesOwner) ? {} : { undo: putBack }),
  });
}

/**
 * Moves an entry into a folder of another owner. The server either transfers the entry or copies it. The original of a
 * copied folder goes to the trash only when the copy is complete.
 */
async function moveToOwner(entry: DriveEntry, targetId: number): Promise<void> {
  const answer = await drive.moveEntry({
    requestId: randomHex(),
    entryId: BigInt(entry.id),
    targetParentId: BigInt(targetId),
    conflict: ConflictPolicy.KEEP_BOTH,
  });
  if (answer.entry?.entryId === BigInt(entry.id)) return void adopt(answer.entry, entry.parentId);
  const copyId = adopt(answer.entry, 0);
  let toastId: number | undefined;
  const showProgress = () => {
    toastId ??= showToast(`Still filling ${entry.name}`, { isBusy: true });
  };
  try {
    if (entry.kind === "folder") await awaitCopy(copyId, showProgress);
    applyGone({ id: entry.id, parentId: entry.parentId, atIndex: unconfirmedIndex });
  } finally {
    if (toastId !== undefined) closeToast(toastId);
  }
}
