import { asAccount, roleOf, roles, sharedWithMeId, sharedWithMeName } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/master";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { groupTable, profileName, profileOf } from "../../kernel/groups.ts";
import { teamOf } from "../../kernel/users.ts";
import { suspensionTable } from "../../kernel/suspension.ts";
import type { TableReader } from "../../store/tables.ts";
import { asRole, counted, subjectOf } from "../activity/sentences.ts";
import { viewOf } from "../entries/access.ts";
import { entryWithFolderPath } from "../entries/shown.ts";
import { holderOf } from "../shares/held.ts";
import { offerOf } from "../transfers/offers.ts";
import { defaultDaysOf, versioningIn, type Versioning } from "../versioning/state.ts";
import { inboxTable, recipientOf, type StoredNotification } from "./state.ts";

/** Notifications of one person or group. */
export const inboxMax = 100;

/** People are told of these even if their own account did it, because somebody else may have their key. */
const objectLockKinds: ReadonlySet<string> = new Set(["objectLockSet", "versionsLocked"]);

/** A person's own notifications and those of their groups since they joined, newest first. */
export function storedFor(
  tables: TableReader,
  userId: number,
): readonly (StoredNotification & { readonly granteeId: number })[] {
  const stored = holderOf(tables, userId).grantees.flatMap(({ granteeId, sinceMs }) =>
    (tables.get(inboxTable, [granteeId])?.notifications ?? [])
      .filter(({ kind, atMs, actorId }) => atMs >= sinceMs && (actorId !== userId || objectLockKinds.has(kind)))
      .map((one) => ({ ...one, granteeId })),
  );
  return [...stored, ...aboutSuspension(tables, userId)].toSorted((one, other) => other.number - one.number);
}

/** All accounts get this notification, so it is derived from the suspension and stored in no inbox. */
function aboutSuspension(tables: TableReader, userId: number): ReturnType<typeof storedFor> {
  const suspension = tables.get(suspensionTable, []);
  if (suspension?.reason === undefined || userId > suspension.throughUserId) return [];
  const { notificationNumber: number, sinceMs: atMs } = suspension;
  const unused = { actorId: 0, sender: "", entryId: 0, role: 0, count: 1 };
  return [{ ...unused, number, kind: "accessSuspended", atMs, datedAtMs: atMs, granteeId: userId }];
}

const suspensionNotice = {
  who: "Holdfast",
  text: "was restored from an earlier state. Confirm your suspended links, app passwords and S3 keys on the Security page, and review your shares",
  entryId: 0,
  folderId: 0,
  path: "",
} as const;

/** A person's notifications after a number, in words. Those about what they can't reach now are left out. */
export function notificationsFor(
  tables: TableReader,
  userId: number,
  afterNumber = 0,
): readonly PlainOf<Notification>[] {
  const { readThroughNumber } = recipientOf(tables, userId);
  const shown: PlainOf<Notification>[] = [];
  for (const one of storedFor(tables, userId)) {
    const { number, kind, datedAtMs: atMs } = one;
    if (number <= afterNumber || shown.length === inboxMax) break;
    if (kind === "accessSuspended") {
      shown.push({ ...suspensionNotice, number, kind, atMs, isUnread: number > readThroughNumber });
      continue;
    }
    const target = targetOf(tables, userId, one);
    if (target === undefined) continue;
    const { name, owner, ...place } = target;
    const groupName = kind === "shared" ? tables.get(groupTable, [one.granteeId])?.name : undefined;
    const whom = groupName === undefined ? owner : `your group ${groupName}`;
    const words = { who: subjectOf(tables, one, userId), text: predicateOf(tables, one, name, whom) };
    shown.push({
      number,
      kind,
      atMs,
      actor: profileOf(tables, one.actorId),
      ...words,
      isUnread: number > readThroughNumber,
      ...place,
    });
  }
  return shown;
}

/** Where a notification leads a person, what they call that, and who gets it. Undefined if it is not for them any more. */
function targetOf(tables: TableReader, userId: number, { kind, entryId, actorId }: StoredNotification) {
  const principal = asAccount(userId);
  const nameOfOwner = (id: number) =>
    id === userId ? "you" : `${teamOf(tables, id) === undefined ? "" : "the team folder "}${profileName(tables, id)}`;
  if (kind === "offered") {
    const open = offerOf("accept", entryId)(tables, principal);
    if (!open.ok || open.value.offer.userId !== actorId) return undefined;
    const place = { entryId: sharedWithMeId, folderId: sharedWithMeId, path: `/${sharedWithMeName}` };
    return { ...place, name: `“${open.value.found.entry.name}”`, owner: nameOfOwner(open.value.offer.receiverId) };
  }
  const view = viewOf(tables, principal);
  const found = view.find(entryId);
  const { entry, folderPath } = entryWithFolderPath(tables, view, entryId) ?? {};
  if (entry === undefined || found === undefined) return undefined;
  const role = roleOf(userId, found);
  // A group may be given what is a member's own.
  if (kind === "shared" && found.ownerId === userId) return undefined;
  if ((kind === "filesReceived" || kind === "linksStopped") && role < roles.manager) return undefined;
  if ((kind === "handedOver" || objectLockKinds.has(kind)) && role < roles.owner) return undefined;
  return {
    entryId,
    folderId: entry.kind === EntryKind.FOLDER ? entryId : Number(entry.parentId),
    path: `${folderPath === "/" ? "" : folderPath}/${entry.name}`,
    name: `${found.entry.parentId === 0 ? "the team folder " : ""}“${entry.name}”`,
    owner: kind === "handedOver" || kind === "ownerChanged" ? nameOfOwner(found.ownerId) : "you",
  };
}

function predicateOf(tables: TableReader, notification: StoredNotification, name: string, whom: string): string {
  const { kind, role, count, entryId } = notification;
  if (kind === "linksStopped")
    return `stopped ${counted(count, "link")} to ${name}, because the creator lost access or an app password was revoked. Open Share to revoke ${count === 1 ? "it or take it" : "them or take them"} over`;
  if (kind === "versionsLocked") return `locked files in ${name} with Object Lock`;
  if (kind === "objectLockSet") {
    const settings: Versioning = versioningIn(tables, entryId) ?? {};
    const days = counted(Math.round(defaultDaysOf(settings)), "day");
    const retention =
      settings.defaultMode === undefined
        ? "no default retention"
        : `a default retention of ${days} (${settings.defaultMode})`;
    return `set up Object Lock for ${name}, which now has ${retention}`;
  }
  if (kind === "filesReceived") return `sent ${counted(count, "file")} to ${name} through a link`;
  if (kind === "offered") return `offers to transfer ${name} to ${whom}`;
  if (kind === "accepted") return `accepted ${name}, and owns it now`;
  if (kind === "handedOver") return `transferred ${name} to ${whom}`;
  if (kind === "ownerChanged") return `moved ${name}, which now belongs to ${whom}`;
  if (kind === "movedIn") return `moved ${counted(count, "item")} into ${name}`;
  if (kind === "movedOut") return `moved ${counted(count, "item")} out of ${name}`;
  if (kind === "carriedIn") return `moved ${name} into a folder that you manage, together with its shares and links`;
  return `shared ${name} with ${whom} ${asRole(role)}`;
}
