import { roles } from "@holdfast/base";
import type { Profile } from "@holdfast/proto/model/v1/model";

/** Returns the display name of a person, a group or a team folder. A removed account has no profile. */
export function nameOf(profile: Pick<Profile, "name" | "email"> | undefined): string {
  return profile === undefined ? "a removed account" : profile.name || profile.email;
}

/** Like `nameOf`, but returns "you" for the person whose address is `ownEmail`. */
export function nameFor(profile: Pick<Profile, "name" | "email"> | undefined, ownEmail: string): string {
  return profile?.email === ownEmail ? "you" : nameOf(profile);
}

const roleWords = new Map<number | undefined, string>([
  [roles.viewer, "can view"],
  [roles.editor, "can edit"],
  [roles.manager, "can manage"],
  [roles.owner, "can manage"],
]);

/** Returns "can view", "can edit" or "can manage". Only shares of team folders give the owner role. */
export function formatRole(role: number | undefined): string {
  return roleWords.get(role) ?? "has an unknown role";
}
