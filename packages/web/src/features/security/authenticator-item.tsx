import { Mail, Smartphone } from "lucide-react";
import { lazy, Suspense, type ReactNode } from "react";
import { formatItems } from "../../lib/format.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { SecurityItem } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useAuthenticator } from "./security-queries.ts";

// The dialog is loaded on demand, because it includes the QR code library.
const AuthenticatorDialog = lazy(() =>
  import("./authenticator-dialog.tsx").then((module) => ({ default: module.AuthenticatorDialog })),
);

/**
 * The row that sets up, replaces or removes the authenticator app, followed by a row for each address that gets codes.
 */
export function AuthenticatorItem(): ReactNode {
  const { data, error } = useAuthenticator();
  const prepare = useMutation({ mutationFn: () => security.prepareAuthenticator({}), onError: showFailure });
  const remove = () =>
    followChange(security.removeAuthenticator({}), "The authenticator app is not asked for any more");
  const isSet = data?.isSet === true;
  const detail = isSet
    ? `${formatItems(data.recoveryCodesLeft, "recovery code")} left`
    : "Six digits from your phone after the password; works without a connection";
  return (
    <>
      <SecurityItem
        icon={Smartphone}
        title="Authenticator app"
        detail={problemOf(error) || detail}
        action={
          <span className={styles["actions"]}>
            {isSet && (
              <Button look="quiet" onClick={remove} aria-label="Remove the authenticator app">
                Remove
              </Button>
            )}
            <Button
              onClick={() => prepare.mutate()}
              aria-label={isSet ? "Replace the authenticator app" : "Set up an authenticator app"}
            >
              {isSet ? "Replace" : "Set up"}
            </Button>
          </span>
        }
      />
      {data?.codesSentTo.map((to) => (
        <SecurityItem
          key={to}
          icon={Mail}
          title={to.includes("@") ? "Codes by e-mail" : "Codes by SMS"}
          detail={`To ${to}; an administrator can change that`}
          action={null}
        />
      ))}
      {prepare.isSuccess && (
        <Suspense>
          <AuthenticatorDialog prepared={prepare.data} onClose={prepare.reset} />
        </Suspense>
      )}
    </>
  );
}
