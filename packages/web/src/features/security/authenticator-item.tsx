import { Mail, Smartphone } from "lucide-react";
import { lazy, Suspense, useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { RemoveAuthenticatorDialog } from "./remove-authenticator-dialog.tsx";
import { SecurityItem } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { useAuthenticator } from "./security-queries.ts";

// The dialog is loaded on demand, because it includes the QR code library.
const AuthenticatorDialog = lazy(() =>
  import("./authenticator-dialog.tsx").then((module) => ({ default: module.AuthenticatorDialog })),
);

/**
 * Shows a row for setting up, replacing or removing the authenticator app, followed by a row for each e-mail address or
 * phone number that receives codes.
 */
export function AuthenticatorItem(): ReactNode {
  const { data, error } = useAuthenticator();
  const prepare = useMutation({ mutationFn: () => security.prepareAuthenticator({}), onError: showFailure });
  const [isRemoving, setRemoving] = useState(false);
  const isSet = data?.isSet === true;
  const detail = isSet
    ? t("{count, plural, one {# recovery code} other {# recovery codes}} left", { count: data.recoveryCodesLeft })
    : t("Two-factor authentication with a six-digit code from your phone, which also works offline");
  return (
    <>
      <SecurityItem
        icon={Smartphone}
        title={t("Authenticator app")}
        detail={problemOf(error) || detail}
        action={
          <span className={styles.actions}>
            {isSet && (
              <Button look="quiet" onClick={() => setRemoving(true)} aria-label={t("Remove the authenticator app")}>
                {t("Remove")}
              </Button>
            )}
            <Button
              onClick={() => prepare.mutate()}
              aria-label={isSet ? t("Replace the authenticator app") : t("Set up an authenticator app")}
            >
              {isSet ? t("Replace") : t("Set up")}
            </Button>
          </span>
        }
      />
      {data?.codesSentTo.map((to) => (
        <SecurityItem
          key={to}
          icon={Mail}
          title={to.includes("@") ? t("Codes by e-mail") : t("Codes by SMS")}
          detail={t("Sent to {recipient}. An administrator can change this.", { recipient: to })}
          action={null}
        />
      ))}
      {isRemoving && <RemoveAuthenticatorDialog onClose={() => setRemoving(false)} />}
      {prepare.isSuccess && (
        <Suspense>
          <AuthenticatorDialog
            prepared={prepare.data}
            needsFormerCode={isSet && data.recoveryCodesLeft > 0}
            onClose={prepare.reset}
          />
        </Suspense>
      )}
    </>
  );
}
