import { searchForm } from "@holdfast/base";
import { ProfileKind, type Profile, type Role } from "@holdfast/proto/model/v1/model";
import { useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { formatRole, nameOf } from "../../lib/profile-words.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Button } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { describeProfile, explainAccess, noRole, type Access } from "./model/access.ts";
import { RoleMenu } from "./role-menu.tsx";
import styles from "./share-dialog.module.css";
import type { EntryAccess } from "./use-access.ts";

/** The number of rows shown at first, and added by each "Show more". */
const pageRows = 50;
/** A list with more rows than this gets a search field. */
const unfilteredMax = 10;

interface AccessListProps {
  readonly access: EntryAccess;
  /**
   * Changes a person's role. Passing `noRole` removes their share on this item. The callback is undefined if the user
   * may not share the item.
   */
  readonly onChange: ((access: Access, role: Role) => void) | undefined;
}

/** Lists the owner and everyone who has access, with each role and the share that grants it. */
export function AccessList({ access: { owner, others }, onChange }: AccessListProps): ReactNode {
  const [typed, setTyped] = useState("");
  const [shownCount, setShownCount] = useState(pageRows);
  const isLong = others.length > unfilteredMax;
  const wanted = isLong ? searchForm(typed.trim()) : "";
  const matching = others.filter(({ grantee }) => searchForm(`${grantee.name} ${grantee.email}`).includes(wanted));
  const hasGroup = others.some(({ grantee }) => grantee.kind === ProfileKind.GROUP);
  return (
    <>
      {isLong && (
        <input
          type="search"
          className={styles["filter"]}
          aria-label={t("Search people and groups with access")}
          placeholder={t("Search {count, number} people and groups", { count: others.length })}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
      )}
      <div className={styles["people"]} role="group" aria-label={t("Who has access")} tabIndex={onChange ? -1 : 0}>
        <ul>
          {owner !== undefined && wanted === "" && <Row profile={owner}>{t("owner")}</Row>}
          {matching.slice(0, shownCount).map((access) => (
            <Row key={access.grantee.id} profile={access.grantee} note={explainAccess(access)}>
              {onChange === undefined ? formatRole(access.role) : <AccessMenu access={access} onChange={onChange} />}
            </Row>
          ))}
        </ul>
        {matching.length > shownCount && (
          <Button look="quiet" onClick={() => setShownCount(shownCount + pageRows)}>
            {t("Show more ({count, number} left)", { count: matching.length - shownCount })}
          </Button>
        )}
        {wanted !== "" && matching.length === 0 && (
          <p role="status">{t("No person or group with access matches this name.")}</p>
        )}
        {hasGroup && others.length > 1 && (
          <p>{t("A person who is also in a group gets the higher of the two roles.")}</p>
        )}
      </div>
    </>
  );
}

interface RowProps {
  readonly profile: Profile;
  readonly note?: string;
  /** The role, as text or as a menu. */
  readonly children: ReactNode;
}

function Row({ profile, note = "", children }: RowProps): ReactNode {
  const isSelf = useChrome(({ email }) => email === profile.email);
  return (
    <li>
      <Avatar profile={profile} />
      <span className={styles["words"]}>
        {isSelf ? t("You") : nameOf(profile)}
        <small>{isSelf ? profile.email : describeProfile(profile)}</small>
        <small>{note}</small>
      </span>
      <span className={styles["role"]}>{children}</span>
    </li>
  );
}

interface AccessMenuProps {
  readonly access: Access;
  readonly onChange: (access: Access, role: Role) => void;
}

function AccessMenu({ access, onChange }: AccessMenuProps): ReactNode {
  const { grantee, role, ownRole, inherited } = access;
  // The server omits the id of a parent folder that the user cannot see.
  const parentId = Number(inherited?.entryId ?? 0);
  const inheritedRole = inherited?.role ?? noRole;
  const openParent = {
    label: t("Change the sharing of “{folder}”…", { folder: inherited?.entryName ?? "" }),
    onSelect: () => openDialog({ kind: "share", entryId: parentId }),
  };
  const removal = {
    label: inherited === undefined ? t("Remove access") : t("Remove direct access"),
    isDangerous: true,
    onSelect: () => onChange(access, noRole),
  };
  return (
    <RoleMenu
      label={nameOf(grantee)}
      role={role}
      roleMin={inheritedRole}
      isForGuest={grantee.isGuest}
      onChange={(chosen) => onChange(access, chosen)}
      items={[...(parentId === 0 ? [] : [openParent]), ...(ownRole === noRole ? [] : [removal])]}
    />
  );
}
