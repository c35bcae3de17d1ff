import { useRef, type ReactNode } from "react";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { PasswordInput } from "../../ui/password-input.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { Field } from "./field.tsx";
import styles from "./dialogs.module.css";
import { reloadSecurity } from "./security-queries.ts";

/** Changes the account's password, which signs out all other devices. */
export function ChangePasswordDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  const email = useChrome((chrome) => chrome.email);
  const first = useRef<HTMLInputElement>(null);
  const { mutate, error, isPending } = useMutation({
    mutationFn: (form: FormData) =>
      sessions.changePassword({ oldPassword: formText(form, "old"), newPassword: formText(form, "next") }),
    onSuccess: () => {
      showToast("The password is changed", { detail: "All other devices were signed out. App passwords go on." });
      reloadSecurity();
      onClose();
    },
  });
  const { kind, title = "" } = failureOf(error) ?? {};
  const problem = kind === "invalidArgument" ? { old: "", next: title } : { old: title, next: "" };
  return (
    <Modal
      title="Change the password"
      onClose={onClose}
      initialFocus={first}
      footer={
        <FormButtons formId="change-password" verb="Change the password" isDisabled={isPending} onCancel={onClose} />
      }
    >
      <form id="change-password" className={styles["form"]} onSubmit={submitHandler(mutate)}>
        <input className="visually-hidden" name="email" autoComplete="username" value={email} readOnly tabIndex={-1} />
        <Field label="Current password" problem={problem.old}>
          <PasswordInput ref={first} name="old" autoComplete="current-password" required />
        </Field>
        <Field
          label="New password"
          hint="At least 8 characters; a few words are easy to remember."
          problem={problem.next}
        >
          <PasswordInput name="next" autoComplete="new-password" required />
        </Field>
      </form>
    </Modal>
  );
}
