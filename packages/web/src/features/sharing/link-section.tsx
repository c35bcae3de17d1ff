import { CollectionKind, type Link, type LinkPolicy } from "@holdfast/proto/model/v1/link";
import type { CreateLinkRequest, ListLinksResponse } from "@holdfast/proto/sharing/v1/links";
import { Globe, Inbox, Link2, LockKeyhole, Plus } from "lucide-react";
import { useImperativeHandle, useRef, useState, type ReactNode, type Ref, type RefObject } from "react";
import { t } from "../../lib/i18n.ts";
import { demandsOf, isStopped, obstacleOf } from "../../lib/link-words.ts";
import { randomHex } from "../../lib/random.ts";
import { Button } from "../../ui/button.tsx";
import { afterUnsavedInput } from "../../ui/unsaved-input.ts";
import { requireRequestable } from "../files/vault/plain-folders.ts";
import { CopyLinkRow } from "./copy-link.tsx";
import { InheritedLink, ItemLink } from "./inherited-links.tsx";
import { LinkAccessMenu } from "./link-access-menu.tsx";
import { LinkAddress } from "./link-address.tsx";
import { links, useLinkChange, useLinks } from "./link-client.ts";
import { Problem, TakeOver, Usage } from "./link-parts.tsx";
import styles from "./link-section.module.css";
import { defaultEndMs, LinkSettings, PasswordForm } from "./link-settings.tsx";
import { LinkVisits } from "./link-visits.tsx";
import { PublicAccessCard } from "./public-bucket.tsx";

interface Linked {
  readonly id: number;
  readonly kind: "folder" | "file" | "collection";
}

interface LinkSectionProps {
  readonly entry: Linked;
  /** False for an editor, who does not see the links that other people created. */
  readonly seesAllLinks: boolean;
  /** Receives a function that chooses "Anyone with the link". */
  readonly makePublic: Ref<() => void>;
}

/**
 * The part of the share dialog where owners and managers see the public links of an entry and of its parent folders.
 * Editors who may create links see only their own.
 */
export function LinkSection(props: LinkSectionProps): ReactNode {
  const { data, error } = useLinks(props.entry.id);
  return <LinkCards {...props} data={data} error={error} />;
}

interface LinkCardsProps extends LinkSectionProps {
  readonly data: Pick<ListLinksResponse, "links" | "inheritedLinks" | "policy"> | undefined;
  readonly error: Error | null;
}

/** Shows the links of an entry or of a collection. */
export function LinkCards({ data, error, ...props }: LinkCardsProps): ReactNode {
  const { entry } = props;
  const policy = data?.policy;
  const [own = [], inherited = []] = [data?.links, data?.inheritedLinks].map((all) =>
    all?.filter(({ bucket }) => bucket === undefined),
  );
  const readable = own.filter(({ isUploadOnly }) => !isUploadOnly);
  const [first] = readable;
  const additional = own.filter((link) => link !== first);
  // Only one card is expanded at a time, so that the dialog has one link to copy.
  const [chosenId, setChosenId] = useState<bigint>();
  const expanded =
    chosenId === undefined ? (first ?? additional[0]) : (additional.find(({ linkId }) => linkId === chosenId) ?? first);
  const expand = (link: Link | undefined) => setChosenId(link?.linkId ?? 0n);
  const menu = useRef<HTMLButtonElement>(null);
  const cardOf = (link: Link | undefined) => ({ menu, isExpanded: link === expanded, onExpand: () => expand(link) });
  return (
    <section className={styles.section} aria-label={t("Public links")} aria-busy={data === undefined && error === null}>
      {data !== undefined && policy !== undefined && (
        <>
          {[...data.links, ...data.inheritedLinks].map(
            (link) =>
              link.bucket && <PublicAccessCard key={link.linkId} entryId={entry.id} link={link} bucket={link.bucket} />,
          )}
          <MainCard
            {...props}
            readable={readable}
            hasOtherAccess={data.inheritedLinks.length > 0 || data.links.length > own.length}
            policy={policy}
            {...cardOf(first)}
          />
          {additional.map((link) => (
            <AdditionalCard key={link.linkId} link={link} policy={policy} {...cardOf(link)} />
          ))}
          {inherited.map((link) =>
            link.itemOfCollectionId === undefined ? (
              <InheritedLink key={link.linkId} link={link} />
            ) : (
              <ItemLink key={link.linkId} link={link} isOfParent={Number(link.entryId) !== entry.id} menu={menu} />
            ),
          )}
          {!policy.isForbidden && (
            <AddLinkButtons entry={entry} policy={policy} hasFirst={first !== undefined} onCreated={expand} />
          )}
          {demandsOf(policy) !== "" && <p className={styles.note}>{demandsOf(policy)}</p>}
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
    <section className={styles.section} aria-label={t("Your links")}>
      {data?.links.map((link) => (
        <div key={link.linkId} className={styles.card}>
          <p>{titleOf(link)}</p>
          <p className={styles.note}>
            {t(
              "You created this link before you moved the item here. The link stops working if you lose permission to edit the item.",
            )}
          </p>
          {obstacleOf(link) !== "" && <p className={styles.obstacle}>{obstacleOf(link)}.</p>}
          <LinkAddress address={link.address} />
          <div className={styles.buttons}>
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

function titleOf(link: Link): string {
  return link.hasPassword ? t("{access} (password required)", { access: accessOf(link) }) : accessOf(link);
}

function accessOf({ isUploadOnly, allowsComments, allowsUploads }: Link): string {
  if (allowsUploads && allowsComments) return t("Anyone with the link can view, download, upload and comment");
  if (allowsUploads) return t("Anyone with the link can view, download and upload");
  if (allowsComments) return t("Anyone with the link can view, download and comment");
  return isUploadOnly ? t("Anyone with the link can upload files") : t("Anyone with the link can view and download");
}

type LinkTarget = Partial<Pick<CreateLinkRequest, "entryId" | "collectionId" | "entryIds" | "name">>;

function targetOf({ id, kind }: Linked): LinkTarget {
  return kind === "collection" ? { collectionId: BigInt(id) } : { entryId: BigInt(id) };
}

/**
 * Creates a link that satisfies the policy. If the policy requires an expiry date, one is chosen automatically. If it
 * requires a password, `form` asks for one.
 */
export function useNewLink(target: LinkTarget, policy: LinkPolicy, onCreated: (link: Link | undefined) => void) {
  const [asked, setAsked] = useState<{ readonly isUploadOnly: boolean; readonly opener: HTMLElement | null }>();
  const create = useLinkChange(async (requestId, settings: { isUploadOnly: boolean; password?: string }) => {
    if (settings.isUploadOnly) await requireRequestable(Number(target.entryId));
    const expiresAtMs = BigInt(policy.requiresExpiry ? defaultEndMs(policy) : 0);
    // A link to thousands of items takes a while.
    const options = target.entryId === undefined ? { timeoutMs: 0 } : {};
    const { link } = await links.createLink({ requestId, ...target, expiresAtMs, ...settings }, options);
    onCreated(link);
  });
  const close = () => {
    asked?.opener?.focus();
    setAsked(undefined);
  };
  const start = (isUploadOnly: boolean, opener: HTMLElement | null) =>
    afterUnsavedInput(() => {
      if (policy.requiresPassword) setAsked({ isUploadOnly, opener });
      else if (!create.isPending) create.mutate({ isUploadOnly });
    });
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
  return { start, form, isPending: create.isPending };
}

interface CardProps {
  readonly policy: LinkPolicy;
  /** The button of the "Link access" menu. It receives the focus after a link is revoked. */
  readonly menu: RefObject<HTMLButtonElement | null>;
  readonly isExpanded: boolean;
  readonly onExpand: () => void;
}

interface MainCardProps extends CardProps, LinkSectionProps {
  /** The entry's own links that can read it. The card shows the first one, and "Only people with access" revokes all. */
  readonly readable: readonly Link[];
  /** Whether a public bucket, or a link to a parent folder or a collection, includes the entry. */
  readonly hasOtherAccess: boolean;
}

/** The choice between the link for people with access and a public link. */
function MainCard(props: MainCardProps): ReactNode {
  const { entry, readable, policy, menu, isExpanded, onExpand } = props;
  const [link] = readable;
  const [isRevoking, setRevoking] = useState(false);
  const newLink = useNewLink(targetOf(entry), policy, onExpand);
  useImperativeHandle(props.makePublic, () => () => {
    menu.current?.focus();
    if (link === undefined) newLink.start(false, menu.current);
  });
  const closeQuestion = () => {
    setRevoking(false);
    menu.current?.focus();
  };
  const Icon = link === undefined ? LockKeyhole : Globe;
  return (
    <div className={styles.card} role="group" aria-label={t("Link access")}>
      <div className={styles.head}>
        <span className={styles.symbol} data-on={link !== undefined && obstacleOf(link) === ""}>
          <Icon size={18} aria-hidden />
        </span>
        <div className={styles.words}>
          <p className={styles.note} aria-hidden>
            {t("Link access")}
          </p>
          <LinkAccessMenu
            ref={menu}
            isPublic={link !== undefined}
            isForbidden={policy.isForbidden}
            onToggle={() => (link === undefined ? newLink.start(false, menu.current) : setRevoking(true))}
          />
        </div>
        {!isExpanded && (
          <Button
            look="quiet"
            onClick={() => {
              menu.current?.focus();
              afterUnsavedInput(onExpand);
            }}
          >
            {t("Show link")}
          </Button>
        )}
      </div>
      {newLink.form}
      {link === undefined && isExpanded && entry.kind !== "collection" && <CopyLinkRow entryId={entry.id} />}
      {link !== undefined && isRevoking && (
        <RevokeQuestion revoked={readable} onClose={closeQuestion}>
          {props.hasOtherAccess && (
            <p>
              {t(
                "Public access through a parent folder, an album, a link to several items or an S3 bucket is not affected.",
              )}
            </p>
          )}
          {!props.seesAllLinks && <p>{t("Any links that other people created will keep working.")}</p>}
        </RevokeQuestion>
      )}
      {link !== undefined && <Usage link={link}>{titleOf(link)} · </Usage>}
      {link !== undefined && <LinkDetails key={link.linkId} link={link} policy={policy} isExpanded={isExpanded} />}
    </div>
  );
}

function AdditionalCard({ link, policy, menu, isExpanded, onExpand }: CardProps & { readonly link: Link }): ReactNode {
  const [isRevoking, setRevoking] = useState(false);
  const Icon = link.isUploadOnly ? Inbox : Link2;
  const closeQuestion = () => {
    setRevoking(false);
    menu.current?.focus();
  };
  return (
    <div className={styles.card} role="group" aria-label={titleOf(link)}>
      <div className={styles.head}>
        <span className={styles.symbol} data-on={obstacleOf(link) === ""}>
          <Icon size={18} aria-hidden />
        </span>
        <div className={styles.words}>
          <p>{titleOf(link)}</p>
          <Usage link={link} />
        </div>
        <Button look="quiet" onClick={() => (isExpanded ? setRevoking(true) : afterUnsavedInput(onExpand))}>
          {isExpanded ? t("Revoke…") : t("Show link")}
        </Button>
      </div>
      {isRevoking && <RevokeQuestion revoked={[link]} onClose={closeQuestion} />}
      <LinkDetails link={link} policy={policy} isExpanded={isExpanded} />
    </div>
  );
}

function LinkDetails({
  link,
  policy,
  isExpanded,
}: Pick<CardProps, "policy" | "isExpanded"> & { readonly link: Link }): ReactNode {
  const obstacle = obstacleOf(link) !== "" && <p className={styles.obstacle}>{obstacleOf(link)}.</p>;
  if (!isExpanded) return obstacle;
  return (
    <>
      {obstacle}
      {isStopped(link) && link.collectionKind === CollectionKind.UNSPECIFIED && <TakeOver link={link} />}
      <LinkAddress address={link.address} />
      <LinkSettings link={link} policy={policy} />
      {link.visitCount > 0 && <LinkVisits link={link} />}
    </>
  );
}

interface RevokeQuestionProps {
  readonly revoked: readonly Link[];
  readonly onClose: () => void;
  /** Describes the public access that will remain. */
  readonly children?: ReactNode;
}

/**
 * Asks for confirmation before revoking links. Revoking cannot be undone, because a new link would have a different
 * URL.
 */
function RevokeQuestion({ revoked, onClose, children }: RevokeQuestionProps): ReactNode {
  const count = revoked.length;
  const remove = useLinkChange(async () => {
    for (const { linkId } of revoked) await links.removeLink({ requestId: randomHex(), linkId });
    onClose();
  });
  return (
    <div className={styles.form}>
      <div role="alert">
        <p>
          {t(
            "{count, plural, one {Revoke this link? It will} other {Revoke all # links that can open this item? They will}} stop working immediately. This cannot be undone.",
            { count },
          )}
        </p>
        {children}
      </div>
      <div className={styles.buttons}>
        <Button look="danger" autoFocus onClick={() => remove.isPending || remove.mutate()}>
          {count === 1 ? t("Revoke link") : t("Revoke links")}
        </Button>
        <Button onClick={onClose}>{count === 1 ? t("Keep link") : t("Keep links")}</Button>
      </div>
      <Problem error={remove.error} />
    </div>
  );
}

interface AddLinkButtonsProps {
  readonly entry: Linked;
  readonly policy: LinkPolicy;
  readonly hasFirst: boolean;
  readonly onCreated: (link: Link | undefined) => void;
}

function AddLinkButtons({ entry, policy, hasFirst, onCreated }: AddLinkButtonsProps): ReactNode {
  const { start, form } = useNewLink(targetOf(entry), policy, onCreated);
  if (!hasFirst && entry.kind !== "folder") return null;
  return (
    <div className={styles.card}>
      <div className={styles.further}>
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
