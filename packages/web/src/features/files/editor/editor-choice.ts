import { extensionOf } from "@holdfast/base";
import type { OpenDialog } from "../../../ui/overlay-store.ts";
import type { DriveEntry } from "../model/entry.ts";

/** Returns the dialog that edits an Office document, or undefined if there is no editor for its format. */
export function editDialogOf({ id, name }: Pick<DriveEntry, "id" | "name">): OpenDialog | undefined {
  return extensionOf(name) === "docx" ? { kind: "wordEditor", entryId: id } : undefined;
}
