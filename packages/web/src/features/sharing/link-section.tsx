import type { Link, LinkPolicy } from "@holdfast/proto/model/v1/link";
import { FolderUp, Inbox, Link2, Plus } from "lucide-react";
import { useId, useRef, useState, type ReactNode, type RefObject } from "react";
import { t, tRich } from "../../lib/i18n.ts";
import { demandsOf, isStopped, obstacleOf } from "../../lib/link-words.ts";
import { Button } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { LinkAddress } from "./link-address.tsx";
import { links, useLinkChange, useLinks } from "./link-client.ts";
import { Problem, TakeOver, Usage } from "./link-parts.tsx";
import styles from "./link-section.module.css";
import { defaultEndMs, LinkSettings, PasswordForm } from "./link-settings.tsx";
import { LinkVisits } from "./link-visits.tsx";
import { PublicAccessCard } from "./public-bucket.tsx";

interface Linked {
  readonly id: number;
  readonly kind: "folder" | "file";
}

/**
 * The part of the share dialog where owners and managers see the public links of an entry and of its parent folders.
 * Editors who may create links see only their own.
 */
export function LinkSection({ entry }: { readonly entry: Linked }): ReactNode {
  const { data, error } = useLinks(entry.id);
  const policy = data?.policy;
  const [own = [], inherited = []] = [data?.links, data?.inheritedLinks].map((all) =>
    all?.filter(({ bucket }) => bucket === undefined),
  );
  // The first card is rendered even without a link, so that its switch keeps the focus when a link is created.
  const first = own.find(({ isUploadOnly }) => !isUploadOnly);
  return (
    <section
      className={styles["section"]}
      aria-label={t("Public links")}
      aria-busy={data === undefined && error === null}
    >
      {data !== undefined && policy !== undefined && (
        <>
          {[...data.links, ...data.inheritedLinks].map(
            (link) =>
              link.bucket && <PublicAccessCard key={link.linkId} entryId={entry.id} link={link} bucket={link.bucket} />,
          )}
          <LinkCard entry={entry} link={first} policy={policy} />
          {own.map(
            (link) => link !== first && <LinkCard key={link.linkId} entry={entry} link={link} policy={policy} />,
          )}
          {inherited.map((link) => (
            <InheritedLink key={link.linkId} link={link} />
          ))}
          {!policy.isForbidden && <AddLinkButtons entry={entry} policy={policy} hasFirst={first !== undefined} />}
          <p className={styles["note"]}>
            {tRich("Learn more about <people>sharing with people</people> and <links>public links</links>.", {
              people: (text) => <HelpLink page="how-to/share-files">{text}</HelpLink>,
              links: (text) => <HelpLink page="how-to/share-with-a-link">{text}</HelpLink>,
            })}
          </p>
          {demandsOf(policy) !== "" && <p className={styles["note"]}>{demandsOf(policy)}</p>}
        </>
      )}
      <Problem error={error} />
    </section>
  );
}

interface CarriedLinksProps {
  readonly entryId: number;
  /** The element that receives the focus after a link is revoked. */
  readonly popup: RefObject<HTMLElement | null>;
}

/**
 * Lists the links that the user created for an item before moving it into another owner's folder. The user can revoke
 * these links, but cannot change them.
 */
export function CarriedLinks({ entryId, popup }: CarriedLinksProps): ReactNode {
  const { data, error } = useLinks(entryId);
  const revoke = useLinkChange(async (requestId, linkId: bigint) => {
    await links.removeLink({ requestId, linkId });
    popup.current?.focus();
  });
  if (data?.links.length === 0) return null;
  return (
    <section className={styles["section"]} aria-label={t("Your links")}>
      {data?.links.map((link) => (
        <div key={link.linkId} className={styles["card"]}>
          <p>
            {titleOf(link)}
            {link.hasPassword && ` · ${t("Password set")}`}
          </p>
          <p className={styles["note"]}>
            {t(
              "You created this link before you moved the item here. The link stops working if you lose permission to edit the item.",
            )}
          </p>
          {obstacleOf(link) !== "" && <p className={styles["obstacle"]}>{obstacleOf(link)}.</p>}
          <LinkAddress address={link.address} />
          <div className={styles["buttons"]}>
            <Button onClick={() => revoke.isPending || revoke.mutate(link.linkId)}>
              {t("Revoke link permanently")}
            </Button>
          </div>
        </div>
      ))}
      <Problem error={error ?? revoke.error} />
    </section>
  );
}

function titleOf({ isUploadOnly, allowsComments }: Link): string {
  if (allowsComments) return t("Anyone with the link can view, download and comment");
  return isUploadOnly ? t("Anyone with the link can upload files") : t("Anyone with the link can view and download");
}

/**
 * Creates a link that satisfies the policy. If the policy requires an expiry date, one is chosen automatically. If it
 * requires a password, `form` asks for one.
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
        verb={t("Create link")}
        hint={t("Send the password to your visitors separately from the link.")}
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
  const [isRevoking, setRevoking] = useState(false);
  const newLink = useNewLink(entry, policy);
  const Icon = link?.isUploadOnly === true ? Inbox : Link2;
  const title = link === undefined ? t("Create a public link") : titleOf(link);
  const closeQuestion = () => {
    setRevoking(false);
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
          {link === undefined ? (
            <p className={styles["note"]}>{t("Share with people who don’t have an account")}</p>
          ) : (
            <Usage link={link} />
          )}
        </div>
        <button
          ref={toggle}
          type="button"
          role="switch"
          data-link-switch
          className={styles["toggle"]}
          aria-checked={link !== undefined}
          aria-labelledby={titleId}
          disabled={link === undefined && policy.isForbidden}
          onClick={({ currentTarget }) =>
            link === undefined ? newLink.start(false, currentTarget) : setRevoking(!isRevoking)
          }
        />
      </div>
      {newLink.form}
      {link !== undefined && (
        <div key={link.linkId} className={styles["card"]}>
          {isRevoking && <RevokeQuestion link={link} onClose={closeQuestion} />}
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

/**
 * Asks for confirmation before revoking a link. Revoking cannot be undone, because a new link would have a different
 * URL.
 */
function RevokeQuestion({ link, onClose }: { readonly link: Link; readonly onClose: () => void }): ReactNode {
  const remove = useLinkChange(async (requestId) => {
    await links.removeLink({ requestId, linkId: link.linkId });
    onClose();
  });
  return (
    <div className={styles["form"]}>
      <p role="alert">{t("Revoke this link? It will stop working immediately. This cannot be undone.")}</p>
      <div className={styles["buttons"]}>
        <Button look="danger" autoFocus onClick={() => remove.isPending || remove.mutate()}>
          {t("Revoke link")}
        </Button>
        <Button onClick={onClose}>{t("Keep link")}</Button>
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
        <p>{t("The public link to “{folder}” includes this item", { folder: link.entryName })}</p>
        <p className={styles["note"]}>
          {obstacle || t("To change or revoke the link, open the Share dialog of that folder")}
        </p>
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
            {t("Add another link")}
          </Button>
        )}
        {entry.kind === "folder" && (
          <Button look="quiet" onClick={({ currentTarget }) => start(true, currentTarget)}>
            <Inbox size={16} aria-hidden />
            {t("Upload-only link")}
          </Button>
        )}
      </div>
      {form}
    </div>
  );
}
