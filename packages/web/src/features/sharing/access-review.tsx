import type { Share } from "@holdfast/proto/master/v1/shares";
import type { Link } from "@holdfast/proto/model/v1/link";
import type { Profile } from "@holdfast/proto/model/v1/model";
import type { ReactNode } from "react";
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

/** The links and shares that former managers have left on an entry and below it, with buttons that keep or revoke each. */
export function AccessReview({ entryId, formerManager }: AccessReviewProps): ReactNode {
  const granteeId = formerManager?.id ?? 0n;
  const { data } = useQuery({
    queryKey: ["links", entryId, "review", String(granteeId)],
    queryFn: ({ signal }) => links.reviewAccess({ entryId: BigInt(entryId), granteeId }, { signal }),
  });
  const { mutate, error, isPending } = useMutation({
    mutationFn: async (changes: readonly Change[]) => {
      for (const change of changes) await change();
    },
    onSettled: reloadAccess,
  });
  if (data === undefined) return null;
  const action = (label: string, ...changes: readonly Change[]) => (
    <Button look="quiet" onClick={() => isPending || mutate(changes)}>
      {label}
    </Button>
  );
  const { addedShares, remainingShares } = data;
  // The entry's own stopped links are in the link section.
  const listed = data.links.filter((link) => formerManager !== undefined || Number(link.entryId) !== entryId);
  if (listed.length + addedShares.length + remainingShares.length === 0) return null;
  const who = nameOf(formerManager);
  return (
    <section className={styles["review"]} aria-label="Access to review">
      <Group title={`${who} still has access through these shares`}>
        {remainingShares.map((share) => (
          <li key={keyOf(share)}>
            <span>{describeShare(share)}</span>
            {!share.isInherited && action("Remove", removal(share))}
          </li>
        ))}
      </Group>
      <Group
        title={
          formerManager === undefined ? "Stopped links in this folder" : `${who} could see the URLs of these links`
        }
        action={listed.length > 1 && action("Revoke all", ...listed.map(revocation))}
      >
        {listed.map((link) => (
          <li key={link.linkId}>
            <span>
              Link to “{link.entryName}”
              <small>
                Created by {nameOf(link.creator)} · {isStopped(link) ? "Stopped" : "Not stopped"}
              </small>
            </span>
            {isStopped(link) &&
              action("Take over", () => links.takeOverLink({ requestId: randomHex(), linkId: link.linkId }))}
            {action("Revoke", revocation(link))}
          </li>
        ))}
      </Group>
      <Group
        title="Shares added by people who can no longer share"
        action={addedShares.length > 1 && action("Keep all", ...addedShares.map(confirmation))}
      >
        {addedShares.map((share) => (
          <li key={keyOf(share)}>
            <span>
              {describeShare(share)}
              <small>Added by {nameOf(share.sharedBy)}</small>
            </span>
            {action("Keep", confirmation(share))}
            {action("Remove", removal(share))}
          </li>
        ))}
      </Group>
      {data.hasMore && <p>More will appear here once you have dealt with these.</p>}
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
        <div className={styles["title"]}>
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

/** Keeps a share by granting it again, which records the current user as the one who shared. */
function confirmation({ entryId, grantee, role }: Share): Change {
  return () => shares.setShares({ requestId: randomHex(), entryId, granteeIds: [grantee?.id ?? 0n], role });
}

function keyOf({ entryId, grantee }: Share): string {
  return `${entryId} ${grantee?.id}`;
}

function describeShare({ grantee, role, entryName }: Share): string {
  return `${nameOf(grantee)} ${formatRole(role)} ${entryName === "" ? "a folder above" : `“${entryName}”`}`;
}
