import type { PrepareAuthenticatorResponse } from "@holdfast/proto/drive/v1/drive";
import { useRef, type ReactNode } from "react";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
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
  /** Whether the app replaces another one, so that the server asks for a code from that app. */
  readonly needsFormerCode?: boolean;
  readonly onClose: () => void;
}

/** Shows the secret as a QR code, asks for the first code from the app, and then shows the recovery codes. */
export function AuthenticatorDialog({
  prepared,
  needsFormerCode = false,
  onClose,
}: AuthenticatorDialogProps): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const formerInput = useRef<HTMLInputElement>(null);
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: (form: FormData) =>
      security.setAuthenticator({
        secret: prepared.secret,
        code: formText(form, "code"),
        formerCode: formText(form, "former"),
      }),
    onSuccess: reloadSecurity,
    onError: (thrown) => (failureOf(thrown)?.kind === "denied" ? formerInput : input).current?.select(),
  });
  const submit = submitHandler(mutate);
  const { kind, title = "" } = failureOf(error) ?? {};
  const isAboutFormer = needsFormerCode && kind === "denied";
  if (data !== undefined) {
    return (
      <SecretDialog
        title={t("Save your recovery codes")}
        text={t(
          "If you lose your phone, you can sign in with your password and one of these codes. Each code works only once. The codes will not be shown again, so print them or store them in your password manager.",
        )}
        lines={data.recoveryCodes}
        done={t("I have saved them")}
        mustBeSaved
        onClose={onClose}
      />
    );
  }
  return (
    <Modal
      title={t("Set up an authenticator app")}
      text={t("Scan this QR code with any authenticator app, or enter the secret key manually.")}
      onClose={onClose}
      initialFocus={input}
      footer={<FormButtons formId="authenticator" verb={t("Set up")} isDisabled={isPending} onCancel={onClose} />}
    >
      <form id="authenticator" className={styles.form} onSubmit={submit}>
        <QrCode text={prepared.uri} label={t("QR code with the secret key")} />
        <a className={styles.onPhone} href={prepared.uri}>
          {t("Open the authenticator app on this phone")}
        </a>
        <code className={styles.secret} data-testid="authenticator-secret" tabIndex={0}>
          {prepared.secret.match(/.{4}/g)?.join(" ")}
        </code>
        <Field label={t("Code from your authenticator app")} problem={isAboutFormer ? "" : title}>
          <input ref={input} name="code" inputMode="numeric" autoComplete="one-time-code" required />
        </Field>
        {needsFormerCode && (
          <Field label={t("Code from your previous app, or a recovery code")} problem={isAboutFormer ? title : ""}>
            <input ref={formerInput} name="former" autoComplete="off" required />
          </Field>
        )}
      </form>
    </Modal>
  );
}
