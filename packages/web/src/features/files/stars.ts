import { drive } from "../../lib/rpc.ts";
import { runBulkAction, type BulkAction } from "./bulk-action.ts";
import { entriesOf, useDrive } from "./drive-store.ts";

/** Removing a star offers an undo, because the entry may be hard to find again. */
const removal = {
  done: (what) => `Removed ${what} from Starred`,
  undo: (entries) => {
    const ids = entries.map(({ id }) => id);
    return setStars(ids, true);
  },
} satisfies Partial<BulkAction>;

/** Stars entries, or removes their stars. Each is shown as soon as the server has confirmed it. */
export function setStars(ids: readonly number[], isStarred: boolean): Promise<void> {
  return runBulkAction(entriesOf(ids), {
    ...(isStarred ? {} : removal),
    refused: isStarred ? "could not be starred" : "could not be unstarred",
    async act({ id }) {
      await drive.setStar({ entryId: BigInt(id), isStarred });
      useDrive.setState((state) => {
        const starredIds = new Set(state.starredIds);
        if (isStarred) starredIds.add(id);
        else starredIds.delete(id);
        return { starredIds };
      });
    },
  });
}
