import { explainFailure, failureText } from "../../lib/failure.ts";
import { formatCount, formatItems } from "../../lib/format.ts";
import { every } from "../../lib/time.ts";
import { openDialog, type Refusal } from "../../ui/overlay-store.ts";
import { rewordToast, showToast, withdrawToast } from "../../ui/toast-store.ts";
import type { DriveEntry } from "./model/entry.ts";
import { summarizeRefusals } from "./model/refusals.ts";

/** An action for several entries. */
export interface BulkAction {
  /** Returns the success message, such as "Moved 3 items to Photos". Without it, only failures are shown. */
  readonly done?: (what: string) => string;
  /** Returns the progress message for a slow action, such as "Moving 3 items to Photos". */
  readonly doing?: (what: string) => string;
  /** Completes the message about failed entries, such as "could not be moved". */
  readonly refused: string;
  /** Executes the action for one entry. Throws if it is refused. */
  readonly act: (entry: DriveEntry) => Promise<unknown>;
  /** Reverts the action. Gets the entries as they were before it. */
  readonly undo?: (done: readonly DriveEntry[]) => Promise<void>;
}

const requestsMax = 6;
const progressEveryMs = 500;

/**
 * Executes an action for several entries. Shows one message with an undo button for the successful ones, and one with
 * names and reasons for the others.
 */
export async function runBulkAction(entries: readonly DriveEntry[], action: BulkAction): Promise<void> {
  if (entries.length === 0) return;
  const done: DriveEntry[] = [];
  const refusals: Refusal[] = [];
  const work = eachOf(entries, async (entry) => {
    try {
      await action.act(entry);
      done.push(entry);
    } catch (thrown) {
      refusals.push({ name: entry.name, reason: failureText(explainFailure(thrown)) });
    }
  });
  // Waits until the action has ended, because the user can press Ctrl+Z earlier.
  const undo = async () => {
    await work;
    await action.undo?.(done);
  };
  const what = describeEntries(entries);
  // The success message appears immediately, and is corrected or withdrawn when the outcome is known.
  const toastId = action.done && showToast(action.done(what), action.undo === undefined ? {} : { undo });
  const stopProgress = every(progressEveryMs, () => {
    if (toastId === undefined || action.doing === undefined || entries.length === 1) return;
    rewordToast(toastId, `${action.doing(what)}: ${formatCount(done.length + refusals.length)} done`);
  });
  await work;
  stopProgress();
  if (toastId !== undefined && action.done !== undefined) {
    const part = `${formatCount(done.length)} of ${formatItems(entries.length, "item")}`;
    if (done.length === 0) withdrawToast(toastId);
    else rewordToast(toastId, action.done(refusals.length === 0 ? what : part));
  }
  showRefusals(refusals, action.refused);
}

function showRefusals(refusals: readonly Refusal[], refused: string): void {
  if (refusals.length === 0) return;
  const { title, detail, isShortened } = summarizeRefusals(refusals, refused);
  const showAll = { label: "Show all", onSelect: () => openDialog({ kind: "refusals", title, refusals }) };
  showToast(title, { detail, isError: true, ...(isShortened ? { action: showAll } : {}) });
}

/** The name of a single entry, or the number of several. */
export function describeEntries(entries: readonly DriveEntry[]): string {
  return entries.length === 1 ? (entries[0]?.name ?? "") : formatItems(entries.length, "item");
}

/** Runs the action for all items, a few at a time. */
async function eachOf<T>(items: readonly T[], action: (item: T) => Promise<void>): Promise<void> {
  // The workers share one iterator, so each item is taken once.
  const remaining = items.values();
  const worker = async (): Promise<void> => {
    for (const item of remaining) await action(item);
  };
  await Promise.all(Array.from({ length: Math.min(requestsMax, items.length) }, worker));
}
