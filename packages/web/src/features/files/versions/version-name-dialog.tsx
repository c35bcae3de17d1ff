import { versionNameLengthMax } from "@holdfast/base";
import { useRef, type ReactNode } from "react";
import { submitHandler } from "../../../lib/form-text.ts";
import { t } from "../../../lib/i18n.ts";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { FormButtons, Modal } from "../../../ui/modal.tsx";
import { closeDialog, type OpenDialog } from "../../../ui/overlay-store.ts";
import styles from "../dialogs/drive-overlays.module.css";
import { versionRequest } from "./file-versions.ts";

interface VersionNameDialogProps {
  readonly dialog: Extract<OpenDialog, { kind: "versionName" }>;
}

/** Asks for a name for a version, and pins the version. */
export function VersionNameDialog({ dialog }: VersionNameDialogProps): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, isPending, error } = useMutation({
    mutationFn: (name: string) => drive.keepVersion({ ...versionRequest(dialog.entryId, dialog), isKept: true, name }),
    onSuccess: closeDialog,
  });
  const submit = submitHandler(() => mutate((input.current?.value ?? "").trim()));
  return (
    <Modal
      title={t("Name this version")}
      text={t("Naming a version also pins it, so it is never deleted automatically.")}
      onClose={closeDialog}
      initialFocus={input}
      footer={<FormButtons formId="version-name" verb={t("Pin")} isDisabled={isPending} onCancel={closeDialog} />}
    >
      <form id="version-name" onSubmit={submit}>
        <input
          ref={input}
          className={styles.input}
          defaultValue={dialog.name}
          aria-label={t("Version name")}
          maxLength={versionNameLengthMax}
          onFocus={(event) => event.target.select()}
        />
        <p role="alert" className={styles.problem}>
          {problemOf(error)}
        </p>
      </form>
    </Modal>
  );
}
