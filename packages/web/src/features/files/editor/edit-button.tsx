import { SquarePen } from "lucide-react";
import type { ReactNode } from "react";
import { isLinkPage } from "../../../lib/base-path.ts";
import { t } from "../../../lib/i18n.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { fields, isWithin, useWindowEvent } from "../../../ui/hooks/use-window-event.ts";
import { openDialog, useOverlays, type OpenDialog } from "../../../ui/overlay-store.ts";
import { shortcutOf } from "../grid/use-grid-keyboard.ts";
import { isTrashed, type DriveEntry } from "../model/entry.ts";
import { useMayAlter } from "../permissions.ts";

interface EditButtonProps {
  readonly entry: DriveEntry;
  readonly editor: OpenDialog;
  readonly isCompact?: boolean;
}

/** The viewer's Edit button and its shortcut. The button is hidden unless the user may edit the file. */
export function EditButton({ entry, editor, isCompact = false }: EditButtonProps): ReactNode {
  const isVersionShown = useOverlays(({ dialog }) => dialog?.kind === "version");
  const mayEdit = useMayAlter("edit", entry) && !isLinkPage && !isVersionShown && !isTrashed(entry);
  const edit = () => openDialog(editor);
  useWindowEvent("keydown", (event) => {
    const { menu, dialog } = useOverlays.getState();
    const isFree = menu === undefined && dialog === undefined && !isWithin(event, `${fields}, aside`);
    if (mayEdit && isFree && shortcutOf(event).toLowerCase() === "e") edit();
  });
  if (!mayEdit) return null;
  const icon = <SquarePen size={18} strokeWidth={1.75} />;
  return isCompact ? (
    <IconButton label={t("Edit")} shortcut="E" onClick={edit}>
      {icon}
    </IconButton>
  ) : (
    <Button aria-keyshortcuts="E" onClick={edit}>
      {icon}
      {t("Edit")}
    </Button>
  );
}
