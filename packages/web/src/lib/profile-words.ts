import { roles } from "@holdfast/base";
import type { Profile } from "@holdfast/proto/model/v1/model";

/** What a person, a group or a team folder is called. Undefined is an account that was removed. */
export function nameOf(profile: Pick<Profile, "name" | "email"> | undefined): string {
  return profile === undefined ? "a removed account" : profile.name || profile.email;
}

/** The same within a sentence that is said to the person with `ownEmail`. */
export function nameFor(profile: Pick<Profile, "name" | "email"> | undefined, ownEmail: string): string {
  return profile?.email === ownEmail ? "you" : nameOf(profile);
}

const roleWords = new Map<number | undefined, string>([
  [roles.viewer, "can view"],
  [roles.editor, "can edit"],
  [roles.manager, "can manage"],
  [roles.owner, "can manage"],
]);

/** "can view", "can edit" or "can manage". A share of a team folder is the only one that gives the rights of an owner. */
export function formatRole(role: number | undefined): string {
  return roleWords.get(role) ?? "has an unknown role";
}

/** With a capital first letter. */
export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
