import { formatBytes } from "@holdfast/base";
import { ArrowDownUp, ClipboardPaste, Download, FolderInput, PencilLine, Trash2, X } from "lucide-react";
import type { MouseEvent, ReactNode } from "react";
import { formatCount, formatItems } from "../../lib/format.ts";
import { IconButton } from "../../ui/button.tsx";
import { openDialog, openMenu } from "../../ui/overlay-store.ts";
import styles from "./action-row.module.css";
import { clearClipboard, paste, useClipboard } from "./clipboard.ts";
import { downloadEntries } from "./download.ts";
import { useDrive } from "./drive-store.ts";
import { orderAfterClick, type EntryOrder } from "./model/entry-order.ts";
import { clear, selectedCount, type Selection } from "./model/selection.ts";
import { trashEntries } from "./operations.ts";
import { withSelected } from "./selected-ids.ts";
import { changeSelection, startRename, useSelection } from "./selection-store.ts";
import { changeView, useFolderView } from "./view-store.ts";

/** Shows the number of items, or the actions for the selected ones. */
export function ActionRow({ folderId }: { readonly folderId: number }): ReactNode {
  const total = useDrive((state) => state.folders.get(folderId)?.totalCount);
  const count = useSelection((state) => selectedCount(state.selection, total ?? 0));
  return (
    <>
      <p className="visually-hidden" role="status">
        {count > 0 ? `${formatCount(count)} selected` : ""}
      </p>
      {count > 0 ? (
        <SelectionBar folderId={folderId} count={count} />
      ) : (
        <div className={styles["row"]}>
          <p className={styles["count"]}>{total === undefined || total === 0 ? "" : formatItems(total, "item")}</p>
          <PasteButtons folderId={folderId} />
          {total !== undefined && total > 1 && <OrderButton folderId={folderId} />}
        </div>
      )}
    </>
  );
}

function PasteButtons({ folderId }: { readonly folderId: number }): ReactNode {
  const count = useClipboard((state) => state.ids.size);
  if (count === 0) return null;
  return (
    <>
      <button type="button" className={`${styles["order"]} ${styles["paste"]}`} onClick={() => void paste(folderId)}>
        <ClipboardPaste size={14} aria-hidden />
        Paste {formatItems(count, "item")}
      </button>
      <IconButton label="Clear the clipboard" onClick={clearClipboard}>
        <X size={14} />
      </IconButton>
    </>
  );
}

const orderWords = { name: "Name", modified: "Modified", size: "Size", kind: "Kind" } as const;

/** Sort menu for views without column headers. */
function OrderButton({ folderId }: { readonly folderId: number }): ReactNode {
  const { order, layout } = useFolderView(folderId);
  const open = (event: MouseEvent<HTMLButtonElement>) =>
    openMenu({
      label: "Sort by",
      anchor: event.currentTarget,
      align: "end",
      items: (Object.keys(orderWords) as EntryOrder["by"][]).map((by) => ({
        label: orderWords[by],
        ...(by === order.by ? { shortcut: order.isDescending ? "↓" : "↑" } : {}),
        onSelect: () => changeView(folderId, { order: orderAfterClick(order, by) }),
      })),
    });
  return (
    <button
      type="button"
      className={`${styles["order"]} ${layout === "list" ? styles["besideHeaders"] : ""}`}
      aria-haspopup="menu"
      aria-label="Sort by"
      onClick={open}
    >
      <ArrowDownUp size={14} aria-hidden />
      {orderWords[order.by]}
    </button>
  );
}

function SelectionBar({ folderId, count }: { readonly folderId: number; readonly count: number }): ReactNode {
  const selection = useSelection((state) => state.selection);
  const sizeBytes = useDrive((state) => selectedBytes(selection, state.entries));
  const withIds = (order: (ids: readonly number[]) => void) => () => void withSelected(folderId, selection, order);
  const isSingle = count === 1 && selection.mode === "some";
  return (
    <div className={styles["bar"]} role="toolbar" aria-label="Selected items">
      <IconButton label="Clear the selection" shortcut="Esc" onClick={() => changeSelection(clear)}>
        <X size={18} />
      </IconButton>
      <span className={styles["selected"]}>{formatCount(count)} selected</span>
      <span className={styles["bytes"]}>{sizeBytes === 0 ? "" : formatBytes(sizeBytes)}</span>
      <BarButton label="Download" icon={Download} onClick={withIds((ids) => void downloadEntries(ids))} />
      {isSingle && <BarButton label="Rename" icon={PencilLine} onClick={withIds(([id]) => startRename(id))} />}
      <BarButton
        label="Move to…"
        icon={FolderInput}
        onClick={withIds((ids) => openDialog({ kind: "move", ids, fromId: folderId }))}
      />
      <BarButton
        label="Move to the trash"
        word="Trash"
        icon={Trash2}
        onClick={withIds((ids) => void trashEntries(ids))}
      />
    </div>
  );
}

function BarButton({
  label,
  word = label,
  icon: Icon,
  onClick,
}: {
  readonly label: string;
  readonly word?: string;
  readonly icon: typeof Download;
  readonly onClick: () => void;
}): ReactNode {
  return (
    <button type="button" className={styles["action"]} aria-label={label} onClick={onClick}>
      <Icon size={18} strokeWidth={1.75} aria-hidden />
      <span>{word}</span>
    </button>
  );
}

function selectedBytes(selection: Selection, entries: ReadonlyMap<number, { readonly sizeBytes: number }>): number {
  if (selection.mode === "all") return 0;
  let sizeBytes = 0;
  for (const id of selection.ids) sizeBytes += entries.get(id)?.sizeBytes ?? 0;
  return sizeBytes;
}
