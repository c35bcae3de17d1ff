import { isConfirmedWithAll, opensFolders, suspendedKindOf, type SuspendedKind } from "@holdfast/base";
import type { SuspendedCredential } from "@holdfast/proto/master/v1/app_passwords";
import { CalendarClock, KeyRound, Link2, User, Users, type LucideIcon } from "lucide-react";
import type { MouseEvent, ReactNode } from "react";
import { useId } from "react";
import { formatExactDate } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { problemOf } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { security } from "../../lib/security-client.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import { lifecycleClient } from "../files/details/lifecycle-client.ts";
import { links } from "../sharing/link-client.ts";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useSecurityQuery } from "./security-queries.ts";

/** The alternative to confirming a suspended credential. */
interface Refusal {
  readonly label: string;
  readonly doneMessage: (name: string) => string;
  readonly run: (credential: SuspendedCredential) => Promise<unknown>;
}

interface Kind {
  readonly name: string;
  readonly icon: LucideIcon;
  /** This is absent if the user can only confirm the credential. */
  readonly refusal?: Refusal;
}

function revocation(run: Refusal["run"]): Refusal {
  return { label: t("Revoke"), doneMessage: (name) => t("“{name}” was revoked", { name }), run };
}

const revokeKey = revocation(({ credentialId }) => security.endAppPassword({ appPasswordId: credentialId }));
const revokeLink = revocation(({ linkId }) => links.removeLink({ requestId: randomHex(), linkId }));

const kinds: Readonly<Record<SuspendedKind, Kind>> = {
  appPassword: { name: t("App password"), icon: KeyRound, refusal: revokeKey },
  s3Key: { name: t("S3 key"), icon: KeyRound, refusal: revokeKey },
  link: { name: t("Public link"), icon: Link2, refusal: revokeLink },
  otherLink: { name: t("Public link"), icon: Link2, refusal: revokeLink },
  share: {
    name: t("Shared item"),
    icon: Users,
    refusal: revocation(({ entryId, granteeId }) => shares.removeShare({ requestId: randomHex(), entryId, granteeId })),
  },
  otherShare: { name: t("Shared item"), icon: Users },
  lifecycle: {
    name: t("Lifecycle rules"),
    icon: CalendarClock,
    refusal: {
      label: t("Remove rules"),
      doneMessage: (name) => t("{name} no longer has lifecycle rules", { name }),
      run: ({ entryId }) => lifecycleClient.setLifecycle({ requestId: randomHex(), entryId }),
    },
  },
  account: {
    name: t("Account"),
    icon: User,
    refusal: { label: t("Disable"), doneMessage: (name) => t("“{name}” was disabled", { name }), run: disableAccount },
  },
};

/** Only administrators need the admin API client, so it is loaded on demand. */
async function disableAccount({ granteeId }: SuspendedCredential): Promise<void> {
  const { admin } = await import("../admin/admin-client.ts");
  await admin.changeUser({ userId: granteeId, isDisabled: true });
}

/**
 * Lists the credentials and shares that a restore or a password reset has suspended, so that the user can confirm or
 * revoke them. Renders nothing if none are suspended.
 */
export function SuspendedCredentials(): ReactNode {
  const { data, error } = useSecurityQuery("suspended", () => security.listSuspended({}));
  if (error !== null) return <p role="alert">{problemOf(error)}</p>;
  const { own = [], others = [] } = Object.groupBy(data?.credentials ?? [], (credential) =>
    isConfirmedWithAll(credential) ? "own" : "others",
  );
  const isAfterReset = own.every((credential) => credential.isAfterReset === true);
  const confirmAll = ({ currentTarget }: MouseEvent<HTMLElement>) =>
    followRowChange(security.confirmSuspended({ all: true }), t("Everything in the list works again"), currentTarget);
  return (
    <>
      {own.length > 0 && (
        <SecuritySection
          title={isAfterReset ? t("Suspended after a password reset") : t("Suspended after a restore")}
          action={<Button onClick={confirmAll}>{t("Confirm all")}</Button>}
        >
          <p className={styles.quiet}>
            {isAfterReset
              ? t(
                  "Somebody who knew your old password could have created these. Confirm the ones that are yours, and revoke the rest.",
                )
              : t(
                  "The server was restored from an earlier state, so this list may include access that you had revoked. Confirm the access that you still need, and revoke the rest.",
                )}
          </p>
          {data?.areRestrictionsKept !== true && own.some(opensFolders) && (
            <p>
              <strong>
                {t(
                  "Folders that were restricted recently may no longer be restricted, and items that were moved out of shared folders may be back in them. Restrict or move them again before you confirm shares and links.",
                )}
              </strong>
            </p>
          )}
          {!isAfterReset && own.some((credential) => suspendedKindOf(credential) === "appPassword") && (
            <p className={styles.quiet}>
              {t(
                "If a desktop sync app then reports that it is paused, or keeps reporting errors, remove the account from the app and add it again. Keep the same local folder, so that your newer files are uploaded.",
              )}
            </p>
          )}
          <SuspendedList credentials={own} />
        </SecuritySection>
      )}
      {others.length > 0 && (
        <SecuritySection title={t("Other people’s suspended shares and links")}>
          <p className={styles.quiet}>
            {t(
              "Only the people who created these shares and links know which of them they had revoked. Ask them before you confirm one.",
            )}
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
  const kind = suspendedKindOf(credential);
  const {
    name: kindName,
    icon,
    refusal,
  }: Kind = kind === undefined ? { name: credential.kind, icon: KeyRound } : kinds[kind];
  // Several rows can have the same name, so each button is also labelled by the text of its row.
  const textId = useId();
  const [refuseId, confirmId] = [useId(), useId()];
  const confirm = ({ currentTarget }: MouseEvent<HTMLElement>) =>
    followRowChange(
      security.confirmSuspended({ credentialIds: [credentialId] }),
      t("“{name}” works again", { name }),
      currentTarget,
    );
  return (
    <SecurityItem
      icon={icon}
      textId={textId}
      title={name}
      tags={[kindName]}
      detail={[detail, t("Created {date}", { date: formatExactDate(Number(createdAtMs)) })].filter(Boolean).join(" · ")}
      action={
        <div className={styles.actions}>
          {refusal !== undefined && (
            <Button
              id={refuseId}
              aria-labelledby={`${refuseId} ${textId}`}
              onClick={({ currentTarget }) =>
                followRowChange(refusal.run(credential), refusal.doneMessage(name), currentTarget)
              }
            >
              {refusal.label}
            </Button>
          )}
          <Button onClick={confirm} id={confirmId} aria-labelledby={`${confirmId} ${textId}`}>
            {t("Confirm")}
          </Button>
        </div>
      }
    />
  );
}

/**
 * Waits for a change that removes the clicked button's row, and shows the result. The keyboard focus then moves to the
 * matching button in a neighbouring row, or to the page if there is no such button.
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
