import { useRef, useState, type ReactNode } from "react";
import { isLinkPage } from "../../../lib/base-path.ts";
import { explainFailure } from "../../../lib/failure.ts";
import { submitHandler } from "../../../lib/form-text.ts";
import { stemLength } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useChrome } from "../../../ui/chrome-store.ts";
import { FormButtons, Modal } from "../../../ui/modal.tsx";
import { closeDialog, type OpenDialog } from "../../../ui/overlay-store.ts";
import styles from "./drive-overlays.module.css";
import { folderName } from "../drag.ts";
import { entriesOf } from "../drive-store.ts";
import { nameProblem, normalizeName } from "../model/entry-name.ts";
import type { DriveEntry } from "../model/entry.ts";
import { createFolder, renameEntry } from "../operations.ts";
import { revealEntry } from "../selection-store.ts";

/** Asks for a name, creates the folder and selects it. */
export function NewFolderDialog({ parentId }: { readonly parentId: number }): ReactNode {
  return (
    <NameDialog
      title={t("New folder")}
      text={t("In {folder}", { folder: folderName(parentId) })}
      verb={t("Create folder")}
      entry={{ name: t("Untitled folder"), kind: "folder" }}
      save={async (name) => {
        const id = await createFolder(parentId, name);
        closeDialog();
        revealEntry(id, true);
      }}
    />
  );
}

/** Renames an entry that has no row on screen: the open folder, or the file in the viewer. */
export function RenameDialog({ entryId }: { readonly entryId: number }): ReactNode {
  const [entry] = useState(() => entriesOf([entryId])[0]);
  if (entry === undefined) return null;
  const save = (name: string) => {
    closeDialog();
    return renameEntry(entry, name);
  };
  return <NameDialog title={t("Rename")} text={entry.name} verb={t("Rename")} entry={entry} save={save} />;
}

interface NameDialogProps {
  readonly title: string;
  readonly text: string;
  readonly verb: string;
  /** The entry's name is the initial value of the field, and is selected without its extension. */
  readonly entry: Pick<DriveEntry, "name" | "kind">;
  /** Saves the name. If this rejects, the error is shown below the field. */
  readonly save: (name: string) => Promise<void>;
}

/** Asks for the name of a file or folder. */
export function NameDialog({ title, text, verb, entry, save }: NameDialogProps): ReactNode {
  const [problem, setProblem] = useState<string>();
  const input = useRef<HTMLInputElement>(null);
  const { mutate, isPending } = useMutation({
    mutationFn: save,
    onError: (thrown) => {
      setProblem(explainFailure(thrown).title);
      input.current?.select();
    },
  });
  const submit = submitHandler(() => {
    const name = normalizeName(input.current?.value ?? "");
    const found = nameProblem(name);
    setProblem(found);
    if (found === undefined) mutate(name);
  });
  return (
    <Modal
      title={title}
      text={text}
      onClose={closeDialog}
      initialFocus={input}
      footer={<FormButtons formId="name-form" verb={verb} isDisabled={isPending} onCancel={closeDialog} />}
    >
      <form id="name-form" onSubmit={submit}>
        <input
          ref={input}
          className={styles["input"]}
          defaultValue={entry.name}
          aria-label={entry.kind === "folder" ? t("Folder name") : t("File name")}
          aria-invalid={problem !== undefined}
          aria-describedby="name-problem"
          spellCheck={false}
          onFocus={({ target }) =>
            target.setSelectionRange(0, entry.kind === "file" ? stemLength(target.value) : target.value.length)
          }
        />
        <p id="name-problem" role="alert" className={styles["problem"]}>
          {problem}
        </p>
      </form>
    </Modal>
  );
}

/** Asks the user to confirm an action that cannot be undone. */
export function ConfirmDialog({ dialog }: { readonly dialog: Extract<OpenDialog, { kind: "confirm" }> }): ReactNode {
  const confirm = () => {
    closeDialog();
    dialog.onConfirm();
  };
  return (
    <Modal
      title={dialog.title}
      text={dialog.text}
      onClose={closeDialog}
      footer={
        <>
          <Button onClick={closeDialog}>{t("Cancel")}</Button>
          <Button look={dialog.look ?? "danger"} onClick={confirm}>
            {dialog.verb}
          </Button>
        </>
      }
    />
  );
}

/** Lists the items for which an action failed, with the reason for each. */
export function RefusalsDialog({ dialog }: { readonly dialog: Extract<OpenDialog, { kind: "refusals" }> }): ReactNode {
  return (
    <Modal
      isWide
      title={dialog.title}
      text={t("The action succeeded for any items that are not listed here.")}
      onClose={closeDialog}
      footer={<Button onClick={closeDialog}>{t("Close")}</Button>}
    >
      <ul className={styles["refusals"]} tabIndex={0} aria-label={dialog.title}>
        {dialog.refusals.map((refusal, position) => (
          <li key={position}>
            <b>{refusal.name}</b>
            {refusal.reason}
          </li>
        ))}
      </ul>
    </Modal>
  );
}

const shortcuts: readonly (readonly [keys: string, meaning: string, needs?: "account"])[] = [
  [t("↑ ↓ Home End PgUp PgDn"), t("Move through the list")],
  [t("Any letter"), t("Jump to a name")],
  ["/", t("Search your files"), "account"],
  [t("Enter"), t("Open")],
  [t("Space bar"), t("Select or deselect")],
  [t("Shift + arrow keys"), t("Select a range")],
  [t("Ctrl + A"), t("Select all")],
  ["Esc", t("Clear the selection")],
  ["F2", t("Rename"), "account"],
  [t("Ctrl + X, C, V"), t("Cut, copy and paste items, or paste images and files from other apps"), "account"],
  [t("Ctrl + D"), t("Duplicate"), "account"],
  [t("Del"), t("Move to trash, or hide an item that was shared with you"), "account"],
  [t("Ctrl + Z"), t("Undo"), "account"],
  [t("Ctrl + S"), t("Share"), "account"],
  ["Alt + ↑", t("Go to the parent folder")],
  [t("Alt + Enter"), t("Show or hide details")],
  [t("Shift + F10"), t("Open the menu for the selected items or the folder")],
  ["?", t("Show keyboard shortcuts")],
  ["← →", t("In the viewer: go to the previous or next file")],
  ["E", t("In the viewer: edit a text file (Ctrl + S saves it)"), "account"],
  [t("Space bar"), t("In the viewer: play or pause")],
  ["F", t("In the viewer: show an image in full screen")],
];

/** Lists the keyboard shortcuts. Visitors of a public link do not see the shortcuts that require an account. */
export function ShortcutsDialog(): ReactNode {
  const version = useChrome((chrome) => chrome.version);
  const shown = shortcuts.filter(([, , needs]) => needs === undefined || !isLinkPage);
  return (
    <Modal
      title={t("Keyboard shortcuts")}
      text={
        isLinkPage
          ? t("These shortcuts work in every file list.")
          : t("These shortcuts work in every file list. You are using Holdfast {version}.", { version })
      }
      onClose={closeDialog}
      footer={<Button onClick={closeDialog}>{t("Close")}</Button>}
    >
      {/* The list is focusable, so that the arrow keys can scroll it. */}
      <dl className={styles["keys"]} tabIndex={0}>
        {shown.map(([keys, meaning]) => (
          <div key={keys}>
            <dt>{meaning}</dt>
            <dd>
              <kbd>{keys}</kbd>
            </dd>
          </div>
        ))}
      </dl>
    </Modal>
  );
}
