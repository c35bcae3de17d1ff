import type { PasskeyInfo } from "@holdfast/proto/drive/v1/drive";
import { KeyRound } from "lucide-react";
import type { ReactNode } from "react";
import { formatWhen } from "../../lib/format.ts";
import { addPasskey, passkeyObstacle } from "../../lib/passkeys.ts";
import { problemOf } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { clientWords } from "../../lib/client-words.ts";
import { SecurityItem } from "./security-list.tsx";
import { followChange, usePasskeys } from "./security-queries.ts";

/** The account's passkeys, a row each, and a row to add one. */
export function Passkeys(): ReactNode {
  const { data, error } = usePasskeys();
  const passkeys = data?.passkeys ?? [];
  const obstacle = passkeyObstacle();
  const add = () => followChange(addPasskey(clientWords(navigator.userAgent)), "Next time, sign in with the passkey");
  const remove = ({ credentialId, name }: PasskeyInfo) =>
    followChange(security.removePasskey({ credentialId }), `The passkey “${name}” opens nothing any more`);
  return (
    <>
      {passkeys.map((passkey) => (
        <SecurityItem
          key={passkey.credentialId.join()}
          icon={KeyRound}
          title={`Passkey of ${passkey.name}`}
          detail={describeUse(passkey)}
          action={
            <Button onClick={() => remove(passkey)} aria-label={`Remove the passkey of ${passkey.name}`}>
              Remove
            </Button>
          }
        />
      ))}
      <SecurityItem
        icon={KeyRound}
        title={passkeys.length === 0 ? "Passkey" : "Another passkey"}
        detail={problemOf(error) || (obstacle ?? "Sign in with your fingerprint, face or PIN instead of the password")}
        action={
          <Button onClick={add} disabled={obstacle !== undefined} aria-label="Add a passkey">
            Add
          </Button>
        }
      />
    </>
  );
}

function describeUse({ createdAtMs, lastUsedAtMs }: PasskeyInfo): string {
  const isUsed = lastUsedAtMs > 0n;
  return `${isUsed ? "Used" : "Added"} ${formatWhen(Number(isUsed ? lastUsedAtMs : createdAtMs), nowMs())}`;
}
