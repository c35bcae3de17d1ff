import { watch, type FSWatcher } from "node:fs";
import { errorCodeOf } from "@holdfast/base";
import { processRest } from "@holdfast/runtime/node";

/**
 * Cached results expire after this time, because some file systems accept watchers but never notify them of changes.
 */
const ageMsMax = 10_000;

/**
 * Caches data that was read from a set of folders until the system reports a change in one of them. The supervisor's
 * report to the leader, which is sent every second, therefore needs no disk reads. If the folders cannot be watched,
 * nothing is cached. A change also wakes the machine, so that it is reported promptly.
 */
export class WatchedFiles implements Disposable {
  readonly #folders: () => readonly string[];
  readonly #results = new Map<string, { readonly inputs: string; readonly value: Promise<unknown> }>();
  #watchers: FSWatcher[] = [];
  #watchedAtMs = Number.NEGATIVE_INFINITY;
  #changeCount = 0;

  /** Subfolders are not watched. For a folder that may not exist yet, list its parent as well. */
  constructor(folders: () => readonly string[]) {
    this.#folders = folders;
  }

  /** How many changes the system has reported so far. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /**
   * Returns the cached result for this name, or runs `work` if a file or the JSON-serialisable `inputs` have changed.
   * Errors from `work` are passed on and are not cached.
   */
  async remember<T>(name: string, inputs: unknown, work: () => Promise<T>): Promise<T> {
    if (performance.now() - this.#watchedAtMs >= ageMsMax) this.#restartWatchers();
    const text = JSON.stringify(inputs);
    const known = this.#results.get(name);
    // The cast is safe because callers always pass the same work for a name.
    if (known?.inputs === text) return known.value as Promise<T>;
    const value = work();
    this.#results.set(name, { inputs: text, value });
    try {
      return await value;
    } catch (error) {
      this.#results.delete(name);
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#forget();
  }

  #forget(): void {
    for (const watcher of this.#watchers.splice(0)) watcher.close();
    this.#results.clear();
    this.#watchedAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Closes all watchers and creates new ones. This is necessary after every change, because the change may have
   * replaced a watched folder.
   */
  #restartWatchers(): void {
    const onChange = (): void => {
      this.#changeCount++;
      processRest.keepAwake();
      this.#forget();
    };
    this.#forget();
    for (const folder of this.#folders())
      try {
        this.#watchers.push(watch(folder, { persistent: false }, onChange).on("error", onChange));
      } catch (error) {
        if (errorCodeOf(error) !== "ENOENT") return;
      }
    this.#watchedAtMs = performance.now();
  }
}
