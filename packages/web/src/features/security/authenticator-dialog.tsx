import { useRef, type ReactNode } from "react";
import type { PrepareAuthenticatorResponse } from "@holdfast/proto/drive/v1/drive";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { failureOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import styles from "./dialogs.module.css";
import { Field } from "./field.tsx";
import { QrCode } from "./qr-code.tsx";
import { SecretDialog } from "./secret-dialog.tsx";
import { reloadSecurity } from "./security-queries.ts";

interface AuthenticatorDialogProps {
  readonly prepared: PrepareAuthenticatorResponse;
  readonly onClose: () => void;
}

/** Shows the secret as a QR code, asks for the app's first code, then shows the recovery codes, once. */
export function AuthenticatorDialog({ prepared, onClose }: AuthenticatorDialogProps): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: (code: string) => security.setAuthenticator({ secret: prepared.secret, code }),
    onSuccess: reloadSecurity,
    onError: () => input.current?.select(),
  });
  const submit = submitHandler((form) => mutate(formText(form, "code")));
  if (data !== undefined) {
    return (
      <SecretDialog
        title="Keep these recovery codes"
        text="Each opens your account once, after the password, when the phone is lost. They are shown only now: print them, or keep them where you keep passwords."
        lines={data.recoveryCodes}
        done="I have kept them"
        onClose={onClose}
      />
    );
  }
  return (
    <Modal
      title="Set up an authenticator app"
      text="Any app for one-time codes will do. Let it read this picture, or type the secret into it."
      onClose={onClose}
      initialFocus={input}
      footer={<FormButtons formId="authenticator" verb="Set up" isDisabled={isPending} onCancel={onClose} />}
    >
      <form id="authenticator" className={styles["form"]} onSubmit={submit}>
        <QrCode text={prepared.uri} label="QR code with the secret" />
        <a className={styles["onPhone"]} href={prepared.uri}>
          The app is on this phone: open it
        </a>
        <code className={styles["secret"]} data-testid="authenticator-secret" tabIndex={0}>
          {prepared.secret.match(/.{4}/g)?.join(" ")}
        </code>
        <Field label="The code that the app shows now" problem={failureOf(error)?.title ?? ""}>
          <input ref={input} name="code" inputMode="numeric" autoComplete="one-time-code" required />
        </Field>
      </form>
    </Modal>
  );
}
