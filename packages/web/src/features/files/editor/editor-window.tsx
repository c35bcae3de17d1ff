/** The parts that the text editor and the Word editor have in common. */
import { Dialog } from "@base-ui/react/dialog";
import { useRouter } from "@tanstack/react-router";
import { ArrowLeft, TriangleAlert } from "lucide-react";
import { useEffect, useEffectEvent, useRef, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { useCapturedKeys } from "../../../ui/hooks/use-window-event.ts";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { shortcutOf } from "../grid/use-grid-keyboard.ts";
import { focusTarget } from "../grid/use-list-focus.ts";
import frameStyles from "../preview/preview.module.css";
import { otherAuthorOf, type SaveProblem } from "./edited-file.ts";
import styles from "./editor.module.css";

interface EditorWindowProps {
  readonly name: string;
  /** Says whether the changes are saved. */
  readonly status: string;
  readonly detail?: string;
  readonly buttons?: ReactNode;
  /** Matches the element that gets the focus. */
  readonly fieldSelector: string;
  /** Called when the user presses Ctrl+S. */
  readonly onSave: () => void;
  /** Called when the user wants to close the editor, also with the browser's Back button. */
  readonly onLeave: () => void;
  /** A row for notes, followed by the content. */
  readonly children: ReactNode;
}

/** Fills the window with an editor and its header. */
export function EditorWindow(props: EditorWindowProps): ReactNode {
  const { name, status, detail, buttons, fieldSelector, onSave, onLeave, children } = props;
  const popup = useRef<HTMLDivElement>(null);
  const onBack = useEffectEvent(onLeave);
  const { history } = useRouter();
  useEffect(() => history.subscribe(({ action }) => action.type !== "REPLACE" && onBack()), [history]);
  useCapturedKeys((event) => {
    if (shortcutOf(event) !== "Ctrl+S") return;
    event.preventDefault();
    onSave();
  });
  return (
    <Dialog.Root open disablePointerDismissal onOpenChange={(_, { reason }) => reason === "escape-key" && onLeave()}>
      <Dialog.Portal>
        <Dialog.Popup
          ref={popup}
          className={`${frameStyles.preview} ${styles.editor}`}
          initialFocus={() => popup.current?.querySelector<HTMLElement>(fieldSelector) ?? true}
          finalFocus={() => focusTarget() ?? true}
        >
          <header className={`${frameStyles.head} ${styles.head}`}>
            <IconButton label={t("Close the editor")} shortcut="Esc" onClick={onLeave}>
              <ArrowLeft size={20} />
            </IconButton>
            <div className={frameStyles.words}>
              <Dialog.Title className={frameStyles.title ?? ""}>{name}</Dialog.Title>
              <p className={frameStyles.info}>
                <span role="status">{status}</span>
                {detail !== undefined && ` · ${detail}`}
              </p>
            </div>
            {buttons}
          </header>
          {children}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/** Covers the window while a file is being opened, or gives the reason why it cannot be opened. */
export function NotOpened({ reason }: { readonly reason: string | undefined }): ReactNode {
  if (reason === undefined)
    return (
      <div className={frameStyles.preview} aria-busy>
        <progress className={styles.loading} aria-label={t("Loading…")} />
      </div>
    );
  const footer = <Button onClick={closeDialog}>{t("Close")}</Button>;
  return <Modal title={t("This file can’t be edited here")} text={reason} onClose={closeDialog} footer={footer} />;
}

/** Shows a problem above the content. The children are the buttons that resolve it. */
export function ProblemBanner({ text, children }: { readonly text: string; readonly children: ReactNode }): ReactNode {
  return (
    <div className={styles.trouble}>
      <TriangleAlert size={20} aria-hidden />
      <p role="alert">{text}</p>
      <div>{children}</div>
    </div>
  );
}

/** Explains why the user's changes were not saved. */
export function explainSaveProblem(problem: SaveProblem): string {
  switch (problem.kind) {
    case "conflict": {
      const name = otherAuthorOf(problem.theirs);
      return name === undefined
        ? t(
            "Your changes were not saved, because this file was saved in another tab or app since you opened it. If you overwrite it, that version stays in the version history.",
          )
        : t(
            "Your changes were not saved, because {name} has saved this file since you opened it. If you overwrite it, their version stays in the version history.",
            { name },
          );
    }
    case "gone":
      return t(
        "Your changes were not saved, because the file was deleted or you no longer have access to it. You can save your text as a copy or download it.",
      );
    case "failure":
      return t("Your changes were not saved, but they are still in the editor. {reason}.", {
        reason: problem.failure.title.replace(/\.$/, ""),
      });
  }
}
