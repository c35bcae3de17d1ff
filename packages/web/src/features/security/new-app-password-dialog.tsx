import { dayMs } from "@holdfast/base";
import { useRef, useState, type ReactNode } from "react";
import { basePath } from "../../lib/base-path.ts";
import { submitHandler } from "../../lib/form-text.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { useSession } from "../auth/session.ts";
import { devices } from "../devices/device-client.ts";
import { s3OffWords, s3Variables } from "../devices/model/s3-snippets.ts";
import { folderName } from "../files/drag.ts";
import { FolderTree } from "../files/folder-tree.tsx";
import { Field } from "./field.tsx";
import styles from "./dialogs.module.css";
import { SecretDialog } from "./secret-dialog.tsx";
import { reloadSecurity } from "./security-queries.ts";

const lifetimes = [
  [0, "Until I end it"],
  [30 * dayMs, "30 days"],
  [90 * dayMs, "90 days"],
  [365 * dayMs, "1 year"],
] as const;

const words = {
  password: {
    title: "New app password",
    text: "For one program, such as a backup or a photo frame. It gives access to files only.",
    submit: "Make the password",
    mayDelete: "Can delete files and versions permanently",
  },
  s3Key: {
    title: "New S3 key",
    text: "For one program, such as restic. Its buckets are the folders that it reaches.",
    submit: "Make the key",
    mayDelete: "Can also delete permanently what didn’t come through S3",
  },
} as const;

export type AppPasswordKind = keyof typeof words;

interface NewAppPasswordDialogProps {
  readonly kind: AppPasswordKind;
  readonly onClose: () => void;
}

/** Asks what the program may do, then shows the password or the S3 key, once. */
export function NewAppPasswordDialog({ kind, onClose }: NewAppPasswordDialogProps): ReactNode {
  const rootId = useSession((state) => state.signedIn?.rootId ?? 0);
  const email = useSession((state) => state.signedIn?.email ?? "");
  const [name, setName] = useState("");
  const [folderId, setFolderId] = useState(rootId);
  const [isReadOnly, setReadOnly] = useState(false);
  const [isDeleteChosen, setDeleteChosen] = useState(false);
  const mayDeletePermanently = isDeleteChosen && !isReadOnly;
  const [isBypassChosen, setBypassChosen] = useState(false);
  const bypassesTrash = isBypassChosen && mayDeletePermanently;
  const [isLockChosen, setLockChosen] = useState(false);
  const mayLockObjects = isLockChosen && !isReadOnly;
  const [lifetimeMs, setLifetimeMs] = useState(0);
  const first = useRef<HTMLInputElement>(null);
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: async () => {
      const limits = { isReadOnly, mayDeletePermanently, folderId: BigInt(folderId), lifetimeMs: BigInt(lifetimeMs) };
      const request = { name: name.trim(), ...limits };
      return kind === "s3Key"
        ? devices.createS3Key({ ...request, mayLockObjects })
        : security.createAppPassword({ ...request, bypassesTrash });
    },
    onSuccess: reloadSecurity,
  });
  if (data !== undefined && "accessKeyId" in data) {
    const text = `The secret is shown only now. ${data.s3Endpoint === "" ? s3OffWords : "Most S3 programs read these variables."}`;
    return (
      <SecretDialog title={`The key for ${name}`} text={text} lines={s3Variables(data)} done="Done" onClose={onClose} />
    );
  }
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
      title={words[kind].title}
      text={words[kind].text}
      onClose={onClose}
      initialFocus={first}
      footer={
        <FormButtons formId="new-app-password" verb={words[kind].submit} isDisabled={isPending} onCancel={onClose} />
      }
    >
      <form id="new-app-password" className={styles["form"]} onSubmit={submitHandler(() => mutate())}>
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
            label={words[kind].mayDelete}
            isChecked={mayDeletePermanently}
            isDisabled={isReadOnly}
            onChange={setDeleteChosen}
          />
          {kind === "password" && (
            <Choice
              label="Bypass the trash, so that a backup app can free space. Deleted files can’t be restored"
              isChecked={bypassesTrash}
              isDisabled={!mayDeletePermanently}
              onChange={setBypassChosen}
            />
          )}
          {kind === "s3Key" && (
            <Choice
              label="Can turn on Object Lock and lock files, so that not even you can delete them"
              isChecked={mayLockObjects}
              isDisabled={isReadOnly}
              onChange={setLockChosen}
            />
          )}
        </fieldset>
        <Field label="Works for">
          <select value={lifetimeMs} onChange={(event) => setLifetimeMs(Number(event.target.value))}>
            {lifetimes.map(([durationMs, label]) => (
              <option key={durationMs} value={durationMs}>
                {label}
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
