import type { ReactNode } from "react";
import { gatewayUrl } from "../../lib/base-path.ts";
import type { Failure } from "../../lib/failure.ts";
import { Button } from "../../ui/button.tsx";
import styles from "./auth.module.css";
import { useSession } from "./session.ts";

/**
 * The messages for the `refused` parameter, which the gateway adds to the URL if signing in through the provider fails.
 */
const refusals: Readonly<Record<string, Pick<Failure, "title" | "advice">>> = {
  provider: { title: "The provider did not sign you in.", advice: "Try again, or use your password." },
  unavailable: { title: "The provider can't be reached.", advice: "Use your password, or try again later." },
  disabled: { title: "This account is disabled.", advice: "Ask an administrator." },
  "last-administrator": {
    title: "You are the only administrator here, and the provider says that you are none.",
    advice: "Sign in with your password, and make somebody else an administrator.",
  },
  "no-account": { title: "You have no account here yet.", advice: "Ask an administrator to invite you." },
  "no-email": { title: "The provider did not tell your e-mail address.", advice: "Ask an administrator." },
  "unverified-email": {
    title: "The provider has not verified your e-mail address.",
    advice: "Sign in with your password, and connect both under Security.",
  },
};

/** Explains why signing in through the identity provider failed. Returns undefined for a missing or unknown reason. */
export function refusalOf(reason: string | undefined): Failure | undefined {
  const refusal = refusals[reason ?? ""];
  return refusal === undefined ? undefined : { kind: "denied", requestId: "", ...refusal };
}

/**
 * The button that signs in through the identity provider. It is hidden if `name` is empty, which means that there is
 * none.
 */
export function ProviderSignIn({ name, next }: { readonly name: string; readonly next: string }): ReactNode {
  const providerAddress = useSession((state) => state.providerAddress);
  if (name === "") return null;
  return (
    <div className={styles["provider"]}>
      <span>or</span>
      <Button
        size="large"
        onClick={() => location.assign(gatewayUrl(`api/v1/sign-in?next=${encodeURIComponent(next)}`))}
      >
        Sign in with {name}
      </Button>
      {providerAddress !== "" && (
        <a className={styles["link"]} href={providerAddress}>
          Sign out from {name}, too
        </a>
      )}
    </div>
  );
}
