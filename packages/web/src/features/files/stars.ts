import { drive } from "../../lib/rpc.ts";
import { runBulkAction } from "./bulk-action.ts";
import { entriesOf, useDrive } from "./drive-store.ts";

/** Whether there are entries, and all of them have a star. */
export function areStarred(ids: readonly number[]): boolean {
  const { starredIds } = useDrive.getState();
  return ids.length > 0 && ids.every((id) => starredIds.has(id));
}

/** Stars entries, or removes their stars. Each is shown as soon as the server has confirmed it. */
export function setStars(ids: readonly number[], isStarred: boolean): Promise<void> {
  return runBulkAction(entriesOf(ids), {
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
