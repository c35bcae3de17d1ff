import type { Link, LinkPolicy } from "@holdfast/proto/model/v1/link";
import { FolderUp, Inbox, Link2, Plus } from "lucide-react";
import { useId, useRef, useState, type ReactNode, type RefObject } from "react";
import { demandsOf, isStopped, obstacleOf, usageOf } from "../../lib/link-words.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { problemOf, useQuery } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { useNow } from "../../ui/use-now.ts";
import { LinkAddress } from "./link-address.tsx";
import { links, useLinkChange } from "./link-client.ts";
import styles from "./link-section.module.css";
import { defaultEndMs, LinkSettings, PasswordForm } from "./link-settings.tsx";
import { LinkVisits } from "./link-visits.tsx";

interface Linked {
  readonly id: number;
  readonly kind: "folder" | "file";
}

/** The lower part of the share dialog, for an entry's owner and its managers: its links, and those of folders above it. */
export function LinkSection({ entry }: { readonly entry: Linked }): ReactNode {
  const { data, error } = useLinks(entry.id);
  const policy = data?.policy;
  // The first row is always there, so that its switch keeps the focus.
  const first = data?.links.find(({ isUploadOnly }) => !isUploadOnly);
  return (
    <section className={styles["section"]} aria-label="Links" aria-busy={data === undefined && error === null}>
      {data !== undefined && policy !== undefined && (
        <>
          <LinkCard entry={entry} link={first} policy={policy} />
          {data.links.map(
            (link) => link !== first && <LinkCard key={link.linkId} entry={entry} link={link} policy={policy} />,
          )}
          {data.inheritedLinks.map((link) => (
            <InheritedLink key={link.linkId} link={link} />
          ))}
          {!policy.isForbidden && <AddLinkButtons entry={entry} policy={policy} hasFirst={first !== undefined} />}
          {demandsOf(policy) !== "" && <p className={styles["note"]}>{demandsOf(policy)}</p>}
        </>
      )}
      <Problem error={error} />
    </section>
  );
}

interface CarriedLinksProps {
  readonly entryId: number;
  /** Gets the focus when a link has been revoked. */
  readonly popup: RefObject<HTMLElement | null>;
}

/** The links that an editor created before moving an entry to its owner. They can revoke these, but not change them. */
export function CarriedLinks({ entryId, popup }: CarriedLinksProps): ReactNode {
  const { data, error } = useLinks(entryId);
  const revoke = useLinkChange(async (requestId, linkId: bigint) => {
    await links.removeLink({ requestId, linkId });
    popup.current?.focus();
  });
  if (data?.links.length === 0) return null;
  return (
    <section className={styles["section"]} aria-label="Your links">
      {data?.links.map((link) => (
        <div key={link.linkId} className={styles["card"]}>
          <p>
            {titleOf(link)}
            {link.hasPassword && ", with a password"}
          </p>
          <p className={styles["note"]}>
            You created this link before you moved the item here. It stops working if you lose the right to edit the
            item.
          </p>
          {obstacleOf(link) !== "" && <p className={styles["obstacle"]}>{obstacleOf(link)}.</p>}
          <LinkAddress address={link.address} />
          <div className={styles["buttons"]}>
            <Button onClick={() => revoke.isPending || revoke.mutate(link.linkId)}>Revoke link permanently</Button>
          </div>
        </div>
      ))}
      <Problem error={error ?? revoke.error} />
    </section>
  );
}

function titleOf({ isUploadOnly }: Link): string {
  return `Anyone with the link can ${isUploadOnly ? "send files here" : "view and download"}`;
}

function useLinks(entryId: number) {
  return useQuery({
    queryKey: ["links", entryId],
    queryFn: ({ signal }) => links.listLinks({ entryId: BigInt(entryId) }, { signal }),
  });
}

/**
 * Creates a link that satisfies the policy. A required expiry date is chosen automatically, and `form` asks for a
 * required password.
 */
function useNewLink(entry: Linked, policy: LinkPolicy) {
  const [asked, setAsked] = useState<{ readonly isUploadOnly: boolean; readonly opener: HTMLElement }>();
  const create = useLinkChange((requestId, settings: { isUploadOnly: boolean; password?: string }) => {
    const expiresAtMs = BigInt(policy.requiresExpiry ? defaultEndMs(policy) : 0);
    return links.createLink({ requestId, entryId: BigInt(entry.id), expiresAtMs, ...settings });
  });
  const close = () => {
    asked?.opener.focus();
    setAsked(undefined);
  };
  const start = (isUploadOnly: boolean, opener: HTMLElement) => {
    if (policy.requiresPassword) setAsked({ isUploadOnly, opener });
    else if (!create.isPending) create.mutate({ isUploadOnly });
  };
  const form =
    asked === undefined ? (
      <Problem error={create.error} />
    ) : (
      <PasswordForm
        verb="Create the link"
        hint="Tell it to your visitors in another way than the link."
        onSave={(password) => create.mutateAsync({ isUploadOnly: asked.isUploadOnly, password })}
        onClose={close}
      />
    );
  return { start, form };
}

interface LinkCardProps {
  readonly entry: Linked;
  /** The link, or undefined for the card whose switch creates one. */
  readonly link: Link | undefined;
  readonly policy: LinkPolicy;
}

function LinkCard({ entry, link, policy }: LinkCardProps): ReactNode {
  const titleId = useId();
  const toggle = useRef<HTMLButtonElement>(null);
  const [isEnding, setEnding] = useState(false);
  const newLink = useNewLink(entry, policy);
  const Icon = link?.isUploadOnly === true ? Inbox : Link2;
  const title = link === undefined ? "Share by link" : titleOf(link);
  const closeQuestion = () => {
    setEnding(false);
    toggle.current?.focus();
  };
  return (
    <div className={styles["card"]} role="group" aria-labelledby={titleId}>
      <div className={styles["head"]}>
        <span className={styles["symbol"]} data-on={link !== undefined && obstacleOf(link) === ""}>
          <Icon size={18} aria-hidden />
        </span>
        <div className={styles["words"]}>
          <p id={titleId}>{title}</p>
          {link === undefined ? <p className={styles["note"]}>For people without an account</p> : <Usage link={link} />}
        </div>
        <button
          ref={toggle}
          type="button"
          role="switch"
          className={styles["toggle"]}
          aria-checked={link !== undefined}
          aria-labelledby={titleId}
          disabled={link === undefined && policy.isForbidden}
          onClick={({ currentTarget }) =>
            link === undefined ? newLink.start(false, currentTarget) : setEnding(!isEnding)
          }
        />
      </div>
      {newLink.form}
      {link !== undefined && (
        <div key={link.linkId} className={styles["card"]}>
          {isEnding && <RevokeQuestion link={link} onClose={closeQuestion} />}
          {obstacleOf(link) !== "" && <p className={styles["obstacle"]}>{obstacleOf(link)}.</p>}
          {isStopped(link) && <TakeOver link={link} />}
          <LinkAddress address={link.address} />
          <LinkSettings link={link} policy={policy} />
          {link.visitCount > 0 && <LinkVisits link={link} />}
        </div>
      )}
    </div>
  );
}

function Usage({ link }: { readonly link: Link }): ReactNode {
  return <p className={styles["note"]}>{usageOf(link, useNow())}</p>;
}

function TakeOver({ link: { linkId, creator } }: { readonly link: Link }): ReactNode {
  const takeOver = useLinkChange((requestId) => links.takeOverLink({ requestId, linkId }));
  return (
    <div className={styles["form"]}>
      <div className={styles["buttons"]}>
        <Button onClick={() => takeOver.isPending || takeOver.mutate()}>Take over this link</Button>
      </div>
      <p className={styles["note"]}>
        It was created by {nameOf(creator)}. If you take it over, it works again for everyone who knows its URL.
      </p>
      <Problem error={takeOver.error} />
    </div>
  );
}

/** Asks before revoking a link. That cannot be undone, because a new link has a different URL. */
function RevokeQuestion({ link, onClose }: { readonly link: Link; readonly onClose: () => void }): ReactNode {
  const remove = useLinkChange(async (requestId) => {
    await links.removeLink({ requestId, linkId: link.linkId });
    onClose();
  });
  return (
    <div className={styles["form"]}>
      <p role="alert">End this link? Its address stops working at once, and permanently.</p>
      <div className={styles["buttons"]}>
        <Button look="danger" autoFocus onClick={() => remove.isPending || remove.mutate()}>
          End the link
        </Button>
        <Button onClick={onClose}>Keep it</Button>
      </div>
      <Problem error={remove.error} />
    </div>
  );
}

function InheritedLink({ link }: { readonly link: Link }): ReactNode {
  const obstacle = obstacleOf(link);
  return (
    <div className={styles["head"]}>
      <span className={styles["symbol"]} data-on={obstacle === ""}>
        <FolderUp size={18} aria-hidden />
      </span>
      <div className={styles["words"]}>
        <p>The link to “{link.entryName}” includes this</p>
        <p className={styles["note"]}>{obstacle || "To change or end it, open the sharing of that folder"}</p>
      </div>
    </div>
  );
}

function AddLinkButtons({ entry, policy, hasFirst }: Omit<LinkCardProps, "link"> & { hasFirst: boolean }): ReactNode {
  const { start, form } = useNewLink(entry, policy);
  if (!hasFirst && entry.kind === "file") return null;
  return (
    <div className={styles["card"]}>
      <div className={styles["further"]}>
        {hasFirst && (
          <Button look="quiet" onClick={({ currentTarget }) => start(false, currentTarget)}>
            <Plus size={16} aria-hidden />
            Another link
          </Button>
        )}
        {entry.kind === "folder" && (
          <Button look="quiet" onClick={({ currentTarget }) => start(true, currentTarget)}>
            <Inbox size={16} aria-hidden />
            Upload-only link
          </Button>
        )}
      </div>
      {form}
    </div>
  );
}

function Problem({ error }: { readonly error: Error | null }): ReactNode {
  return (
    error !== null && (
      <p role="alert" className={styles["problem"]}>
        {problemOf(error)}
      </p>
    )
  );
}
