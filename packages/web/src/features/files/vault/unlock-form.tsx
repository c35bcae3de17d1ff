import { VaultError, type VaultProblem } from "@holdfast/vault";
import { FolderLock } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formText, submitHandler } from "../../../lib/form-text.ts";
import { t } from "../../../lib/i18n.ts";
import { problemOf, useMutation, useQuery } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { PasswordInput } from "../../../ui/password-input.tsx";
import { Field } from "../../security/field.tsx";
import { gatewayStore } from "./gateway-store.ts";
import { addUnlocked, showStoredFiles } from "./locking.ts";
import { needsHttpsText } from "./vault-dialogs.tsx";
import { inspectVault, type LockedVault } from "./vault-keys.ts";
import styles from "./vault.module.css";

const problems: Readonly<Record<VaultProblem, string>> = {
  wrongPassword: t("The password is incorrect."),
  wrongSignature: t(
    "The signature of vault.cryptomator is wrong, so the folder was not unlocked. Restore an older version of that stored file.",
  ),
  unsupported: t("Only Cryptomator can open this folder, because it uses another format or other settings."),
  damaged: t("A key file or vault.cryptomator is missing or damaged. Restore it among the stored files."),
};

/** Asks for the password or the recovery code of a vault, or says why this page cannot open it. */
export function UnlockForm({ folderId }: { readonly folderId: number }): ReactNode {
  const [isRecovering, setRecovering] = useState(false);
  const inspection = useQuery({
    queryKey: ["vault", folderId],
    queryFn: () => inspectVault(gatewayStore(), BigInt(folderId)),
    enabled: isSecureContext,
  });
  const { mutate, reset, error, isPending } = useMutation({
    mutationFn: async ({ locked, secret }: { readonly locked: LockedVault; readonly secret: string }) =>
      addUnlocked(await locked.open(secret, isRecovering)),
  });
  const explain = (thrown: Error | null) => {
    if (!(thrown instanceof VaultError)) return problemOf(thrown);
    return isRecovering && thrown.problem === "wrongPassword"
      ? t("The recovery code is incorrect.")
      : problems[thrown.problem];
  };
  const locked = inspection.data;
  const toggle = () => {
    reset();
    setRecovering(!isRecovering);
  };
  return (
    <div className={styles.locked}>
      <FolderLock size={48} strokeWidth={1.25} aria-hidden />
      <h2>{t("This folder is encrypted")}</h2>
      <p role="status">{isSecureContext ? explain(inspection.error) : needsHttpsText}</p>
      {locked !== undefined && (
        <form
          key={String(isRecovering)}
          onSubmit={submitHandler((form) => isPending || mutate({ locked, secret: formText(form, "secret") }))}
        >
          <Field label={isRecovering ? t("Recovery code") : t("Folder password")} problem={explain(error)}>
            <PasswordInput name="secret" required autoFocus autoComplete="off" />
          </Field>
          <Button look="primary" size="large" type="submit" aria-busy={isPending}>
            {t("Unlock folder")}
          </Button>
        </form>
      )}
      <div className={styles.others}>
        {locked?.hasRecoveryCode === true && (
          <Button look="quiet" onClick={toggle}>
            {isRecovering ? t("Use the password") : t("Use the recovery code")}
          </Button>
        )}
        <Button look="quiet" onClick={() => showStoredFiles(folderId, true)}>
          {t("Show the stored files")}
        </Button>
      </div>
    </div>
  );
}
