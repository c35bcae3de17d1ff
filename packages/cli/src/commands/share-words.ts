import { didYouMean, HoldfastError, normaliseGranteeName, roleName } from "@holdfast/base";
import type { Share } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";

/** A person, a group or a team folder for `--json`; `null` for an account that was removed. */
export function profileDocument(profile: Profile | undefined): Record<string, unknown> | null {
  if (profile === undefined) return null;
  const { kind, name, email, memberCount, isDisabled } = profile;
  if (kind === ProfileKind.PERSON) return { kind: "person", email, name, isDisabled };
  return kind === ProfileKind.GROUP ? { kind: "group", name, memberCount } : { kind: "teamFolder", name };
}

/** The same for people. It begins with the word by which commands name them. */
export function profileLabel(profile: Profile | undefined): string {
  if (profile === undefined) return "a removed account";
  const { kind, name, email, memberCount, isDisabled } = profile;
  if (kind === ProfileKind.PERSON) return isDisabled ? `${email} (disabled)` : email;
  return kind === ProfileKind.GROUP ? `${name} (group of ${memberCount})` : `${name} (team folder)`;
}

/** The group or team folder with a name in any case. `lack` begins the message of the error. Errors: `notFound`. */
export function findNamed<T extends { readonly name: string }>(all: readonly T[], word: string, lack: string): T {
  const wanted = normaliseGranteeName(word).toLowerCase();
  const found = all.find(({ name }) => name.toLowerCase() === wanted);
  if (found !== undefined) return found;
  const names = all.map(({ name }) => name);
  throw new HoldfastError("notFound", `${lack} named "${word}".${didYouMean(word, names)}`);
}

/** A share for `--json`. */
export function shareDocument({
  grantee,
  role,
  isInherited,
  entryName,
  sharedBy,
  sharedAtMs,
  isSharerGone,
}: Share): Record<string, unknown> {
  return {
    ...profileDocument(grantee),
    role: roleName(role),
    isInherited,
    ...(isInherited ? { inheritedFrom: entryName || null } : {}),
    sharedBy: profileDocument(sharedBy),
    ...(isSharerGone && { isSharerGone }),
    sharedAt: new Date(Number(sharedAtMs)).toISOString(),
  };
}
