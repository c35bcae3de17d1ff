import type { StartProgress } from "@holdfast/observability/node";
import type { KeyValueStore } from "@holdfast/runtime";

/**
 * Counts the rows that are written, and those that are scanned while the master opens its tables. This covers checking
 * and rebuilding the tables, installing a snapshot and replaying the log.
 */
export function countRows(store: KeyValueStore, progress: StartProgress): KeyValueStore {
  async function* counted<T>(rows: AsyncIterable<T>): AsyncGenerator<T> {
    for await (const row of rows) {
      progress.add(1);
      yield row;
    }
  }
  return {
    get: (key) => store.get(key),
    write: (batch, options) => {
      progress.add(batch.length);
      return store.write(batch, options);
    },
    range: (range) => (progress.hasStarted ? store.range(range) : counted(store.range(range))),
    snapshot: () => store.snapshot(),
    findMissingFile: async () => store.findMissingFile?.(),
    close: () => store.close(),
  };
}
