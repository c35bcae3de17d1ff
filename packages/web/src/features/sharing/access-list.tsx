import { roles, searchForm } from "@holdfast/base";
import { ShareMode } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, type Profile, type Role } from "@holdfast/proto/model/v1/model";
import { useRef, useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { formatRole, nameOf } from "../../lib/profile-words.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Button } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { setShares } from "./add-form.tsx";
import { ExpiryForm } from "./expiry-form.tsx";
import { describeExpiry, describeProfile, explainAccess, noRole, type Access } from "./model/access.ts";
import { RoleMenu } from "./role-menu.tsx";
import styles from "./share-dialog.module.css";
import { reloadAccess, type EntryAccess } from "./use-access.ts";

/** The number of rows shown at first, and added by each "Show more". */
const pageRows = 50;
/** A list with more rows than this gets a search field. */
const unfilteredMax = 10;

interface AccessListProps {
  readonly entryId: number;
  readonly access: EntryAccess;
  /** Whether the user may change all shares. An editor may change only the guests that they invited. */
  readonly mayShare: boolean;
  /** Changes a person's role. Passing `noRole` removes their share on this item. */
  readonly onChange: (access: Access, role: Role) => void;
}

/** Lists the owner and everyone who has access, with each role and the share that grants it. */
export function AccessList({
  entryId,
  access: { owner, others, mayLink },
  mayShare,
  onChange,
}: AccessListProps): ReactNode {
  const ownEmail = useChrome(({ email }) => email);
  const mayChange = ({ own }: Access) =>
    mayShare || (mayLink && own?.isByEditor === true && own.sharedBy?.email === ownEmail);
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
          className={styles.filter}
          aria-label={t("Search people and groups with access")}
          placeholder={t("Search {count, number} people and groups", { count: others.length })}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
      )}
      <div className={styles.people} role="group" aria-label={t("Who has access")} tabIndex={mayShare ? -1 : 0}>
        <ul>
          {owner !== undefined && wanted === "" && <Row profile={owner}>{t("owner")}</Row>}
          {matching.slice(0, shownCount).map((access) =>
            mayChange(access) ? (
              <ChangeableRow key={access.grantee.id} entryId={entryId} access={access} onChange={onChange} />
            ) : (
              <Row key={access.grantee.id} profile={access.grantee} access={access}>
                {formatRole(access.role)}
              </Row>
            ),
          )}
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
  readonly access?: Access;
  /** A form that is shown below the row. */
  readonly form?: ReactNode;
  /** The role, as text or as a menu. */
  readonly children: ReactNode;
}

function Row({ profile, access, form, children }: RowProps): ReactNode {
  const isSelf = useChrome(({ email }) => email === profile.email);
  return (
    <li>
      <Avatar profile={profile} />
      <span className={styles.words}>
        {isSelf ? t("You") : nameOf(profile)}
        <small>{isSelf ? profile.email : describeProfile(profile)}</small>
        <small>{access && explainAccess(access)}</small>
        <small>{describeExpiry((access?.own ?? access?.inherited)?.expiresAtMs)}</small>
      </span>
      <span className={styles.role}>{children}</span>
      {form}
    </li>
  );
}

interface ChangeableRowProps extends Pick<AccessListProps, "entryId" | "onChange"> {
  readonly access: Access;
}

function ChangeableRow({ entryId, access, onChange }: ChangeableRowProps): ReactNode {
  const { grantee, role, ownRole, own, inherited } = access;
  const [isEditingExpiry, setEditingExpiry] = useState(false);
  const menuButton = useRef<HTMLButtonElement>(null);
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
  const expiry = {
    label: own?.expiresAtMs === undefined ? t("Set expiry date…") : t("Change expiry date…"),
    onSelect: () => setEditingExpiry(true),
  };
  const form = isEditingExpiry && own !== undefined && (
    <ExpiryForm
      subject="share"
      savedMs={Number(own.expiresAtMs ?? 0)}
      onSave={(expiresAtMs) =>
        setShares(entryId, [grantee], { mode: ShareMode.CHANGE, role: noRole, expiresAtMs }).then(reloadAccess)
      }
      onClose={() => {
        setEditingExpiry(false);
        menuButton.current?.focus();
      }}
    />
  );
  const ownItems = ownRole === roles.manager ? [removal] : [expiry, removal];
  return (
    <Row profile={grantee} access={access} form={form}>
      <RoleMenu
        ref={menuButton}
        label={nameOf(grantee)}
        role={role}
        roleMin={inheritedRole}
        isForGuest={grantee.isGuest}
        onChange={(chosen) => onChange(access, chosen)}
        items={[...(parentId === 0 ? [] : [openParent]), ...(ownRole === noRole ? [] : ownItems)]}
      />
    </Row>
  );
}
