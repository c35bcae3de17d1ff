/** What the page offers. The masters decide by the same rule; what is not known here is left to them. */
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
  return (
    judgeAccess(asAccount(1), action, { entryId, ancestorIds: [], ownerId: 0, isInTrash: false, shares }) === "allowed"
  );
}

/** The same for a component. */
export function useMay(action: Action, entryId: number | undefined): boolean {
  return useDrive(() => entryId !== undefined && may(action, entryId));
}

/** Whether it is known that an entry is the user's own, and that neither it nor a folder above it has shares or links. */
export function isPrivate(entryId: number): boolean {
  const { entries } = useDrive.getState();
  // Folders that were loaded at different times can form a circle.
  for (let entry = entries.get(entryId), depth = 0; entry !== undefined && depth < entries.size; depth++) {
    if (entry.role !== undefined || entry.isShared === true || entry.hasLink === true) return false;
    if (entry.parentId === 0) return true;
    entry = entries.get(entry.parentId);
  }
  return false;
}
