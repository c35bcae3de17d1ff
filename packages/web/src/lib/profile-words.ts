import { roles } from "@holdfast/base";
import type { Profile, Role } from "@holdfast/proto/model/v1/model";
import { t } from "./i18n.ts";

type Named = Pick<Profile, "name" | "email" | "isGuest">;

/**
 * Returns the display name of a user, a group or a team folder. A deleted account has no profile. Guests choose their
 * own names, so a guest's name is always labelled.
 */
export function nameOf(profile: Named | undefined): string {
  if (profile === undefined) return t("Deleted account");
  const name = profile.name || profile.email;
  return profile.isGuest === true ? t("{name} (Guest)", { name }) : name;
}

/** Like `nameOf`, but returns "you" for the user with the e-mail address `ownEmail`. */
export function nameFor(profile: Named | undefined, ownEmail: string): string {
  return profile?.email === ownEmail ? t("you") : nameOf(profile);
}

const roleWords = new Map<Role | undefined, string>([
  [roles.viewer, t("can view")],
  [roles.commenter, t("can comment")],
  [roles.editor, t("can edit")],
  [roles.manager, t("can manage")],
  [roles.owner, t("can manage")],
]);

/** Describes a role, such as "can view" or "can edit". The owner role occurs only in the shares of team folders. */
export function formatRole(role: Role | undefined): string {
  return roleWords.get(role) ?? t("unknown role");
}
