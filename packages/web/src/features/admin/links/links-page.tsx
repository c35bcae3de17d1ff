import { formatBytes } from "@holdfast/base";
import { PublicSource, type Link, type LinkPolicy } from "@holdfast/proto/model/v1/link";
import type { Profile } from "@holdfast/proto/model/v1/model";
import { useState, type ReactNode } from "react";
import { formatItems, formatLastMinute, formatWhen } from "../../../lib/format.ts";
import { obstacleOf, placesOf, usageOf } from "../../../lib/link-words.ts";
import { problemOf, queryClient, useInfiniteQuery } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { showFailure } from "../../../ui/failure-toast.ts";
import { useNow } from "../../../ui/hooks/use-now.ts";
import { openDialog } from "../../../ui/overlay-store.ts";
import form from "../actions/form.module.css";
import { linkAdmin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import { Actions, AdminSheet, Section } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import styles from "./links.module.css";
import { PolicyForm } from "./policy-form.tsx";

const reload = () => queryClient.invalidateQueries({ queryKey: ["allLinks"] });

/**
 * `/admin/sharing?tab=links`: shows the link policy and all public links. The page never shows a link's URL, so administrators
 * cannot use it to open other people's files.
 */
export function LinksPage(): ReactNode {
  const [typed, setTyped] = useState("");
  const address = typed.trim();
  const { data, error, hasNextPage, fetchNextPage, isPlaceholderData } = useInfiniteQuery({
    queryKey: ["allLinks", address],
    initialPageParam: new Uint8Array() as Uint8Array,
    queryFn: ({ pageParam, signal }) =>
      linkAdmin.listAllLinks({ address, cursor: pageParam as Uint8Array }, { signal }),
    getNextPageParam: ({ cursor }) => (cursor.length > 0 ? cursor : undefined),
    placeholderData: (previous) => previous,
  });
  const first = data?.pages[0];
  // The last policy is remembered, so that its form stays visible when a search fails.
  const [policy, setPolicy] = useState<LinkPolicy>();
  if (first?.policy !== undefined && first.policy !== policy) setPolicy(first.policy);
  const links = data?.pages.flatMap((page) => page.links) ?? [];
  return (
    <AdminSheet title="Public links">
      {policy !== undefined && <PolicyForm policy={policy} onSaved={reload} />}
      <Section title="All links" note={first !== undefined && address === "" && formatItems(first.totalCount, "link")}>
        <div className={pages.stack} aria-busy={isPlaceholderData}>
          <input
            type="search"
            className={`${form.input} ${styles.find}`}
            aria-label="Find a link by its URL"
            placeholder="Paste a URL to find its link"
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
          <p role="status" className={error === null ? pages.muted : pages.crit}>
            {problemOf(error)}
            {first?.links.length === 0 && (address === "" ? "There are no public links." : "No link has this URL.")}
          </p>
          {links.length > 0 && <LinkTable links={links} />}
          {hasNextPage && <Button onClick={() => void fetchNextPage()}>Show more</Button>}
        </div>
      </Section>
    </AdminSheet>
  );
}

function LinkTable({ links }: { readonly links: readonly Link[] }): ReactNode {
  return (
    <table className={`${pages.table} ${styles.table}`} aria-label="Links">
      <thead>
        <tr>
          {["File or folder", "Created by", "Restrictions", "Usage"].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
          <th scope="col">
            <span className="visually-hidden">Actions</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {links.map((link) => (
          <LinkRow key={link.linkId} link={link} />
        ))}
      </tbody>
    </table>
  );
}

function LinkRow({ link }: { readonly link: Link }): ReactNode {
  const nowMs = useNow();
  const restrictions = [
    link.hasPassword && "Password",
    link.expiresAtMs > 0n && `Expires ${formatLastMinute(Number(link.expiresAtMs))}`,
    placesOf(link),
    link.bucket && scopes[link.bucket.source],
    (link.isUploadOnly || link.allowsUploads) && `Up to ${formatBytes(Number(link.uploadBytesMax))}`,
  ].filter(Boolean);
  return (
    <tr>
      <th scope="row">
        {link.entryName}
        <small className={styles.kind}>
          {kindOf(link)} owned by {nameOf(link.owner)}
        </small>
      </th>
      <td data-title="Created by">
        {nameOf(link.creator)}
        <small className={pages.muted}>{formatWhen(Number(link.createdAtMs), nowMs)}</small>
      </td>
      <td data-title="Restrictions">{restrictions.join(" · ") || <span className={pages.muted}>none</span>}</td>
      <td>
        {usageOf(link, nowMs)}
        <small className={pages.warn}>{obstacleOf(link)}</small>
      </td>
      <td className={pages.number}>
        <Actions>
          <Button aria-label={`Revoke the link to ${link.entryName}`} onClick={() => askToRevoke(link)}>
            Revoke
          </Button>
        </Actions>
      </td>
    </tr>
  );
}

/** What each kind of link makes public in a bucket. The keys are not shown, because they are the names of files. */
const scopes: Partial<Record<PublicSource, string>> = {
  [PublicSource.POLICY]: "What the bucket policy allows",
  [PublicSource.BUCKET_ACL]: "Listing only",
  [PublicSource.OBJECT_ACLS]: "Files with the ACL public-read",
};

function kindOf({ bucket, isUploadOnly, allowsUploads, isFolder }: Link): string {
  if (bucket !== undefined) return `Public S3 bucket “${bucket.name}”`;
  if (isUploadOnly) return "Upload-only folder";
  if (allowsUploads) return "Folder with uploads";
  return isFolder ? "Folder" : "File";
}

function nameOf(profile: Profile | undefined): string {
  return profile === undefined ? "a deleted account" : profile.name || profile.email;
}

function askToRevoke({ linkId, entryName }: Link): void {
  const revoke = async () => {
    await linkAdmin.removeAnyLink({ requestId: randomHex(), linkId });
    showAdminToast("The link was revoked");
  };
  openDialog({
    kind: "confirm",
    title: `Revoke the link to “${entryName}”?`,
    text: "The link stops working immediately. This can’t be undone. No files are deleted.",
    verb: "Revoke link",
    onConfirm: () => void revoke().catch(showFailure).finally(reload),
  });
}
