import type { SuspendedCredential } from "@holdfast/proto/master/v1/app_passwords";
import { KeyRound, Link2, User, Users, type LucideIcon } from "lucide-react";
import type { MouseEvent, ReactNode } from "react";
import { formatExactDate } from "../../lib/format.ts";
import { problemOf } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { security } from "../../lib/security-client.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import { links } from "../sharing/link-client.ts";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useSecurityQuery } from "./security-queries.ts";

interface Kind {
  readonly name: string;
  readonly icon: LucideIcon;
  /** The alternative to confirming. It is absent if the user may only confirm. */
  readonly refusal?: {
    readonly verb: "Revoke" | "Disable";
    readonly run: (credential: SuspendedCredential) => Promise<unknown>;
  };
}

const revokeKey: Kind["refusal"] = {
  verb: "Revoke",
  run: ({ credentialId }) => security.endAppPassword({ appPasswordId: credentialId }),
};

const kinds: Readonly<Record<string, Kind>> = {
  appPassword: { name: "App password", icon: KeyRound, refusal: revokeKey },
  s3Key: { name: "S3 key", icon: KeyRound, refusal: revokeKey },
  link: {
    name: "Link",
    icon: Link2,
    refusal: { verb: "Revoke", run: ({ linkId }) => links.removeLink({ requestId: randomHex(), linkId }) },
  },
  share: {
    name: "Share",
    icon: Users,
    refusal: {
      verb: "Revoke",
      run: ({ entryId, granteeId }) => shares.removeShare({ requestId: randomHex(), entryId, granteeId }),
    },
  },
  otherShare: { name: "Share", icon: Users },
  account: {
    name: "Account",
    icon: User,
    refusal: { verb: "Disable", run: disableAccount },
  },
};

/** Only administrators need the client of the Admin pages, so it is loaded on demand. */
async function disableAccount({ granteeId }: SuspendedCredential): Promise<void> {
  const { admin } = await import("../admin/admin-client.ts");
  await admin.changeUser({ userId: granteeId, isDisabled: true });
}

/**
 * Lists the credentials and shares that a restore has suspended, for the user to confirm. It is hidden if there are
 * none.
 */
export function SuspendedCredentials(): ReactNode {
  const { data, error } = useSecurityQuery("suspended", () => security.listSuspended({}));
  if (error !== null) return <p role="alert">{problemOf(error)}</p>;
  const { own = [], others = [] } = Object.groupBy(data?.credentials ?? [], ({ kind }) =>
    kind === "otherShare" ? "others" : "own",
  );
  const confirmAll = ({ currentTarget }: MouseEvent<HTMLElement>) =>
    followRowChange(security.confirmSuspended({ all: true }), "Everything in the list works again", currentTarget);
  return (
    <>
      {own.length > 0 && (
        <SecuritySection title="Suspended after a restore" action={<Button onClick={confirmAll}>Confirm all</Button>}>
          <p className={styles["quiet"]}>
            The server was restored from an earlier state, so this list may include access that you had revoked. Confirm
            what is still needed, and revoke the rest.
          </p>
          {own.some(({ kind }) => kind === "appPassword") && (
            <p className={styles["quiet"]}>
              If a desktop sync client then reports that it is paused, or keeps reporting errors, remove its account and
              add it again. Keep the same local folder, so that your newer files are uploaded.
            </p>
          )}
          <SuspendedList credentials={own} />
        </SecuritySection>
      )}
      {others.length > 0 && (
        <SecuritySection title="Other people’s suspended shares">
          <p className={styles["quiet"]}>
            Only their owners know which of these had been revoked. Confirm one if its owner is unavailable.
          </p>
          <SuspendedList credentials={others} />
        </SecuritySection>
      )}
    </>
  );
}

function SuspendedList({ credentials }: { readonly credentials: readonly SuspendedCredential[] }): ReactNode {
  return (
    <ul>
      {credentials.map((credential) => (
        <SuspendedItem key={credential.credentialId} credential={credential} />
      ))}
    </ul>
  );
}

function SuspendedItem({ credential }: { readonly credential: SuspendedCredential }): ReactNode {
  const { credentialId, name, createdAtMs, detail } = credential;
  const { name: kindName, icon, refusal } = kinds[credential.kind] ?? { name: credential.kind, icon: KeyRound };
  const confirm = ({ currentTarget }: MouseEvent<HTMLElement>) =>
    followRowChange(
      security.confirmSuspended({ credentialIds: [credentialId] }),
      `“${name}” works again`,
      currentTarget,
    );
  return (
    <SecurityItem
      icon={icon}
      title={name}
      tags={[kindName]}
      detail={[detail, `Created ${formatExactDate(Number(createdAtMs))}`].filter(Boolean).join(" · ")}
      action={
        <div className={styles["actions"]}>
          {refusal !== undefined && (
            <Button
              aria-label={`${refusal.verb} ${name}`}
              onClick={({ currentTarget }) =>
                followRowChange(refusal.run(credential), `“${name}” was ${refusal.verb.toLowerCase()}d`, currentTarget)
              }
            >
              {refusal.verb}
            </Button>
          )}
          <Button onClick={confirm} aria-label={`Confirm ${name}`}>
            Confirm
          </Button>
        </div>
      }
    />
  );
}

/**
 * Reports a change that removes the pressed button. The keyboard focus moves to the same button of a neighbouring row, or
 * to the page if there is none.
 */
function followRowChange(change: Promise<unknown>, message: string, button: HTMLElement): void {
  const moveFocus = () => {
    const row = button.closest("li");
    const neighbour = row?.nextElementSibling ?? row?.previousElementSibling;
    const position = [...(row?.querySelectorAll<HTMLElement>("button") ?? [])].indexOf(button);
    (neighbour?.querySelectorAll("button")[position] ?? button.closest<HTMLElement>("[role=region]"))?.focus();
  };
  followChange(change.then(moveFocus), message);
}
