import { useRef, useState, type ReactNode } from "react";
import { isLinkPage } from "../../../lib/base-path.ts";
import { explainFailure } from "../../../lib/failure.ts";
import { submitHandler } from "../../../lib/form-text.ts";
import { stemLength } from "../../../lib/format.ts";
import { useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useChrome } from "../../../ui/chrome-store.ts";
import { FormButtons, Modal } from "../../../ui/modal.tsx";
import { closeDialog, type OpenDialog } from "../../../ui/overlay-store.ts";
import styles from "./drive-overlays.module.css";
import { folderName } from "../drag.ts";
import { entriesOf } from "../drive-store.ts";
import { nameProblem } from "../model/entry-name.ts";
import type { DriveEntry } from "../model/entry.ts";
import { createFolder, renameEntry } from "../operations.ts";
import { revealEntry } from "../selection-store.ts";

/** Asks for a name, creates the folder and selects it. */
export function NewFolderDialog({ parentId }: { readonly parentId: number }): ReactNode {
  return (
    <NameDialog
      title="New folder"
      text={`In ${folderName(parentId)}`}
      verb="Create folder"
      entry={{ name: "Untitled folder", kind: "folder" }}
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
  return <NameDialog title="Rename" text={entry.name} verb="Rename" entry={entry} save={save} />;
}

interface NameDialogProps {
  readonly title: string;
  readonly text: string;
  readonly verb: string;
  /** Its name is offered, and selected up to the extension. */
  readonly entry: Pick<DriveEntry, "name" | "kind">;
  /** Saves the name. An error is shown below the field. */
  readonly save: (name: string) => Promise<void>;
}

/** Asks for the name of a file or folder. */
export function NameDialog({ title, text, verb, entry, save }: NameDialogProps): ReactNode {
  const [problem, setProblem] = useState("");
  const input = useRef<HTMLInputElement>(null);
  const { mutate, isPending } = useMutation({
    mutationFn: save,
    onError: (thrown) => {
      setProblem(explainFailure(thrown).title);
      input.current?.select();
    },
  });
  const submit = submitHandler(() => {
    const name = (input.current?.value ?? "").trim().normalize("NFC");
    setProblem(nameProblem(name));
    if (nameProblem(name) === "") mutate(name);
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
          aria-label={`Name of the ${entry.kind}`}
          aria-invalid={problem !== ""}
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

/** Confirmation of an action that cannot be undone. */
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
          <Button onClick={closeDialog}>Cancel</Button>
          <Button look={dialog.look ?? "danger"} onClick={confirm}>
            {dialog.verb}
          </Button>
        </>
      }
    />
  );
}

/** Lists the failed items of an action, with reasons. */
export function RefusalsDialog({ dialog }: { readonly dialog: Extract<OpenDialog, { kind: "refusals" }> }): ReactNode {
  return (
    <Modal
      isWide
      title={dialog.title}
      text="Everything else was done."
      onClose={closeDialog}
      footer={<Button onClick={closeDialog}>Close</Button>}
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
  ["↑ ↓ Home End PgUp PgDn", "Go through the list"],
  ["Any letter", "Jump to a name"],
  ["/", "Search your files", "account"],
  ["Enter", "Open"],
  ["Space", "Select or unselect"],
  ["Shift + arrows", "Select a range"],
  ["Ctrl + A", "Select everything"],
  ["Esc", "Clear the selection"],
  ["F2", "Rename", "account"],
  ["Ctrl + X, C, V", "Cut, copy, paste; also pictures and files", "account"],
  ["Ctrl + D", "Duplicate", "account"],
  ["Del", "Move to the trash; hide what is shared with you", "account"],
  ["Ctrl + Z", "Undo", "account"],
  ["Ctrl + S", "Share", "account"],
  ["Alt + ↑", "To the folder above"],
  ["Alt + Enter", "Details"],
  ["Shift + F10", "Menu of the selected items, or of the folder"],
  ["?", "This list of keys"],
  ["← →", "In the viewer: previous and next file"],
  ["E", "In the viewer: edit a text; Ctrl + S then saves it", "account"],
  ["Space, F", "In the viewer: play or pause, full screen"],
];

/** Lists the keyboard shortcuts. A link's public page omits those that need an account. */
export function ShortcutsDialog(): ReactNode {
  const version = useChrome((chrome) => chrome.version);
  const shown = shortcuts.filter(([, , needs]) => needs === undefined || !isLinkPage);
  return (
    <Modal
      title="Keyboard shortcuts"
      text={`They work in every list of files.${isLinkPage ? "" : ` This is Holdfast ${version}.`}`}
      onClose={closeDialog}
      footer={<Button onClick={closeDialog}>Close</Button>}
    >
      {/* With the focus in it, the arrow keys scroll it. */}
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
