import { useRef, useState, type FormEvent, type ReactNode } from "react";
import { basePath } from "../../lib/base-path.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { Modal } from "../../ui/modal.tsx";
import { useSession } from "../auth/session.ts";
import { folderName } from "../files/drag.ts";
import { FolderTree } from "../files/folder-tree.tsx";
import { Field } from "./field.tsx";
import styles from "./dialogs.module.css";
import { SecretDialog } from "./secret-dialog.tsx";
import { reloadSecurity } from "./security-queries.ts";

const dayMs = 86_400_000;
const lifetimes = [
  [0, "Until I end it"],
  [30 * dayMs, "30 days"],
  [90 * dayMs, "90 days"],
  [365 * dayMs, "1 year"],
] as const;

interface NewAppPasswordDialogProps {
  readonly onClose: () => void;
}

/** Asks what the program may do, then shows the password, once. */
export function NewAppPasswordDialog({ onClose }: NewAppPasswordDialogProps): ReactNode {
  const rootId = useSession((state) => state.signedIn?.rootId ?? 0);
  const email = useSession((state) => state.signedIn?.email ?? "");
  const [name, setName] = useState("");
  const [folderId, setFolderId] = useState(rootId);
  const [isReadOnly, setReadOnly] = useState(false);
  const [isDeleteChosen, setDeleteChosen] = useState(false);
  const mayDeletePermanently = isDeleteChosen && !isReadOnly;
  const [lifetimeMs, setLifetimeMs] = useState(0);
  const first = useRef<HTMLInputElement>(null);
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: () =>
      security.createAppPassword({
        name: name.trim(),
        isReadOnly,
        mayDeletePermanently,
        folderId: BigInt(folderId),
        lifetimeMs: BigInt(lifetimeMs),
      }),
    onSuccess: reloadSecurity,
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    mutate();
  };
  if (data !== undefined) {
    return (
      <SecretDialog
        title={`The password for ${name}`}
        text="It is shown only now. Give it to the program as its password, with the address below."
        lines={[data.password]}
        done="Done"
        onClose={onClose}
      >
        <dl className={styles["facts"]}>
          <dt>Address</dt>
          <dd>{location.origin + basePath.slice(0, -1)}</dd>
          <dt>User name</dt>
          <dd>{email}</dd>
        </dl>
      </SecretDialog>
    );
  }
  return (
    <Modal
      title="New app password"
      text="For one program, such as a backup or a photo frame. It gives access to files only."
      onClose={onClose}
      initialFocus={first}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button look="primary" type="submit" form="new-app-password" disabled={isPending}>
            Make the password
          </Button>
        </>
      }
    >
      <form id="new-app-password" className={styles["form"]} onSubmit={submit}>
        <Field label="Name" hint="So that you know it again" problem={failureOf(error)?.title ?? ""}>
          <input
            ref={first}
            value={name}
            required
            maxLength={80}
            autoComplete="off"
            onChange={(event) => setName(event.target.value)}
          />
        </Field>
        <fieldset className={styles["group"]}>
          <legend>{folderId === rootId ? "Reaches all files" : `Reaches only ${folderName(folderId)}`}</legend>
          <div className={styles["tree"]}>
            <FolderTree rootId={rootId} currentId={folderId} onChoose={setFolderId} />
          </div>
          <Choice label="Can only read" isChecked={isReadOnly} onChange={setReadOnly} />
          <Choice
            label="Can delete files and versions permanently"
            isChecked={mayDeletePermanently}
            isDisabled={isReadOnly}
            onChange={setDeleteChosen}
          />
        </fieldset>
        <Field label="Works for">
          <select value={lifetimeMs} onChange={(event) => setLifetimeMs(Number(event.target.value))}>
            {lifetimes.map(([durationMs, words]) => (
              <option key={durationMs} value={durationMs}>
                {words}
              </option>
            ))}
          </select>
        </Field>
      </form>
    </Modal>
  );
}

interface ChoiceProps {
  readonly label: string;
  readonly isChecked: boolean;
  readonly isDisabled?: boolean;
  readonly onChange: (isChecked: boolean) => void;
}

function Choice({ label, isChecked, isDisabled = false, onChange }: ChoiceProps): ReactNode {
  return (
    <label className={styles["choice"]}>
      <input
        type="checkbox"
        checked={isChecked}
        disabled={isDisabled}
        onChange={(event) => onChange(event.target.checked)}
      />
      {label}
    </label>
  );
}
