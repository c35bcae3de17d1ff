import { ProfileKind, type Profile, type Role } from "@holdfast/proto/model/v1/model";
import { useState, type ReactNode } from "react";
import { formatCount } from "../../lib/format.ts";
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
/** A longer list has a field that filters it. */
const unfilteredMax = 10;

interface AccessListProps {
  readonly access: EntryAccess;
  /** Changes a role; `noRole` removes the entry's own share. It is undefined if the user may not share. */
  readonly onChange: ((one: Access, role: Role) => void) | undefined;
}

/** The owner and all who have access, each with the role and where it comes from. */
export function AccessList({ access: { owner, others }, onChange }: AccessListProps): ReactNode {
  const [typed, setTyped] = useState("");
  const [shownCount, setShownCount] = useState(pageRows);
  const isLong = others.length > unfilteredMax;
  const wanted = isLong ? typed.trim().toLowerCase() : "";
  const matching = others.filter(({ grantee }) => `${grantee.name} ${grantee.email}`.toLowerCase().includes(wanted));
  const hasGroup = others.some(({ grantee }) => grantee.kind === ProfileKind.GROUP);
  return (
    <>
      {isLong && (
        <input
          type="search"
          className={styles["filter"]}
          aria-label="Find among those who have access"
          placeholder={`Find among ${formatCount(others.length)} who have access`}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
      )}
      <div className={styles["people"]} role="group" aria-label="Who has access" tabIndex={onChange ? -1 : 0}>
        <ul>
          {owner !== undefined && wanted === "" && <Row profile={owner}>owner</Row>}
          {matching.slice(0, shownCount).map((one) => (
            <Row key={one.grantee.id} profile={one.grantee} note={explainAccess(one)}>
              {onChange === undefined ? formatRole(one.role) : <AccessMenu one={one} onChange={onChange} />}
            </Row>
          ))}
        </ul>
        {matching.length > shownCount && (
          <Button look="quiet" onClick={() => setShownCount(shownCount + pageRows)}>
            Show more ({formatCount(matching.length - shownCount)} left)
          </Button>
        )}
        {wanted !== "" && matching.length === 0 && <p role="status">Nobody with such a name has a share.</p>}
        {hasGroup && others.length > 1 && <p>If somebody is also in a group, the stronger role counts.</p>}
      </div>
    </>
  );
}

interface RowProps {
  readonly profile: Profile;
  readonly note?: string;
  /** The role. */
  readonly children: ReactNode;
}

function Row({ profile, note = "", children }: RowProps): ReactNode {
  const isSelf = useChrome(({ email }) => email === profile.email);
  return (
    <li>
      <Avatar profile={profile} />
      <span className={styles["words"]}>
        {isSelf ? "You" : nameOf(profile)}
        <small>{isSelf ? profile.email : describeProfile(profile)}</small>
        <small>{note}</small>
      </span>
      <span className={styles["role"]}>{children}</span>
    </li>
  );
}

interface AccessMenuProps {
  readonly one: Access;
  readonly onChange: (one: Access, role: Role) => void;
}

function AccessMenu({ one, onChange }: AccessMenuProps): ReactNode {
  const { grantee, role, ownRole, inherited } = one;
  // The server omits the id of a parent folder that the user cannot see.
  const entryId = Number(inherited?.entryId ?? 0);
  const inheritedRole: number = inherited?.role ?? noRole;
  const openParent = {
    label: `Change it at “${inherited?.entryName}”…`,
    onSelect: () => openDialog({ kind: "share", entryId }),
  };
  const removal = {
    label: inherited === undefined ? "Remove access" : "Remove the share given here",
    isDangerous: true,
    onSelect: () => onChange(one, noRole),
  };
  return (
    <RoleMenu
      label={nameOf(grantee)}
      role={role}
      roleMin={inheritedRole}
      onChange={(chosen) => onChange(one, chosen)}
      items={[...(entryId === 0 ? [] : [openParent]), ...(ownRole === noRole ? [] : [removal])]}
    />
  );
}
