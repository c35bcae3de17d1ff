import { emailKey, ignoringKinds, roleName, roles } from "@holdfast/base";
import type { Share } from "@holdfast/proto/master/v1/shares";
import type { ReviewAccessResponse } from "@holdfast/proto/sharing/v1/links";
import { defineCommand } from "../../command.ts";
import { formatTable, type Output } from "../../output.ts";
import { entryAt, remoteEntry } from "../../remote-path.ts";
import { openSession, type Session } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText } from "../../values.ts";
import { linkDocument, stateLabel } from "./link-words.ts";
import { profileLabel, shareDocument } from "./share-words.ts";

export const shareReview = defineCommand({
  name: "share review",
  summary: "list the public links and shares of former managers",
  details:
    "The review covers the file or folder and everything in it. With WHO, it also lists the links that this person or group could see, and the shares that still give them access. To keep a share that a former manager added, add it again with its role.",
  arguments: {
    path: { value: remoteEntry, help: "a file or a folder" },
    who: { value: anyText("WHO", "grantee"), isOptional: true, help: "the person or group that was a manager" },
  },
  options: { revokeLinks: { help: "permanently revoke all links in the list" } },
  examples: ["holdfast share review /Clients", "holdfast share review /Clients jonna@example.org --revoke-links"],
  async run({ path, who = "", revokeLinks }, { output, signal }) {
    const session = await openSession();
    const request = { entryId: (await entryAt(session, path)).entryId, granteeName: who };
    const review = await withRetries(() => session.links.reviewAccess(request, { signal }), signal);
    if (revokeLinks)
      for (const { linkId } of review.links) await sendChange(session.links.removeLink, { linkId }, signal);
    const withEntry = (share: Share) => ({ ...shareDocument(share), entryId: String(share.entryId) });
    output.document({
      [revokeLinks ? "revokedLinks" : "links"]: review.links.map(linkDocument),
      addedShares: review.addedShares.map(withEntry),
      remainingShares: review.remainingShares.map(withEntry),
      hasMore: review.hasMore,
    });
    const linksTitle = who === "" ? "Stopped links:" : `Links whose URLs ${who} could see as a manager:`;
    output.line(
      reviewText(review, revokeLinks ? "These links were revoked:" : linksTitle) || "There is nothing to review.",
    );
  },
});

/**
 * Runs `change`, which removes or lowers the roles of the people and groups in `who`. If any of them was a manager,
 * this function then lists the links and shares that should be reviewed. The lists go to standard error, so they do not
 * affect scripts.
 */
export async function withReview(
  { session, output }: { readonly session: Session; readonly output: Output },
  { entryId, path, who }: { readonly entryId: bigint; readonly path: string; readonly who: readonly string[] },
  change: () => Promise<void>,
): Promise<void> {
  const { shares } = await withRetries(() => session.shares.listShares({ entryId }));
  const managers = shares.filter(({ role, isInherited }) => !isInherited && role === roles.manager);
  const managerNames = new Set(managers.map(({ grantee }) => grantee && emailKey(grantee.email || grantee.name)));
  await change();
  for (const granteeName of who.filter((name) => managerNames.has(emailKey(name)))) {
    // Ignore a refusal, because a manager who has just removed their own share may no longer review access.
    const review = await withRetries(() => session.links.reviewAccess({ entryId, granteeName })).catch(
      ignoringKinds("denied", "notFound"),
    );
    const text = review && reviewText(review, `Links whose URLs ${granteeName} could see as a manager:`);
    if (text) output.note(text);
    if (review?.links.length)
      output.note(`To revoke these links, run: holdfast share review "${path}" "${granteeName}" --revoke-links`);
  }
}

function reviewText(
  { links, addedShares, remainingShares, hasMore }: ReviewAccessResponse,
  linksTitle: string,
): string {
  const linkRows = links.map((link) => [
    String(link.linkId),
    link.entryName,
    profileLabel(link.creator),
    stateLabel(link),
  ]);
  const shareTable = (shares: readonly Share[]) =>
    formatTable(
      ["WHO", "ROLE", "ITEM", "ADDED BY"],
      shares.map((share) => [
        profileLabel(share.grantee),
        roleName(share.role),
        share.entryName || "a parent folder",
        profileLabel(share.sharedBy),
      ]),
    );
  return [
    links.length > 0 && `${linksTitle}\n${formatTable(["LINK", "ITEM", "CREATED BY", "STATE"], linkRows)}`,
    addedShares.length > 0 && `Shares added by people who can no longer share:\n${shareTable(addedShares)}`,
    remainingShares.length > 0 && `They still have access through these shares:\n${shareTable(remainingShares)}`,
    hasMore && "The list is incomplete. Resolve these items, and then run the review again.",
  ]
    .filter(Boolean)
    .join("\n\n");
}
