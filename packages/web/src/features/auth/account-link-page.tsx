import { ignoreHoldfastError } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import type { OpenAccountLinkResponse } from "@holdfast/proto/drive/v1/drive";
import { basePath } from "../../lib/base-path.ts";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { useMutation, useQuery } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { AuthCard, AuthFailure } from "./auth-card.tsx";
import styles from "./auth.module.css";
import { NameField } from "./name-field.tsx";
import { NewPasswordField } from "./new-password-field.tsx";
import { CodeStep } from "./code-step.tsx";

/** `/invite#token` and `/reset#token`: somebody without a session chooses the password of their account. */
export function AccountLinkPage(): ReactNode {
  const [token] = useState(() => location.hash.slice(1));
  const { data: account, error } = useQuery({
    queryKey: ["accountLink", token],
    queryFn: () => sessions.openAccountLink({ token }),
  });
  if (error !== null) return <LinkFailure failure={explainFailure(error)} />;
  return account === undefined ? null : <PasswordForm token={token} account={account} />;
}

/** Loads the web app from scratch, which discards the state of whoever was signed in before. */
function enter(): void {
  location.replace(basePath);
}

interface PasswordFormProps {
  readonly token: string;
  readonly account: OpenAccountLinkResponse;
}

function PasswordForm({ token, account }: PasswordFormProps): ReactNode {
  const { email, name, isInvited } = account;
  const {
    mutate,
    data: challenge,
    error,
    isPending,
    isSuccess,
  } = useMutation({
    mutationFn: async (form: FormData) => {
      const password = formText(form, "password");
      await sessions.setPasswordByLink({ token, password, ...(isInvited ? { name: formText(form, "name") } : {}) });
      // The password is set and the link used up: if signing in fails now, the page that opens next asks for the password.
      const answer = await sessions.signIn({ email, password, channel: "browser" }).catch(ignoreHoldfastError);
      if (answer?.secondStep === undefined) enter();
      return answer?.secondStep;
    },
  });
  if (challenge !== undefined) return <CodeStep step={challenge} onSignedIn={async () => enter()} onLeave={enter} />;
  return (
    <AuthCard
      title={isInvited ? `Welcome${name === "" ? "" : `, ${name}`}` : "New password"}
      lead={
        isInvited
          ? "Choose a password, and your files have a place."
          : "Your files stay as they are. You are signed out everywhere else."
      }
    >
      <form className={styles["form"]} onSubmit={submitHandler(mutate)}>
        {isInvited && <NameField name={name} />}
        <div className={styles["field"]}>
          <label htmlFor="email">E-mail</label>
          <input id="email" name="email" type="email" autoComplete="username" value={email} readOnly />
        </div>
        <NewPasswordField label={isInvited ? "Password" : "New password"} hasFocus={!isInvited || name !== ""} />
        {error !== null && <AuthFailure failure={explainFailure(error)} />}
        <Button type="submit" look="primary" size="large" disabled={isPending || isSuccess}>
          {isPending || isSuccess ? "Saving…" : isInvited ? "Start" : "Save and sign in"}
        </Button>
      </form>
    </AuthCard>
  );
}

function LinkFailure({ failure }: { readonly failure: Failure }): ReactNode {
  if (failure.kind !== "denied")
    return (
      <AuthCard title="The link could not be checked" lead={`${failure.title}. Reload the page.`}>
        <p className={styles["lead"]} />
      </AuthCard>
    );
  return (
    <AuthCard
      title="This link does not work any more"
      lead="It was used already, has expired, or a newer one took its place."
    >
      <p className={styles["lead"]}>
        Nothing was changed. Ask whoever sent it for a new one, or <a href={`${basePath}signin`}>sign in</a>.
      </p>
    </AuthCard>
  );
}
