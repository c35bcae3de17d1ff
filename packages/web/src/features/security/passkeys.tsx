import type { PasskeyInfo } from "@holdfast/proto/drive/v1/drive";
import { KeyRound } from "lucide-react";
import type { ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formatWhen } from "../../lib/format.ts";
import { addPasskey, isPasskeyCancelled, passkeyObstacle } from "../../lib/passkeys.ts";
import { security } from "../../lib/rpc.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { clientWords } from "./model/client-words.ts";
import { SecurityItem, type SecurityChanges } from "./security-list.tsx";
import { useLoaded } from "../../ui/use-loaded.ts";

const load = async (): Promise<readonly PasskeyInfo[]> => (await security.listPasskeys({})).passkeys;

/** The account's passkeys, a row each, and a row to add one. */
export function Passkeys({ changes, onChange }: SecurityChanges): ReactNode {
  const { value = [], problem } = useLoaded(load, changes);
  const attempt = async (work: () => Promise<void>, done: string) => {
    try {
      await work();
      showToast(done);
      onChange();
    } catch (thrown) {
      if (isPasskeyCancelled(thrown)) return;
      const { kind, title, advice } = explainFailure(thrown);
      // The user did not want to give the password again.
      if (kind !== "passwordNeeded") showToast(title, { detail: advice, isError: true });
    }
  };
  const obstacle = passkeyObstacle();
  const add = () => attempt(() => addPasskey(clientWords(navigator.userAgent)), "Next time, sign in with the passkey");
  const remove = ({ credentialId, name }: PasskeyInfo) =>
    attempt(
      async () => void (await security.removePasskey({ credentialId })),
      `The passkey “${name}” opens nothing any more`,
    );
  return (
    <>
      {value.map((passkey) => (
        <SecurityItem
          key={passkey.credentialId.join()}
          icon={KeyRound}
          title={`Passkey of ${passkey.name}`}
          detail={useOf(passkey)}
          action={
            <Button onClick={() => void remove(passkey)} aria-label={`Remove the passkey of ${passkey.name}`}>
              Remove
            </Button>
          }
        />
      ))}
      <SecurityItem
        icon={KeyRound}
        title={value.length === 0 ? "Passkey" : "Another passkey"}
        detail={
          problem === "" ? (obstacle ?? "Sign in with your fingerprint, face or PIN instead of the password") : problem
        }
        action={
          <Button onClick={() => void add()} disabled={obstacle !== undefined} aria-label="Add a passkey">
            Add
          </Button>
        }
      />
    </>
  );
}

function useOf({ createdAtMs, lastUsedAtMs }: PasskeyInfo): string {
  const isUsed = lastUsedAtMs > 0n;
  return `${isUsed ? "Used" : "Added"} ${formatWhen(Number(isUsed ? lastUsedAtMs : createdAtMs), nowMs())}`;
}
