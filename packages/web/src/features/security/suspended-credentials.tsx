import type { SuspendedCredential } from "@holdfast/proto/master/v1/master";
import { KeyRound, Link2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatExactDate } from "../../lib/format.ts";
import { problemOf } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { links } from "../sharing/link-client.ts";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useSecurityQuery } from "./security-queries.ts";

const kindNames: Readonly<Record<string, string>> = { appPassword: "App password", s3Key: "S3 key", link: "Link" };

/** The links, app passwords and S3 keys that a restore has suspended. It shows nothing if there are none. */
export function SuspendedCredentials(): ReactNode {
  const { data, error } = useSecurityQuery("suspended", () => security.listSuspended({}));
  if (error !== null) return <p role="alert">{problemOf(error)}</p>;
  if (data === undefined || data.credentials.length === 0) return null;
  const confirmAll = () => followChange(security.confirmSuspended({ all: true }), "Your links and keys work again");
  return (
    <SecuritySection title="Suspended after a restore" action={<Button onClick={confirmAll}>Confirm all</Button>}>
      <p className={styles["quiet"]}>
        The server was restored from an earlier state, so this list may include links and keys that you had revoked.
        Confirm the ones that you still need, and revoke the others.
      </p>
      {data.credentials.some(({ kind }) => kind === "appPassword") && (
        <p className={styles["quiet"]}>
          If a desktop sync client was reporting errors, copy its synced folder before you confirm its app password.
          Otherwise it may delete files that the server has lost.
        </p>
      )}
      <ul>
        {data.credentials.map((credential) => (
          <SuspendedItem key={credential.credentialId} credential={credential} />
        ))}
      </ul>
    </SecuritySection>
  );
}

function SuspendedItem({ credential }: { readonly credential: SuspendedCredential }): ReactNode {
  const { credentialId, kind, name, createdAtMs, linkId } = credential;
  const confirm = () =>
    followChange(security.confirmSuspended({ credentialIds: [credentialId] }), `“${name}” works again`);
  const revoke = () =>
    followChange(
      kind === "link"
        ? links.removeLink({ requestId: randomHex(), linkId })
        : security.endAppPassword({ appPasswordId: credentialId }),
      `“${name}” was revoked`,
    );
  return (
    <SecurityItem
      icon={kind === "link" ? Link2 : KeyRound}
      title={name}
      tags={[kindNames[kind] ?? kind]}
      detail={`Created ${formatExactDate(Number(createdAtMs))}`}
      action={
        <div className={styles["actions"]}>
          <Button onClick={revoke} aria-label={`Revoke ${name}`}>
            Revoke
          </Button>
          <Button onClick={confirm} aria-label={`Confirm ${name}`}>
            Confirm
          </Button>
        </div>
      }
    />
  );
}
