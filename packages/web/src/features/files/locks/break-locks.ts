import { listWords, sharedWithMeId } from "@holdfast/base";
import type { Lock } from "@holdfast/proto/model/v1/model";
import { randomHex } from "../../../lib/random.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import { showFailure } from "../../../ui/failure-toast.ts";
import { openDialog } from "../../../ui/overlay-store.ts";
import { showToast } from "../../../ui/toast-store.ts";
import { entriesOf, useDrive } from "../drive-store.ts";
import { adopt } from "../operations.ts";
import { may } from "../permissions.ts";
import { lockClient } from "./lock-client.ts";

/** The locks that protect an entry: its own, then the deep ones of the known folders above it. */
export function locksOf(entryId: number): readonly Lock[] {
  const { entries } = useDrive.getState();
  const locks: Lock[] = [];
  // The depth is limited, because folders that were loaded at different times can form a cycle.
  for (let id = entryId, depth = 0; id !== 0 && id !== sharedWithMeId && depth < entries.size; depth++) {
    const entry = entries.get(id);
    locks.push(...(entry?.locks ?? []).filter(({ isDeep }) => isDeep || depth === 0));
    id = entry?.parentId ?? 0;
  }
  return locks;
}

/** "you", or the name of a lock's holder. */
export function holderOf(lock: Lock): string {
  return isOwn(lock) ? "you" : lock.holderName;
}

/** Whether the page offers to break a lock. */
export function mayBreak(lock: Lock): boolean {
  return isOwn(lock) || may("share", Number(lock.entryId));
}

function isOwn({ holderEmail }: Lock): boolean {
  return holderEmail === useChrome.getState().email;
}

/** Breaks the locks that protect an entry, after the user has confirmed it. */
export function askToBreakLocks(entryId: number): void {
  const locks = locksOf(entryId);
  const [entry] = entriesOf([entryId]);
  if (entry === undefined || locks.length === 0) return;
  const holders = listWords([...new Set(locks.map(holderOf))]);
  const breakNow = async () => {
    const answer = await lockClient.breakLocks({ requestId: randomHex(), entryId: BigInt(entryId) });
    adopt(answer.entry, entry.parentId);
    showToast(`${entry.name || "My files"} is no longer locked`);
  };
  openDialog({
    kind: "confirm",
    title: `Break the lock on ${entry.name || "My files"}?`,
    text: `It may still be open in a program, and what ${holders} changed there may then have to be saved under another name.`,
    verb: "Break the lock",
    onConfirm: () => void breakNow().catch(showFailure),
  });
}
