import { Download, Printer, UserPlus } from "lucide-react";
import { lazy, Suspense, useState, type ReactNode } from "react";
import { t } from "../../../../lib/i18n.ts";
import { IconButton } from "../../../../ui/button.tsx";
import { saveFile } from "../../../../ui/saving/save-file.ts";
import { afterUnsavedInput } from "../../../../ui/unsaved-input.ts";
import type { Autosave } from "./autosave.ts";

const ShareDialog = lazy(() =>
  import("../../../sharing/share-dialog.tsx").then((module) => ({ default: module.ShareDialog })),
);

/** The buttons in the header of the Word editor. The editor stays open behind the Share dialog. */
export function FileActions(props: { readonly autosave: Autosave; readonly onPrint: () => void }): ReactNode {
  const { autosave, onPrint } = props;
  const { name, entryId } = autosave.store.getState().file;
  const [isSharing, setSharing] = useState(false);
  const share = () => {
    autosave.save();
    setSharing(true);
  };
  return (
    <>
      <IconButton label={t("Print")} shortcut="Ctrl+P" onClick={onPrint}>
        <Printer size={18} strokeWidth={1.75} />
      </IconButton>
      <IconButton label={t("Download")} onClick={() => autosave.withLatestContent((blob) => saveFile(name, blob))}>
        <Download size={18} strokeWidth={1.75} />
      </IconButton>
      <IconButton label={t("Share")} onClick={share}>
        <UserPlus size={18} strokeWidth={1.75} />
      </IconButton>
      <Suspense>
        {isSharing && <ShareDialog entryId={entryId} onClose={() => afterUnsavedInput(() => setSharing(false))} />}
      </Suspense>
    </>
  );
}
