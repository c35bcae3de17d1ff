import { watch, type FSWatcher } from "node:fs";

/** Some file systems accept a watcher and report nothing. */
const ageMsMax = 10_000;

/**
 * Remembers what was read from the files in some folders until the system reports a change in one of them, so that a
 * report in every second costs no reads. Where the folders can't be watched, it remembers nothing.
 */
export class WatchedFiles implements Disposable {
  readonly #folders: () => readonly string[];
  readonly #results = new Map<string, { readonly inputs: string; readonly value: Promise<unknown> }>();
  #watchers: FSWatcher[] = [];
  #watchedAtMs = Number.NEGATIVE_INFINITY;
  #changeCount = 0;

  /** Folders below these are not watched. One that may be missing needs its parent in the list. */
  constructor(folders: () => readonly string[]) {
    this.#folders = folders;
  }

  /** How many changes the system has reported so far. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /**
   * The last result of the work with this name, or a new one if a file or the `inputs` (JSON) have changed since. Errors:
   * those of `work`, which are not remembered.
   */
  async remember<T>(name: string, inputs: unknown, work: () => Promise<T>): Promise<T> {
    if (performance.now() - this.#watchedAtMs >= ageMsMax) this.#watchAnew();
    const text = JSON.stringify(inputs);
    const known = this.#results.get(name);
    // A name always comes with the same work.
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

  /** A folder may have been replaced, so every change ends all watchers. */
  #watchAnew(): void {
    const onChange = (): void => {
      this.#changeCount++;
      this.#forget();
    };
    this.#forget();
    for (const folder of this.#folders())
      try {
        this.#watchers.push(watch(folder, { persistent: false }, onChange).on("error", onChange));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") return;
      }
    this.#watchedAtMs = performance.now();
  }
}
