import { useLocation } from "@tanstack/react-router";
import { useRef, type ReactNode } from "react";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { failureOf, useMutation, useQuery } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { security } from "../../lib/security-client.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { PasswordInput } from "../../ui/password-input.tsx";
import { usePasswordQuestion } from "../../ui/password-question.ts";
import { ProviderSignIn } from "../auth/provider-sign-in.tsx";
import { useSession } from "../auth/session.ts";
import { Field } from "./field.tsx";
import styles from "./dialogs.module.css";

/** Asks for the password again before a dangerous change. */
export function PasswordDialog(): ReactNode {
  const answer = usePasswordQuestion((state) => state.answer);
  const email = useSession((state) => state.signedIn?.email ?? "");
  // Users of the identity provider may have no password. Signing in there again also confirms who they are.
  const { data: options } = useQuery({ queryKey: ["signInOptions"], queryFn: () => sessions.getSignInOptions({}) });
  const { href } = useLocation();
  const input = useRef<HTMLInputElement>(null);
  const { mutate, error, isPending } = useMutation({
    mutationFn: (password: string) => security.confirmPassword({ password }),
    onSuccess: () => answer?.(true),
    onError: () => input.current?.select(),
  });
  const submit = submitHandler((form) => mutate(formText(form, "password")));
  const cancel = () => answer?.(false);
  return (
    <Modal
      isPasswordQuestion
      title="Is it you?"
      text="This could give others access to your files, so it needs your password again."
      onClose={cancel}
      initialFocus={input}
      footer={<FormButtons formId="password-again" verb="Go on" isDisabled={isPending} onCancel={cancel} />}
    >
      <form id="password-again" className={styles["form"]} onSubmit={submit}>
        <input className="visually-hidden" name="email" autoComplete="username" value={email} readOnly tabIndex={-1} />
        <Field label="Password" problem={failureOf(error)?.title ?? ""}>
          <PasswordInput ref={input} name="password" autoComplete="current-password" required />
        </Field>
      </form>
      <ProviderSignIn name={options?.providerName ?? ""} next={href} />
    </Modal>
  );
}
