/** Reads a person's notifications, and puts them into words. */
import { includesRole, must, phrase, roleOf, type Phrase } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/activity";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { quoted } from "../../kernel/activity.ts";
import type { Slices } from "../../kernel/feature.ts";
import { isGuestId } from "../../kernel/guests.ts";
import type {
  AddressedNotice,
  NoticeFacts,
  NoticeTarget,
  NotificationKind,
  NotificationKinds,
} from "../../kernel/notifications.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { suspensionTable } from "../../kernel/suspension.ts";
import type { TableReader } from "../../store/tables.ts";
import { viewOf } from "../../tree/access/access.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import { entryWithFolderPath } from "../../tree/listings/shown.ts";
import { inboxTable, recipientOf, type StoredNotification } from "../../tree/notifications.ts";
import { asSession } from "../../tree/places/team-folders.ts";
import { clusterActorId, sentenceFields, visitorActorId } from "../log/actors.ts";
import { readAlerts, receivesAlerts } from "./alerts.ts";

/** The maximum number of notifications that an inbox stores, and that a person is shown. */
export const inboxMax = 100;

/** The field values for a notification that does not link to a file or folder. */
const noPlace = { entryId: 0, folderId: 0, path: "" };

/** A notification from an inbox that has reached a person, directly or through a group. */
type Received = Omit<StoredNotification, "kind"> & AddressedNotice & { readonly kind: NotificationKind };

/** The facts that every notification has, whether or not it comes from an inbox. */
type Header = Pick<StoredNotification, "number" | "datedAtMs" | "actorId" | "sender" | "threadId">;

/** A notification in words, before it is converted to a message. */
interface Worded extends Header {
  readonly kindName: string;
  readonly sentence: Phrase;
  /** The file or folder that the notification links to, if any. */
  readonly place?: NoticeTarget["place"];
  readonly facts?: NoticeFacts | undefined;
}

/** Returns the sequence number of the newest notification that a person has received, or 0 if there is none. */
export function newestNumberOf(tables: TableReader, kinds: NotificationKinds, readerId: number): number {
  const [newest] = receivedBy(tables, kinds, readerId);
  return Math.max(newest?.number ?? 0, ...clusterNotices(tables, readerId).map(({ number }) => number));
}

/**
 * Returns a person's notifications that `isWanted` selects, newest first. Notifications about
 * entries that the person can no longer access are skipped.
 */
export function* notificationsFor(
  tables: TableReader,
  kinds: NotificationKinds,
  readerId: number,
  isWanted: (notification: Header, kind?: NotificationKind) => boolean = () => true,
): Slices<readonly PlainOf<Notification>[]> {
  const all: Worded[] = [];
  for (const received of receivedBy(tables, kinds, readerId)) {
    yield;
    if (all.length === inboxMax) break;
    const worded = isWanted(received, received.kind) ? putIntoWords(tables, received) : undefined;
    if (worded !== undefined) all.push(worded);
  }
  all.push(...clusterNotices(tables, readerId).filter((notice) => isWanted(notice)));
  return all
    .sort(newestFirst)
    .slice(0, inboxMax)
    .map((worded) => toMessage(tables, worded, readerId));
}

/**
 * Returns a person's notifications, newest first. The result includes notifications sent to the person's groups after
 * the person joined each group.
 */
function receivedBy(tables: TableReader, kinds: NotificationKinds, readerId: number): readonly Received[] {
  const received: Received[] = [];
  for (const { granteeId: recipientId, sinceMs: joinedAtMs } of holderOf(tables, readerId).grantees)
    for (const stored of tables.get(inboxTable, [recipientId])?.notifications ?? []) {
      const kind = must(kinds.get(stored.kind), "every stored kind of notification is declared");
      const isOwnAction = stored.actorId === readerId && kind.notifiesActor !== true;
      const detail = stored.actorId === visitorActorId ? 0 : Number(stored.sender);
      if (stored.atMs >= joinedAtMs && !isOwnAction) received.push({ ...stored, detail, kind, readerId, recipientId });
    }
  return received.sort(newestFirst);
}

function newestFirst(one: Header, other: Header): number {
  return other.number - one.number;
}

/** Returns the notifications about the cluster, which are not stored in inboxes. */
function clusterNotices(tables: TableReader, readerId: number): readonly Worded[] {
  const recent = receivesAlerts(tables, readerId) ? readAlerts(tables).recent : [];
  const alerts = recent.map(({ number, datedAtMs, alert: { severity, title } }) => ({
    kindName: "alert",
    number,
    datedAtMs,
    actorId: clusterActorId,
    sender: "",
    threadId: 0,
    sentence:
      severity === "ok"
        ? phrase("reports that a problem is resolved: {title}", { title })
        : phrase("has found a problem: {title}", { title }),
  }));
  const suspension = suspensionNotice(tables, readerId);
  return suspension === undefined ? alerts : [...alerts, suspension];
}

/**
 * Returns the notification that access was suspended after a restore. It applies to every account that existed then, so
 * it is computed here instead of being stored in each inbox.
 */
function suspensionNotice(tables: TableReader, readerId: number): Worded | undefined {
  const suspension = tables.get(suspensionTable, []);
  if (suspension?.reason === undefined || readerId > suspension.throughUserId) return undefined;
  // Guests have nothing to confirm.
  if (isGuestId(tables, readerId)) return undefined;
  return {
    kindName: "accessSuspended",
    number: suspension.notificationNumber,
    datedAtMs: suspension.sinceMs,
    actorId: clusterActorId,
    sender: "",
    threadId: 0,
    sentence: phrase(
      "was restored from an earlier state. Confirm your suspended links, shares, app passwords and S3 keys on the Security page",
    ),
  };
}

/** Builds the sentence for a notification. Returns undefined if the reader may no longer see the notification. */
function putIntoWords(tables: TableReader, received: Received): Worded | undefined {
  const { kind } = received;
  const target =
    kind.target === undefined ? readableTarget(tables, received, kind.roleMin) : kind.target(tables, received);
  if (target === undefined) return undefined;
  const sentence = kind.sentence({ ...received, ...target }, tables);
  const facts = kind.facts?.(received, tables);
  return sentence && { ...received, kindName: kind.name, sentence, place: target.place, facts };
}

function toMessage(tables: TableReader, worded: Worded, readerId: number): PlainOf<Notification> {
  const { number, kindName, datedAtMs, actorId, sentence, place = noPlace } = worded;
  return {
    number,
    kind: kindName,
    atMs: datedAtMs,
    actor: profileOf(tables, actorId),
    ...sentenceFields(tables, worded, { readerId, english: sentence }),
    isUnread: number > recipientOf(tables, readerId).readThroughNumber,
    threadId: worded.threadId,
    ...place,
    ...worded.facts,
  };
}

/**
 * Describes a notification's entry as the reader sees it. Returns undefined if they no longer have the required role.
 */
export function readableTarget(
  tables: TableReader,
  { readerId, entryId }: AddressedNotice,
  roleMin = 0,
): NoticeTarget | undefined {
  const view = viewOf(tables, asSession(readerId));
  const found = view.find(entryId);
  const { entry, folderPath } = entryWithFolderPath(tables, view, entryId) ?? {};
  if (entry === undefined || found === undefined || !includesRole(roleOf(readerId, found), roleMin)) return undefined;
  const folderId = entry.kind === EntryKind.FOLDER ? entryId : Number(entry.parentId);
  // Team folders are the only root folders that notifications refer to.
  const isTeamFolder = found.entry.parentId === 0;
  const name = quoted(entry.name);
  return {
    item: isTeamFolder ? phrase("the team folder {name}", { name }) : name,
    ownerId: found.ownerId,
    place: { entryId, folderId, path: `${folderPath === "/" ? "" : folderPath}/${entry.name}` },
  };
}
