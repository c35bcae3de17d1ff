import { CollectionKind, type Link } from "@holdfast/proto/model/v1/link";
import { FolderUp, Layers } from "lucide-react";
import type { ReactNode, RefObject } from "react";
import { t } from "../../lib/i18n.ts";
import { obstacleOf } from "../../lib/link-words.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { Button } from "../../ui/button.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { useSession } from "../auth/session.ts";
import { links, useLinkChange } from "./link-client.ts";
import { Problem } from "./link-parts.tsx";
import styles from "./link-section.module.css";

/** Shows that the link of a folder above the entry includes it. */
export function InheritedLink({ link }: { readonly link: Link }): ReactNode {
  const obstacle = obstacleOf(link);
  return (
    <div className={styles.head}>
      <span className={styles.symbol} data-on={obstacle === ""}>
        <FolderUp size={18} aria-hidden />
      </span>
      <div className={styles.words}>
        <p>{t("The public link to “{folder}” includes this item", { folder: link.entryName })}</p>
        <p className={styles.note}>
          {obstacle || t("To change or revoke the link, open the Share dialog of that folder")}
        </p>
      </div>
    </div>
  );
}

interface ItemLinkProps {
  readonly link: Link;
  readonly isOfParent: boolean;
  /** Receives the focus after the item has been taken out of the link. */
  readonly menu: RefObject<HTMLButtonElement | null>;
}

/** Shows that the link of a collection includes the entry, or a folder above it. */
export function ItemLink({ link, isOfParent, menu }: ItemLinkProps): ReactNode {
  const { linkId, creator, collectionKind, entryName } = link;
  const isOwn = useSession(({ signedIn }) => signedIn?.email === creator?.email);
  const remove = useLinkChange(async (requestId) => {
    await links.removeLink({ requestId, linkId });
    menu.current?.focus();
  });
  const title =
    collectionKind === CollectionKind.ALBUM
      ? t("The public link to an album includes “{name}”", { name: entryName })
      : t("A public link to several items includes “{name}”", { name: entryName });
  const manage = () => openDialog({ kind: "collection", collectionId: Number(link.itemOfCollectionId) });
  return (
    <div className={styles.card} role="group" aria-label={title}>
      <div className={styles.head}>
        <span className={styles.symbol} data-on={obstacleOf(link) === ""}>
          <Layers size={18} aria-hidden />
        </span>
        <div className={styles.words}>
          <p>{title}</p>
          <p className={styles.note}>{obstacleOf(link) || t("Created by {name}", { name: nameOf(creator) })}</p>
        </div>
      </div>
      <div className={styles.buttons}>
        {isOwn && <Button onClick={manage}>{t("Show link")}</Button>}
        {!isOfParent && (
          <Button onClick={() => remove.isPending || remove.mutate()}>{t("Remove from that link")}</Button>
        )}
      </div>
      <Problem error={remove.error} />
    </div>
  );
}
