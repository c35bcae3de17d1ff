import { ignoringInstancesOf } from "@holdfast/base";
import { Download, Ellipsis, Info, Maximize } from "lucide-react";
import { useEffect, useSyncExternalStore, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { openDialog, openMenu, useOverlays } from "../../../ui/overlay-store.ts";
import { undo } from "../../../ui/toast-store.ts";
import { useIsNarrow } from "../../../ui/use-media.ts";
import { fields, isWithin, useCapturedKeys } from "../../../ui/use-window-event.ts";
import { downloadEntries } from "../download.ts";
import { useDrive } from "../drive-store.ts";
import type { EntryAction, List } from "../row-source.ts";
import { actionsFor } from "../selected-entries.ts";
import { toggleDetails, useSelection } from "../selection-store.ts";
import { shortcutOf } from "../grid/use-grid-keyboard.ts";
import type { Neighbours } from "./neighbours.ts";
import styles from "./preview.module.css";

/** The file in the viewer. */
export interface OpenFile {
  readonly list: List;
  readonly id: number;
  readonly isPicture: boolean;
}

/** Returns the list's actions that apply to the open file, except Download, which has its own button. */
function actionsOf({ list, id }: OpenFile): readonly (EntryAction & { readonly onSelect: () => void })[] {
  const rename = (entryId: number) => openDialog({ kind: "rename", entryId });
  return actionsFor(list.source, [id])
    .filter(({ isListOnly, run }) => isListOnly !== true && run !== downloadEntries)
    .map((action) => ({ ...action, onSelect: () => void action.run([id], { ...list, rename }, "pointer") }));
}

/** The buttons in the viewer's header. Actions that do not fit are in a menu. */
export function PreviewActions({ file }: { readonly file: OpenFile }): ReactNode {
  const isNarrow = useIsNarrow();
  const isDetailsOpen = useSelection((state) => state.isDetailsOpen);
  // Subscribes to the starred entries, because they determine whether Star or Remove star is offered.
  useDrive((state) => state.starredIds);
  const actions = actionsOf(file);
  const buttons = actions.filter(({ barWord, shortcut }) => (isNarrow ? shortcut === "Del" : barWord !== undefined));
  const details = { label: isDetailsOpen ? t("Hide details") : t("Show details"), icon: Info, onSelect: toggleDetails };
  const fullScreen = { label: t("Full screen"), icon: Maximize, onSelect: toggleFullScreen };
  const canUseFullScreen = file.isPicture && document.fullscreenEnabled;
  const views = canUseFullScreen ? [fullScreen, details] : [details];
  const items = [...actions.filter((action) => !buttons.includes(action)), ...(isNarrow ? views : [])];
  return (
    <>
      {buttons.map(({ label, toggle, shortcut, icon: Icon, onSelect }) => (
        <IconButton
          key={toggle ?? label}
          label={label}
          {...(shortcut === undefined ? {} : { shortcut })}
          onClick={onSelect}
        >
          <Icon size={18} />
        </IconButton>
      ))}
      {canUseFullScreen && !isNarrow && (
        <IconButton label={fullScreen.label} shortcut="F" onClick={toggleFullScreen}>
          <Maximize size={18} />
        </IconButton>
      )}
      {!isNarrow && (
        <IconButton label={details.label} shortcut="Alt+Enter" aria-pressed={isDetailsOpen} onClick={toggleDetails}>
          <Info size={18} />
        </IconButton>
      )}
      {items.length > 0 && (
        <IconButton
          label={t("More actions")}
          aria-haspopup="menu"
          onClick={({ currentTarget }) => openMenu({ label: t("Actions"), anchor: currentTarget, align: "end", items })}
        >
          <Ellipsis size={18} />
        </IconButton>
      )}
      <Button look="primary" aria-label={t("Download")} onClick={() => void downloadEntries([file.id])}>
        <Download size={18} strokeWidth={1.75} />
        <span className={styles["wide"]}>{t("Download")}</span>
      </Button>
    </>
  );
}

/** Toggles full screen for the whole document rather than only the image, so that toasts and dialogs remain visible. */
function toggleFullScreen(): void {
  const change =
    document.fullscreenElement === null ? document.documentElement.requestFullscreen() : document.exitFullscreen();
  // Browsers refuse fullscreen mode with a `TypeError`. The viewer then stays as it is.
  change.catch(ignoringInstancesOf(TypeError));
}

/** Returns whether the web app is in full screen mode, and leaves that mode when the viewer closes. */
export function useFullScreen(): boolean {
  useEffect(() => () => void (isFullScreen() && toggleFullScreen()), []);
  return useSyncExternalStore(onFullScreenChange, isFullScreen);
}

function isFullScreen(): boolean {
  return document.fullscreenElement === document.documentElement;
}

function onFullScreenChange(listener: () => void): () => void {
  document.addEventListener("fullscreenchange", listener);
  return () => document.removeEventListener("fullscreenchange", listener);
}

interface Steps extends Neighbours {
  readonly onOpen: (id: number) => void;
  readonly onClose: () => void;
}

/** Handles the viewer's keyboard shortcuts, except while a menu or a dialog is open. */
export function usePreviewKeys(file: OpenFile, { previousId, nextId, onOpen, onClose }: Steps): void {
  const commandOf = (event: KeyboardEvent): (() => unknown) | undefined => {
    const pressed = shortcutOf(event);
    const player = document.querySelector<HTMLMediaElement>("[role=dialog] :is(video, audio)");
    if (pressed === "Escape") return document.fullscreenElement === null ? onClose : toggleFullScreen;
    if (isWithin(event, fields)) return undefined;
    if (pressed === "ArrowLeft" || pressed === "ArrowRight") {
      const id = pressed === "ArrowLeft" ? previousId : nextId;
      return id === undefined || isWithin(event, "video, audio, [role=table]") ? undefined : () => onOpen(id);
    }
    if (pressed === " " && player !== null && !isWithin(event, "video, audio, button, summary"))
      return () => (player.paused ? player.play().catch(ignoringInstancesOf(DOMException)) : player.pause());
    if (pressed.toLowerCase() === "f" && (file.isPicture || isFullScreen())) return toggleFullScreen;
    if (pressed === "Ctrl+Z") return undo;
    if (event.key === "Enter" && event.altKey) return toggleDetails;
    return isWithin(event, "aside")
      ? undefined
      : actionsOf(file).find(({ shortcut }) => shortcut === pressed)?.onSelect;
  };
  useCapturedKeys((event) => {
    const { menu, dialog } = useOverlays.getState();
    const command = menu === undefined && dialog === undefined ? commandOf(event) : undefined;
    if (command === undefined) return;
    event.preventDefault();
    if (!event.repeat || event.key.startsWith("Arrow")) command();
  });
}
