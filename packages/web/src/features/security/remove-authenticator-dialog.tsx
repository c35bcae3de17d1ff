import { useRef, type ReactNode } from "react";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { showToast } from "../../ui/toast-store.ts";
import styles from "./dialogs.module.css";
import { Field } from "./field.tsx";
import { reloadSecurity } from "./security-queries.ts";

/** Removes the authenticator app, after the user has entered one of its codes or a recovery code. */
export function RemoveAuthenticatorDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, error, isPending } = useMutation({
    mutationFn: (form: FormData) => security.removeAuthenticator({ code: formText(form, "code") }),
    onSuccess: () => {
      showToast(t("The authenticator app was removed"));
      reloadSecurity();
      onClose();
    },
    onError: () => input.current?.select(),
  });
  return (
    <Modal
      title={t("Remove the authenticator app")}
      onClose={onClose}
      initialFocus={input}
      footer={<FormButtons formId="remove-app" verb={t("Remove")} isDisabled={isPending} onCancel={onClose} />}
    >
      <form id="remove-app" className={styles.form} onSubmit={submitHandler(mutate)}>
        <Field
          label={t("Code from your authenticator app, or a recovery code")}
          problem={failureOf(error)?.title ?? ""}
        >
          <input ref={input} name="code" autoComplete="one-time-code" required />
        </Field>
      </form>
    </Modal>
  );
}
