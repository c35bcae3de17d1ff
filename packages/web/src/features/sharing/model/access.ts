import type { Share } from "@holdfast/proto/master/v1/master";
import { ProfileKind, type Profile, type Role } from "@holdfast/proto/model/v1/model";
import { formatItems } from "../../../lib/format.ts";
import { capitalized, formatRole, nameOf } from "../../../lib/profile-words.ts";

/** All that a person or a group has on an entry. */
export interface Access {
  readonly grantee: Profile;
  /** The stronger of the two below. */
  readonly role: number;
  /** That of the entry's own share; 0 = none. */
  readonly ownRole: Role;
  /** The strongest share of a folder above; of equal ones the nearest. */
  readonly inherited: Share | undefined;
}

/** One element for each grantee of the shares that reach an entry, by name. */
export function accessOf(shares: readonly Share[]): Access[] {
  const all = new Map<bigint, Access>();
  for (const share of shares) {
    const { grantee, isInherited } = share;
    if (grantee === undefined) continue;
    const known = all.get(grantee.id) ?? { grantee, role: 0, ownRole: 0, inherited: undefined };
    const isStronger = known.inherited === undefined || share.role > known.inherited.role;
    all.set(grantee.id, {
      grantee,
      role: Math.max(known.role, share.role),
      ownRole: isInherited ? known.ownRole : share.role,
      inherited: isInherited && isStronger ? share : known.inherited,
    });
  }
  const collator = new Intl.Collator("en", { numeric: true });
  return [...all.values()].sort((one, other) => collator.compare(nameOf(one.grantee), nameOf(other.grantee)));
}

/** Where a role comes from; empty if only from the entry's own share. */
export function explainAccess({ ownRole, inherited }: Access): string {
  if (inherited === undefined) return "";
  const folder = inherited.entryName === "" ? "a folder above" : `“${inherited.entryName}”`;
  const inheritedRole: number = inherited.role;
  if (ownRole > inheritedRole) return `Given here, and stronger than “${formatRole(inheritedRole)}” from ${folder}`;
  const reason = `${capitalized(formatRole(inheritedRole))}, because ${folder} is shared with them`;
  return ownRole > 0 && ownRole < inheritedRole
    ? `${reason}. That is stronger than “${formatRole(ownRole)}” here`
    : reason;
}

/** The line below a name: the address, or what it is if not a person. */
export function describeProfile({ kind, name, email, memberCount, isDisabled }: Profile): string {
  if (kind === ProfileKind.GROUP) return `Group · ${formatItems(memberCount, "member")}`;
  if (kind === ProfileKind.TEAM) return "Team folder";
  return [name !== "" && email, isDisabled && "account disabled"].filter(Boolean).join(" · ");
}

/** The e-mail addresses in a text, such as the recipients of a mail or a column of a spreadsheet; in lower case. */
export function addressesIn(text: string): string[] {
  const words = text.toLowerCase().split(/[\s,;:<>()"]+/);
  return [...new Set(words.filter((word) => /^[^@]+@[^@]+$/.test(word)))];
}
