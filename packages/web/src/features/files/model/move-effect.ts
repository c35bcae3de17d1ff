import type { MoveEffect } from "@holdfast/proto/master/v1/shares";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import { t } from "../../../lib/i18n.ts";
import { nameFor, nameOf } from "../../../lib/profile-words.ts";
import { formatShortList } from "./item-text.ts";

const namedMax = 8;

/**
 * Describes how a move changes ownership and access, in paragraphs addressed to the user with `ownEmail`. The list is
 * empty if nothing changes.
 */
export function describeMove(effect: MoveEffect, ownEmail: string): string[] {
  const isTransfer = effect.isTransfer === true;
  const isCopy = effect.newOwner !== undefined && (!isTransfer || effect.isPartlyCopied === true);
  const gaining = peopleText(effect.gaining, effect.gainingCount, ownEmail);
  const losing = peopleText(effect.losing, effect.losingCount, ownEmail);
  return [
    isTransfer && transferText(effect, ownEmail),
    effect.carriesAccess === true &&
      t(
        "You don’t manage the destination folder, so these shares and your public links work only while you can edit it, and anyone you made a manager becomes an editor. You can still revoke your links, but only a manager can change the links or the shares. You may need a manager to move the items back.",
      ),
    isCopy && copyText(effect, ownEmail),
    gaining !== "" && t("This move gives access to {people}.", { people: gaining }),
    effect.isGainingLink && t("Anyone with a public link to the destination folder will get access."),
    effect.isBecomingPublic === true &&
      t("This move makes files public. Anyone will be able to download them through S3."),
    losing !== "" && t("This move removes access for {people}.", { people: losing }),
    effect.isLosingLink && t("Existing public links will no longer give access to the moved items."),
    effect.isBecomingPrivate === true &&
      t("The public S3 URLs of the moved files will stop working, also on websites that use them."),
  ].filter((paragraph) => paragraph !== false);
}

function transferText({ newOwner, isPartlyCopied }: MoveEffect, ownEmail: string): string {
  const owner = partyOf(newOwner, ownEmail);
  const ownership =
    isPartlyCopied === true
      ? t(
          "The items that you own will belong to {kind, select, you {you} team {the team folder {name}} other {{name}}}.",
          owner,
        )
      : t(
          "The moved items will belong to {kind, select, you {you} team {the team folder {name}} other {{name}}}.",
          owner,
        );
  return `${ownership} ${t("They will count towards the new owner’s storage quota, and keep their version history, shares and public links.")}`;
}

function copyText({ newOwner, formerOwner, isPartlyCopied }: MoveEffect, ownEmail: string): string {
  return [
    isPartlyCopied === true
      ? t("Items that you don’t own are copied instead of moved.")
      : t("The items are copied instead of moved."),
    t(
      "The copies will belong to {kind, select, you {you} team {the team folder {name}} other {{name}}}.",
      partyOf(newOwner, ownEmail),
    ),
    t("The originals go to {kind, select, you {your trash} other {{name}’s trash}}.", partyOf(formerOwner, ownEmail)),
  ].join(" ");
}

/** Returns the message values that determine how an owner is referred to. */
function partyOf(profile: Profile | undefined, ownEmail: string): { kind: "you" | "team" | "other"; name: string } {
  const name = nameOf(profile);
  if (profile?.email === ownEmail) return { kind: "you", name };
  return { kind: profile?.kind === ProfileKind.TEAM ? "team" : "other", name };
}

function peopleText(profiles: readonly Profile[], totalCount: number, ownEmail: string): string {
  const names = profiles
    .slice(0, namedMax)
    .map((profile) =>
      profile.kind === ProfileKind.GROUP ? t("{name} (group)", { name: profile.name }) : nameFor(profile, ownEmail),
    );
  return formatShortList(names, totalCount);
}
