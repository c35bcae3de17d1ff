import { createStore, delMany, entries, set } from "idb-keyval";
import { randomHex } from "../../lib/random.ts";
import { heldNames, holdName } from "../../lib/tab-lock.ts";
import { every, nowMs } from "../../lib/time.ts";

/** Information about an upload that is stored in the browser, so that it can continue after a reload. */
export interface SavedBatch {
  readonly batchKey: string;
  readonly account: string;
  readonly parentId: number;
  readonly folderName: string;
  readonly startedAtMs: number;
  readonly roots: readonly FileSystemHandle[];
}

/** An upload whose page was closed, with the paths that it had finished. */
export interface InterruptedBatch extends SavedBatch {
  readonly donePaths: ReadonlySet<string>;
}

/** Records the progress of an upload. */
export interface BatchLog {
  readonly batchKey: string;
  done(path: string): void;
  /** The upload is complete. */
  end(): void;
}

const store = createStore("holdfast-uploads", "batches");
const writeEveryMs = 500;
const lockOf = (batchKey: string) => `holdfast.batch.${batchKey}`;

/** Stores an upload until `end` is called. A lock shows other tabs that this page is still open. */
export async function saveBatch(batch: Omit<SavedBatch, "batchKey" | "startedAtMs">): Promise<BatchLog> {
  const batchKey = randomHex(8);
  await set(batchKey, { ...batch, batchKey, startedAtMs: nowMs() } satisfies SavedBatch, store);
  return logOf(batchKey, 0);
}

/** Continues to record an interrupted upload. */
export function continueBatch(batch: InterruptedBatch): BatchLog {
  return logOf(batch.batchKey, nowMs());
}

/** Returns uploads of this account whose page was closed, reloaded or has crashed. */
export async function interruptedBatches(account: string): Promise<readonly InterruptedBatch[]> {
  const alive = await heldNames();
  const all = await entries<string, SavedBatch | readonly string[]>(store);
  const found: InterruptedBatch[] = [];
  for (const [key, value] of all) {
    if (!("roots" in value) || value.account !== account || alive.has(lockOf(key))) continue;
    const paths = all.filter(([other]) => other.startsWith(`${key}/`)).flatMap(([, part]) => part as readonly string[]);
    found.push({ ...value, donePaths: new Set(paths) });
  }
  return found;
}

export async function forgetBatch(batchKey: string): Promise<void> {
  const keys = (await entries<string, unknown>(store)).map(([key]) => key);
  await delMany(
    keys.filter((key) => key === batchKey || key.startsWith(`${batchKey}/`)),
    store,
  );
}

function logOf(batchKey: string, firstPart: number): BatchLog {
  let paths: string[] = [];
  let part = firstPart;
  const release = holdName(lockOf(batchKey));
  const stopWriting = every(writeEveryMs, () => {
    if (paths.length === 0) return;
    void set(`${batchKey}/${(part += 1)}`, paths, store);
    paths = [];
  });
  return {
    batchKey,
    done: (path) => void paths.push(path),
    end: () => {
      stopWriting();
      void forgetBatch(batchKey).finally(release);
    },
  };
}
