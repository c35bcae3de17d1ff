import { ignoreHoldfastError } from "@holdfast/base";
import type { OpenAccountLinkResponse } from "@holdfast/proto/drive/v1/drive";
import { useState, type ReactNode } from "react";
import { basePath } from "../../lib/base-path.ts";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { emailInput, formText, submitHandler } from "../../lib/form-text.ts";
import { t, tRich } from "../../lib/i18n.ts";
import { useMutation, useQuery } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { AuthCard, AuthFailure } from "./auth-card.tsx";
import styles from "./auth.module.css";
import { CodeStep } from "./code-step.tsx";
import { NameField } from "./name-field.tsx";
import { NewPasswordField } from "./new-password-field.tsx";

/** The pages `/invite#token` and `/reset#token`, where a user who is not signed in chooses their password. */
export function AccountLinkPage(): ReactNode {
  const [token] = useState(() => location.hash.slice(1));
  const { data: account, error } = useQuery({
    queryKey: ["accountLink", token],
    queryFn: () => sessions.openAccountLink({ token }),
  });
  if (error !== null) return <LinkFailure failure={explainFailure(error)} />;
  return account === undefined ? null : <PasswordForm token={token} account={account} />;
}

/** Loads the web app from scratch, which discards the state of any user who was signed in before. */
function enter(): void {
  location.replace(basePath);
}

/** Like `enter`, but opens the Security page if the reset has suspended app passwords or S3 keys. */
async function enterAfterReset(): Promise<void> {
  const { security } = await import("../../lib/security-client.ts");
  const suspended = await security.listSuspended({}).catch(ignoreHoldfastError);
  location.replace(suspended?.credentials.length ? `${basePath}security` : basePath);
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
      const typedName = isInvited ? formText(form, "name") : name;
      await sessions.setPasswordByLink({ token, password, ...(typedName !== name && { name: typedName }) });
      // The link cannot be used again, so a failed sign-in is not shown here. The user is sent to the sign-in page
      // instead.
      const answer = await sessions.signIn({ email, password, channel: "browser" }).catch(ignoreHoldfastError);
      if (answer === undefined) enter();
      else if (answer.secondStep === undefined) await enterAfterReset();
      return answer?.secondStep;
    },
  });
  if (challenge !== undefined) return <CodeStep step={challenge} onSignedIn={enterAfterReset} onLeave={enter} />;
  const isSaving = isPending || isSuccess;
  const welcome = name === "" ? t("Welcome") : t("Welcome, {name}", { name });
  const submitLabel = isInvited ? t("Get started") : t("Save and sign in");
  return (
    <AuthCard
      title={isInvited ? welcome : t("Choose a new password")}
      lead={
        isInvited
          ? t("Choose a password to finish setting up your account.")
          : t(
              "Your files are not affected. You will be signed out on all other devices, your passkeys will be removed, and your apps will be suspended until you confirm them.",
            )
      }
    >
      <form className={styles.form} onSubmit={submitHandler(mutate)}>
        {isInvited && <NameField name={name} />}
        <div className={styles.field}>
          <label htmlFor="email">{t("E-mail")}</label>
          <input id="email" name="email" {...emailInput} autoComplete="username" value={email} readOnly />
        </div>
        <NewPasswordField label={isInvited ? t("Password") : t("New password")} hasFocus={!isInvited || name !== ""} />
        {error !== null && <AuthFailure failure={explainFailure(error)} />}
        <Button type="submit" look="primary" size="large" disabled={isSaving}>
          {isSaving ? t("Saving…") : submitLabel}
        </Button>
      </form>
    </AuthCard>
  );
}

function LinkFailure({ failure }: { readonly failure: Failure }): ReactNode {
  if (failure.kind !== "denied")
    return (
      <AuthCard title={t("The link could not be checked")} lead={failure.title}>
        <p className={styles.lead}>{t("Reload the page to try again.")}</p>
      </AuthCard>
    );
  return (
    <AuthCard
      title={t("This link no longer works")}
      lead={t("The link has already been used, has expired, or was replaced by a newer link.")}
    >
      <p className={styles.lead}>
        {tRich("Ask the sender for a new link, or <link>sign in</link> if you already have a password.", {
          link: (text) => <a href={`${basePath}signin`}>{text}</a>,
        })}
      </p>
    </AuthCard>
  );
}
