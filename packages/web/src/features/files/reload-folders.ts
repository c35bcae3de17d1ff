import { noteChange, useDrive } from "./drive-store.ts";
import { withAllStale } from "./model/folder-pages.ts";

/** Reloads all lists after a change that the change feed does not report, such as a bucket becoming private. */
export function reloadAllFolders(): void {
  useDrive.setState(({ folders }) => ({ folders: new Map([...folders].map(([id, one]) => [id, withAllStale(one)])) }));
  noteChange();
}
