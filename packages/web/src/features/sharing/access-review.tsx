import { ShareMode, type Share } from "@holdfast/proto/master/v1/shares";
import type { Link } from "@holdfast/proto/model/v1/link";
import type { Profile } from "@holdfast/proto/model/v1/model";
import type { ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { isStopped } from "../../lib/link-words.ts";
import { formatRole, nameOf } from "../../lib/profile-words.ts";
import { problemOf, useMutation, useQuery } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import styles from "./access-review.module.css";
import { links } from "./link-client.ts";
import { reloadAccess } from "./use-access.ts";

interface AccessReviewProps {
  readonly entryId: number;
  /** The person or group whose manager role was just removed in this dialog. */
  readonly formerManager: Profile | undefined;
}

type Change = () => Promise<unknown>;

/**
 * Lists the links and shares that former managers created for an item or its contents, with buttons to keep or revoke
 * them.
 */
export function AccessReview({ entryId, formerManager }: AccessReviewProps): ReactNode {
  const granteeId = formerManager?.id ?? 0n;
  const { data, error: loadError } = useQuery({
    queryKey: ["links", entryId, "review", String(granteeId)],
    queryFn: ({ signal }) => links.reviewAccess({ entryId: BigInt(entryId), granteeId }, { signal }),
  });
  const { mutate, error, isPending } = useMutation({
    mutationFn: async (changes: readonly Change[]) => {
      for (const change of changes) await change();
    },
    onSettled: reloadAccess,
  });
  if (loadError !== null)
    return (
      <p role="alert">
        {t("The links and shares of former managers could not be checked.")} {problemOf(loadError)}
      </p>
    );
  if (data === undefined) return null;
  const action = (label: string, ...changes: readonly Change[]) => (
    <Button look="quiet" onClick={() => isPending || mutate(changes)}>
      {label}
    </Button>
  );
  const { addedShares, remainingShares } = data;
  // Stopped links on the entry itself are left out, because the dialog's link section already shows them.
  const listed = data.links.filter((link) => formerManager !== undefined || Number(link.entryId) !== entryId);
  if (listed.length + addedShares.length + remainingShares.length === 0) return null;
  const name = nameOf(formerManager);
  return (
    <section className={styles.review} aria-label={t("Access to review")}>
      <Group title={t("{name} still has access through these shares", { name })}>
        {remainingShares.map((share) => (
          <li key={keyOf(share)}>
            <span>{describeShare(share)}</span>
            {!share.isInherited && action(t("Remove"), removal(share))}
          </li>
        ))}
      </Group>
      <Group
        title={
          formerManager === undefined
            ? t("Stopped links in this folder")
            : t("{name} could see the URLs of these links", { name })
        }
        action={listed.length > 1 && action(t("Revoke all"), ...listed.map(revocation))}
      >
        {listed.map((link) => (
          <li key={link.linkId}>
            <span>
              {t("Link to “{name}”", { name: link.entryName })}
              <small>
                {t("Created by {name}", { name: nameOf(link.creator) })} ·{" "}
                {isStopped(link) ? t("Stopped") : t("Not stopped")}
              </small>
            </span>
            {isStopped(link) &&
              action(t("Take over"), () => links.takeOverLink({ requestId: randomHex(), linkId: link.linkId }))}
            {action(t("Revoke"), revocation(link))}
          </li>
        ))}
      </Group>
      <Group
        title={t("Shares added by people who can no longer share")}
        action={addedShares.length > 1 && action(t("Keep all"), ...addedShares.map(confirmation))}
      >
        {addedShares.map((share) => (
          <li key={keyOf(share)}>
            <span>
              {describeShare(share)}
              <small>{t("Added by {name}", { name: nameOf(share.sharedBy) })}</small>
            </span>
            {action(t("Keep"), confirmation(share))}
            {action(t("Remove"), removal(share))}
          </li>
        ))}
      </Group>
      {data.hasMore && <p>{t("More links and shares will appear after you have reviewed these.")}</p>}
      {error !== null && <p role="alert">{problemOf(error)}</p>}
    </section>
  );
}

interface GroupProps {
  readonly title: string;
  readonly action?: ReactNode;
  readonly children: readonly ReactNode[];
}

function Group({ title, action, children }: GroupProps): ReactNode {
  return (
    children.length > 0 && (
      <div role="group" aria-label={title}>
        <div className={styles.title}>
          <h3>{title}</h3>
          {action}
        </div>
        <ul>{children}</ul>
      </div>
    )
  );
}

function revocation({ linkId }: Link): Change {
  return () => links.removeLink({ requestId: randomHex(), linkId });
}

function removal({ entryId, grantee }: Share): Change {
  return () => shares.removeShare({ requestId: randomHex(), entryId, granteeId: grantee?.id ?? 0n });
}

/** Keeps a share by granting it again, which records the current user as the person who shared it. */
function confirmation({ entryId, grantee }: Share): Change {
  return () =>
    shares.setShares({ requestId: randomHex(), entryId, granteeIds: [grantee?.id ?? 0n], mode: ShareMode.CHANGE });
}

function keyOf({ entryId, grantee }: Share): string {
  return `${entryId} ${grantee?.id}`;
}

function describeShare({ grantee, role, entryName }: Share): string {
  const item = entryName === "" ? t("Parent folder") : entryName;
  return [item, nameOf(grantee), formatRole(role)].join(" · ");
}
