import { listWords } from "@holdfast/base";
import type { MoveEffect } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import { formatCount } from "../../../lib/format.ts";
import { nameFor } from "../../../lib/profile-words.ts";

const namedMax = 8;

/**
 * Describes how a move changes ownership and access, for the user with `ownEmail`. The list is empty if nothing
 * changes.
 */
export function describeMove(effect: MoveEffect, ownEmail: string): string[] {
  const name = (profile: Profile | undefined) =>
    profile?.kind === ProfileKind.GROUP ? `the group ${profile.name}` : nameFor(profile, ownEmail);
  const people = (profiles: readonly Profile[], count: number, hasLink: boolean) => {
    const named = profiles.slice(0, namedMax).map(name);
    const more = count > named.length ? [`${formatCount(count - named.length)} more`] : [];
    return listWords([...named, ...more, ...(hasLink ? ["visitors of a link"] : [])]);
  };
  const { newOwner, formerOwner } = effect;
  const gaining = people(effect.gaining, effect.gainingCount, effect.isGainingLink);
  const losing = people(effect.losing, effect.losingCount, effect.isLosingLink);
  const trash = formerOwner?.email === ownEmail ? "your trash" : `the trash of ${name(formerOwner)}`;
  const isTransfer = effect.isTransfer === true;
  const owner = newOwner?.kind === ProfileKind.TEAM ? `the team folder ${newOwner.name}` : name(newOwner);
  const isMixed = effect.isPartlyCopied === true;
  return [
    isTransfer &&
      `What ${isMixed ? "you own" : "you move"} will belong to ${owner} and count toward that storage quota. Its older versions, shares and links move with it.`,
    effect.carriesAccess === true &&
      "You don't manage the destination, so those shares and your links last only while you can edit it, and anyone you made a manager becomes an editor. You can still revoke your links, but only a manager can change them or the shares. If you move it back later, you get only a copy.",
    newOwner !== undefined &&
      (!isTransfer || isMixed) &&
      `${isMixed ? "Items that you don't own are copied. The copy" : "A copy is made, which"} belongs to ${owner}. The original goes to ${trash}, with its older versions, shares and links.`,
    gaining !== "" && `This gives access to ${gaining}.`,
    losing !== "" && `This takes access from ${losing}.`,
  ].filter((sentence) => sentence !== false);
}
