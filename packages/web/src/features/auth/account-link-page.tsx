import { ignoreHoldfastError } from "@holdfast/base";
import { useState, type FormEvent, type ReactNode } from "react";
import type { OpenAccountLinkResponse } from "@holdfast/proto/drive/v1/drive";
import { basePath } from "../../lib/base-path.ts";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { formText } from "../../lib/form-text.ts";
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

/** Loads the page anew, which forgets whoever was signed in here before. */
function enter(): void {
  location.replace(basePath);
}

function PasswordForm({
  token,
  account,
}: {
  readonly token: string;
  readonly account: OpenAccountLinkResponse;
}): ReactNode {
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
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    mutate(new FormData(event.currentTarget));
  };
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
      <form className={styles["form"]} onSubmit={submit}>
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
  const isOver = failure.kind === "denied";
  return (
    <AuthCard
      title={isOver ? "This link does not work any more" : "The link could not be checked"}
      lead={
        isOver
          ? "It was used already, has expired, or a newer one took its place."
          : `${failure.title}. Reload the page.`
      }
    >
      <p className={styles["lead"]}>
        {isOver && "Nothing was changed. Ask whoever sent it for a new one, or "}
        {isOver && <a href={`${basePath}signin`}>sign in</a>}
        {isOver && "."}
      </p>
    </AuthCard>
  );
}
