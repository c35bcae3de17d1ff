/**
 * Decides which actions the web app offers, by the same rule as the masters. When in doubt it allows, and they decide.
 */
import { asAccount, judgeAccess, roles, sharedWithMeId, type Action } from "@holdfast/base";
import { useDrive } from "./drive-store.ts";

/** Whether the user's role allows an action on an entry. */
export function may(action: Action, entryId: number): boolean {
  const { entries, failures } = useDrive.getState();
  if (failures.get(entryId)?.kind === "notFound") return false;
  const { role, parentId = 0 } = entries.get(entryId) ?? {};
  if (role === undefined) return true;
  // "Shared with me" is a folder that the user can only view, also before it is loaded.
  const parentRole = parentId === sharedWithMeId ? roles.viewer : (entries.get(parentId)?.role ?? role);
  const shares = [
    { entryId, role },
    { entryId: parentId, role: parentRole },
  ];
  // The ids only need to differ, so that the user is not the owner and the shares alone decide.
  const [userId, ownerId] = [1, 0];
  const target = { entryId, ancestorIds: [], ownerId, isInTrash: false, shares };
  return judgeAccess(asAccount(userId), action, target) === "allowed";
}

/** Like `may`, for a component. It returns false if there is no entry. */
export function useMay(action: Action, entryId: number | undefined): boolean {
  return useDrive(() => entryId !== undefined && may(action, entryId));
}

/** Whether it is known that an entry is the user's own, and that neither it nor a folder above it has shares or links. */
export function isPrivate(entryId: number): boolean {
  const { entries } = useDrive.getState();
  // The depth is limited, because folders that were loaded at different times can form a cycle.
  for (let entry = entries.get(entryId), depth = 0; entry !== undefined && depth < entries.size; depth++) {
    if (entry.role !== undefined || entry.isShared === true || entry.hasLink === true) return false;
    if (entry.parentId === 0) return true;
    entry = entries.get(entry.parentId);
  }
  return false;
}
