/** Defines what a guest can never have or be. The rules examine events, so they apply to every command. */
import { includesRole, phrase, roles, type Phrase } from "@holdfast/base";
import type { DomainEvent } from "../../kernel/events.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { userName } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";

/** The accounts that must not be guests, and the explanation if one of them is. */
type Limit = readonly [userIds: readonly number[], explain: (email: string) => Phrase | string];

const noCredentials = (email: string) =>
  `${email} is a guest, and guests sign in only with a code that is sent by e-mail. Convert the guest into a full account first.`;
const noAdministrator = (email: string) =>
  `${email} is a guest and can't be an administrator. Convert the guest into a full account first.`;
const noGroups = (email: string) =>
  `${email} is a guest, and guests can't be members of groups. Share files with the guest directly.`;
const noStorage = (email: string) => phrase("{email} is a guest, and guests can't own files.", { email });
const noSharing = (email: string) =>
  phrase("{email} is a guest, and guests can't share or manage files. Choose a lower role.", { email });

function limitOf(event: DomainEvent): Limit | undefined {
  switch (event.kind) {
    case "userReplaced":
    case "userPasswordChanged":
    case "accountLinkIssued":
    case "identityConnected":
    case "passkeyAdded":
    case "authenticatorSet":
    case "codeWaysSet":
    case "appPasswordCreated":
    case "s3KeyCreated":
      return [[event.userId], noCredentials];
    case "userChanged":
      return event.isAdmin ? [[event.userId], noAdministrator] : undefined;
    case "groupMembersChanged":
      return [event.addedIds, noGroups];
    case "shareSet":
      return [includesRole(event.role, roles.manager) ? [event.userId, event.granteeId] : [event.userId], noSharing];
    case "linkCreated":
    case "linkTakenOver":
      return [[event.userId], noSharing];
    case "transferOffered":
      return [[event.receiverId], noStorage];
    case "entryTransferred":
      return [[event.ownerId], noStorage];
    case "userRemoved":
    case "teamFolderRemoved":
      return [[event.heirId], noStorage];
    default:
      return undefined;
  }
}

/** Refuses events that would give a guest credentials, storage, a group, or the right to share or to administer. */
export function checkGuestLimits(tables: TableReader, events: readonly DomainEvent[]): Refused | undefined {
  let convertedId: number | undefined;
  for (const event of events) {
    if (event.kind === "guestConverted") convertedId = event.userId;
    const limit = limitOf(event);
    const guestId = limit?.[0].find((userId) => userId !== convertedId && isGuestId(tables, userId));
    if (limit !== undefined && guestId !== undefined) return refuse("denied", limit[1](userName(tables, guestId)));
  }
  return undefined;
}
