import { useRef, type ReactNode } from "react";
import { submitHandler } from "../../../lib/form-text.ts";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { FormButtons, Modal } from "../../../ui/modal.tsx";
import { closeDialog, type OpenDialog } from "../../../ui/overlay-store.ts";
import styles from "../dialogs/drive-overlays.module.css";
import { versionRequest } from "./file-versions.ts";

interface VersionNameDialogProps {
  readonly dialog: Extract<OpenDialog, { kind: "versionName" }>;
}

/** Pins a version under a name. */
export function VersionNameDialog({ dialog }: VersionNameDialogProps): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, isPending, error } = useMutation({
    mutationFn: (name: string) => drive.keepVersion({ ...versionRequest(dialog.entryId, dialog), isKept: true, name }),
    onSuccess: closeDialog,
  });
  const submit = submitHandler(() => mutate((input.current?.value ?? "").trim()));
  return (
    <Modal
      title="Name this version"
      text="A named version is pinned: it is never deleted automatically."
      onClose={closeDialog}
      initialFocus={input}
      footer={<FormButtons formId="version-name" verb="Pin" isDisabled={isPending} onCancel={closeDialog} />}
    >
      <form id="version-name" onSubmit={submit}>
        <input
          ref={input}
          className={styles["input"]}
          defaultValue={dialog.name}
          aria-label="Name of the version"
          maxLength={100}
          onFocus={(event) => event.target.select()}
        />
        <p role="alert" className={styles["problem"]}>
          {problemOf(error)}
        </p>
      </form>
    </Modal>
  );
}
