import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { useMutation } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { AuthCard, AuthFailure } from "./auth-card.tsx";
import styles from "./auth.module.css";

/** `/forgotten`: requests a password reset link. The page never reveals whether the account exists. */
export function ForgottenPage(): ReactNode {
  const {
    mutate,
    variables: askedFor,
    error,
    isPending,
    isSuccess,
  } = useMutation({
    mutationFn: (email: string) => sessions.requestPasswordLink({ email }),
  });
  const submit = submitHandler((form) => mutate(formText(form, "email").trim()));
  if (isSuccess)
    return (
      <AuthCard
        title="Look into your mail"
        lead={`If ${askedFor} has an account here, a link for a new password is on its way. It works for an hour.`}
      >
        <p className={styles["lead"]} role="status">
          Nothing came? Look among the unwanted mail, or ask an administrator for a link.
        </p>
      </AuthCard>
    );
  return (
    <AuthCard title="Forgotten password" lead="You get a link by e-mail, with which you choose a new one.">
      <form className={styles["form"]} onSubmit={submit}>
        <div className={styles["field"]}>
          <label htmlFor="email">E-mail</label>
          <input id="email" name="email" type="email" autoComplete="username" required autoFocus />
        </div>
        {error !== null && <AuthFailure failure={explainFailure(error)} />}
        <Button type="submit" look="primary" size="large" disabled={isPending}>
          {isPending ? "Asking…" : "Send the link"}
        </Button>
        <Link to="/signin" className={styles["link"]}>
          Back to signing in
        </Link>
      </form>
    </AuthCard>
  );
}
