import { useNavigate } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { usePasswordQuestion } from "../../ui/password-question.ts";
import { AuthCard, AuthFailure } from "../auth/auth-card.tsx";
import auth from "../auth/auth.module.css";
import { signOut } from "../auth/sign-out.ts";
import { AuthenticatorDialog } from "./authenticator-dialog.tsx";
import { PasswordDialog } from "./password-dialog.tsx";

/**
 * `/two-factor`: sets up the second factor that an administrator has required. The page then reloads, and its route
 * opens the page that the user had requested.
 */
export function TwoFactorPage(): ReactNode {
  const navigate = useNavigate();
  const isAskingForPassword = usePasswordQuestion((state) => state.answer !== undefined);
  const prepare = useMutation({ mutationFn: () => security.prepareAuthenticator({}) });
  const leaving = useMutation({ mutationFn: signOut, onSuccess: () => navigate({ to: "/signin" }) });
  const failed = prepare.error ?? leaving.error;
  return (
    <AuthCard
      title={t("Set up two-factor authentication")}
      lead={t(
        "Your administrator requires a six-digit code in addition to your password. You need an authenticator app on your phone, or a password manager that generates such codes.",
      )}
    >
      <div className={auth.form}>
        {failed !== null && <AuthFailure failure={explainFailure(failed)} />}
        <Button look="primary" size="large" autoFocus onClick={() => prepare.mutate()}>
          {t("Set up an authenticator app")}
        </Button>
        <button type="button" className={auth.link} onClick={() => leaving.mutate()}>
          {t("Sign out")}
        </button>
      </div>
      {prepare.isSuccess && <AuthenticatorDialog prepared={prepare.data} onClose={() => location.reload()} />}
      {isAskingForPassword && <PasswordDialog />}
    </AuthCard>
  );
}
