import { Mail, Smartphone } from "lucide-react";
import { lazy, Suspense, useState, type ReactNode } from "react";
import type { PrepareAuthenticatorResponse } from "@holdfast/proto/drive/v1/drive";
import { explainFailure } from "../../lib/failure.ts";
import { formatItems } from "../../lib/format.ts";
import { security } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { SecurityItem, type SecurityChanges } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { useLoaded } from "../../ui/use-loaded.ts";

// It brings the code that draws QR codes.
const AuthenticatorDialog = lazy(() =>
  import("./authenticator-dialog.tsx").then((module) => ({ default: module.AuthenticatorDialog })),
);

const load = () => security.getAuthenticator({});

/** The account's authenticator app: set up, replaced or removed here. Below it, where codes are sent. */
export function AuthenticatorItem({ changes, onChange }: SecurityChanges): ReactNode {
  const { value, problem } = useLoaded(load, changes);
  const [prepared, setPrepared] = useState<PrepareAuthenticatorResponse | undefined>(undefined);
  const attempt = async (work: () => Promise<void>) => {
    try {
      await work();
    } catch (thrown) {
      const { kind, title, advice } = explainFailure(thrown);
      // The user did not want to give the password again.
      if (kind !== "passwordNeeded") showToast(title, { detail: advice, isError: true });
    }
  };
  const prepare = () => attempt(async () => setPrepared(await security.prepareAuthenticator({})));
  const remove = () =>
    attempt(async () => {
      await security.removeAuthenticator({});
      showToast("The authenticator app is not asked for any more");
      onChange();
    });
  const isSet = value?.isSet === true;
  const detail = isSet
    ? `${formatItems(value.recoveryCodesLeft, "recovery code")} left`
    : "Six digits from your phone after the password; works without a connection";
  return (
    <>
      <SecurityItem
        icon={Smartphone}
        title="Authenticator app"
        detail={problem === "" ? detail : problem}
        action={
          <span className={styles["actions"]}>
            {isSet && (
              <Button look="quiet" onClick={() => void remove()} aria-label="Remove the authenticator app">
                Remove
              </Button>
            )}
            <Button
              onClick={() => void prepare()}
              aria-label={isSet ? "Replace the authenticator app" : "Set up an authenticator app"}
            >
              {isSet ? "Replace" : "Set up"}
            </Button>
          </span>
        }
      />
      {value?.codesSentTo.map((to) => (
        <SecurityItem
          key={to}
          icon={Mail}
          title={to.includes("@") ? "Codes by e-mail" : "Codes by SMS"}
          detail={`To ${to}; an administrator can change that`}
          action={null}
        />
      ))}
      {prepared !== undefined && (
        <Suspense>
          <AuthenticatorDialog prepared={prepared} onSet={onChange} onClose={() => setPrepared(undefined)} />
        </Suspense>
      )}
    </>
  );
}
