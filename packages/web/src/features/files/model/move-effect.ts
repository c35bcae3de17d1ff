import { listWords } from "@holdfast/base";
import type { MoveEffect } from "@holdfast/proto/master/v1/master";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import { formatCount } from "../../../lib/format.ts";
import { nameFor } from "../../../lib/profile-words.ts";

const namedMax = 8;

/** What the person with `ownEmail` has to know before a move, in sentences; none if it changes nothing for anybody. */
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
  return [
    newOwner !== undefined &&
      `A copy is made, which belongs to ${name(newOwner)}. The original goes to ${trash}, with its older versions, shares and links.`,
    gaining !== "" && `This gives access to ${gaining}.`,
    losing !== "" && `This takes access from ${losing}.`,
  ].filter((sentence) => sentence !== false);
}
