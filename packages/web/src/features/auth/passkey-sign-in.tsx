import { KeyRound } from "lucide-react";
import { useEffect, useRef, type ReactNode } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { isPasskeyCancelled, passkeyObstacle, signInWithPasskey } from "../../lib/passkeys.ts";
import { Button } from "../../ui/button.tsx";

interface PasskeySignInProps {
  readonly onSignedIn: () => Promise<void>;
  readonly onFailure: (failure: Failure) => void;
}

/** Shows the "Use a passkey" button and suggests passkeys in the e-mail field, if the browser supports them. */
export function PasskeySignIn({ onSignedIn, onFailure }: PasskeySignInProps): ReactNode {
  const isPossible = passkeyObstacle() === undefined;
  const signIn = async (isOffered: boolean) => {
    try {
      await signInWithPasskey({ isOffered });
      await onSignedIn();
    } catch (thrown) {
      if (!isPasskeyCancelled(thrown)) onFailure(explainFailure(thrown));
    }
  };
  const offer = useRef(() => signIn(true));
  useEffect(() => {
    if (isPossible) void offer.current();
  }, [isPossible]);
  if (!isPossible) return null;
  return (
    <Button size="large" onClick={() => void signIn(false)}>
      <KeyRound size={18} aria-hidden />
      {t("Use a passkey")}
    </Button>
  );
}
