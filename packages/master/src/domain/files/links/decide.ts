/** The decisions that create, change and revoke links, and that record visits. */
import { counted, ok, toHex, type AccountPrincipal } from "@holdfast/base";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { nextIds } from "../../kernel/state.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, restOfTimeKey } from "../../store/time-key.ts";
import {
  isExpiryAllowed,
  linkByToken,
  needsPlace,
  type FoundLink,
  type Visitor,
  isStopped,
  stateOf,
} from "../changes/link-access.ts";
import { checkShareable, type Sharing } from "../changes/sharing.ts";
import { entryKind, entryTable } from "../tree/entries.ts";
import {
  goneLinkedEntriesSet,
  linkIdsOf,
  openPolicy,
  readLinkPolicy,
  sha256Bytes,
  visitMs,
  visitsMax,
  visitsOf,
} from "../tree/links.ts";
import { uploadsOfUserSet } from "../tree/upload-tables.ts";

const hourMs = 3_600_000;
const linksOfEntryMax = 20;
/** The highest visitor limit. It bounds the size of the link's row, which lists the visitors. */
const highestVisitorLimit = 1000;
const defaultUploadBytesMax = 10 ** 10;
const highestExpiryDaysLimit = 3650;
/** The end of the year 9999. */
const expiresAtMsMax = 253_402_300_799_999;
/** How long a counted visitor keeps access. Uploads can be resumed for a week. */
const placeMs = { download: 12 * hourMs, upload: 7 * 24 * hourMs } as const;
/** At most `visitsMax` new visitors are recorded in this time, so that a popular link does not flood the log. */
const visitRateWindowMs = 10 * 60_000;
const clientLengthMax = 200;
const linksForbidden = refuse("denied", "An administrator has turned links off.");

type Settings = Omit<CommandOf<"updateLink">, "kind" | "linkId">;
type Clock = Pick<DecideContext, "atMs">;

/** Creates a link. Errors: `denied` (links are turned off), `invalidArgument`, `precondition`, `unauthenticated`. */
export function decideCreateLink(
  tables: TableReader,
  command: CommandOf<"createLink">,
  { account: { userId }, found, atMs }: Sharing & Clock,
): DecideResult {
  const { isUploadOnly, tokenSha256 } = command;
  const { entry } = found;
  if (readLinkPolicy(tables).isForbidden) return linksForbidden;
  if (isUploadOnly && entry.kind !== entryKind.folder)
    return invalid(`"${entry.name}" is a file. Only a folder can have an upload-only link`);
  const problem = checkShareable(tables, found) ?? checkSettings(tables, command, { isUploadOnly, atMs });
  if (problem !== undefined) return problem;
  if (tokenSha256.length !== sha256Bytes || linkByToken(tables, tokenSha256) !== undefined)
    return invalid("A link needs a token of its own");
  if ((entry.linkCount ?? 0) >= linksOfEntryMax)
    return refuse("precondition", `A file or folder can have ${linksOfEntryMax} links. Remove one first.`);
  const [linkId = 0] = nextIds(tables, "user");
  const uploadBytesMax = isUploadOnly ? command.uploadBytesMax || defaultUploadBytesMax : 0;
  const appPasswordSha256 = hasLevel(tables, featureLevels.isolation) ? command.appPasswordSha256 : undefined;
  const created = { ...command, kind: "linkCreated", linkId, userId, uploadBytesMax, appPasswordSha256 } as const;
  return checkAppPassword(tables, command, userId) ?? ok({ events: [created], outcome: { linkId } });
}

/** Makes the caller the link's creator, so that the link depends on their access. Errors: `unauthenticated`. */
export function decideTakeOverLink(
  tables: TableReader,
  command: CommandOf<"takeOverLink">,
  { account: { userId }, link }: { readonly account: AccountPrincipal; readonly link: FoundLink },
): DecideResult {
  const event = { ...command, kind: "linkTakenOver", entryId: link.entryId, userId } as const;
  return checkAppPassword(tables, command, userId) ?? decided(event);
}

function checkAppPassword(
  tables: TableReader,
  { appPasswordSha256: hash }: Pick<CommandOf<"createLink">, "appPasswordSha256">,
  userId: number,
): Refused | undefined {
  if (hash === undefined || (hash.length === sha256Bytes && tables.get(appPasswordTable, [hash])?.userId === userId))
    return undefined;
  return refuse("unauthenticated", "This app password has been revoked.");
}

/** Changes the settings that are present in the command. Errors: `invalidArgument`, `denied`, `precondition`. */
export function decideUpdateLink(
  tables: TableReader,
  { becomesUploadOnly, ...command }: CommandOf<"updateLink">,
  { account: { userId }, link, atMs }: Clock & { readonly account: AccountPrincipal; readonly link: FoundLink },
): DecideResult {
  const { entryId, isUploadOnly } = link;
  if (becomesUploadOnly === true && !isUploadOnly) return replaceByUploadOnly(tables, command, { link, userId, atMs });
  const problem = checkSettings(tables, command, { isUploadOnly, atMs });
  if (problem !== undefined) return problem;
  const isDefault = isUploadOnly && command.uploadBytesMax === 0;
  const size = isDefault ? { uploadBytesMax: defaultUploadBytesMax } : {};
  return decided({ ...command, kind: "linkUpdated", entryId, userId, ...size });
}

/**
 * Replaces a link with an upload-only one that has the same URL and a new id, which ends all visits. The reverse is not
 * offered, because people who were given an upload-only link were not meant to see the folder.
 */
function replaceByUploadOnly(
  tables: TableReader,
  changes: Settings,
  { link, userId, atMs }: Clock & { readonly link: FoundLink; readonly userId: number },
): DecideResult {
  const { entryId, tokenSha256, sealedToken, appPasswordSha256 } = link;
  const settings = {
    passwordHash: changes.passwordHash ?? link.passwordHash,
    expiresAtMs: changes.expiresAtMs ?? link.expiresAtMs,
    visitorsMax: changes.visitorsMax ?? link.visitorsMax,
    uploadBytesMax: changes.uploadBytesMax || defaultUploadBytesMax,
  };
  if (readLinkPolicy(tables).isForbidden) return linksForbidden;
  if (isStopped(stateOf(tables, link, atMs)) || link.stopReason !== undefined)
    return refuse("precondition", "This link has been stopped. Take it over first, or create a new link.");
  if (tables.get(entryTable, [entryId])?.kind !== entryKind.folder)
    return invalid("Only a folder can have an upload-only link");
  const problem = checkSettings(tables, settings, { isUploadOnly: true, atMs });
  if (problem !== undefined) return problem;
  const [linkId = 0] = nextIds(tables, "user");
  const creator = { userId: link.userId, appPasswordSha256 };
  const created = { ...settings, ...creator, linkId, entryId, tokenSha256, sealedToken, isUploadOnly: true };
  return ok({
    events: [...linkEnding(tables, link, userId), { kind: "linkCreated", ...created }],
    outcome: { linkId },
  });
}

function checkSettings(
  tables: TableReader,
  { passwordHash, expiresAtMs, visitorsMax = 0, uploadBytesMax = 0 }: Settings,
  { isUploadOnly, atMs }: Clock & { readonly isUploadOnly: boolean },
): Refused | undefined {
  const policy = readLinkPolicy(tables);
  if (visitorsMax > highestVisitorLimit) return invalid(`A limit of visitors is at most ${highestVisitorLimit}`);
  if (uploadBytesMax !== 0 && !isUploadOnly) return invalid("Only an upload-only link has a limit of size");
  if (passwordHash === "" && policy.requiresPassword) return invalid("An administrator demands a password for links");
  if (expiresAtMs === undefined) return undefined;
  if (expiresAtMs !== 0 && expiresAtMs <= atMs) return invalid("The end date is in the past");
  if (expiresAtMs > expiresAtMsMax) return invalid("The end date is after the year 9999");
  if (isExpiryAllowed(policy, { expiresAtMs, expirySetAtMs: atMs })) return undefined;
  const { expiryDaysMax: days } = policy;
  const within = days === 0 ? "" : ` within ${counted(days, "day")}`;
  return invalid(`An administrator demands an end date${within} for links`);
}

/** Revokes a link on behalf of a user. */
export function decideRemoveLink(tables: TableReader, link: FoundLink, userId: number): DecideResult {
  return ok({ events: linkEnding(tables, link, userId), outcome: {} });
}

/** The events that revoke a link and cancel its visitors' unfinished uploads. `userId` is 0 for automatic cleanup. */
export function linkEnding(
  tables: TableReader,
  { linkId, entryId }: Pick<FoundLink, "linkId" | "entryId">,
  userId: number,
): readonly DomainEvent[] {
  return [{ kind: "linkRemoved", linkId, entryId, userId }, ...givingUpUploads(tables, linkId)];
}

/** The events that cancel the unfinished uploads of a link's visitors. */
export function givingUpUploads(tables: TableReader, linkId: number): readonly DomainEvent[] {
  const keys = orderedPage(tables, uploadsOfUserSet(linkId), { offset: 0, limit: Infinity });
  return keys.map((key) => ({ kind: "uploadGivenUp", uploadId: toHex(restOfTimeKey(key)) }));
}

/** The controller's next step in removing the links of deleted entries. The last link's events may exceed `eventsMax`. */
export function decideRemoveOrphanedLinks(tables: TableReader, eventsMax: number): Decision {
  const events: DomainEvent[] = [];
  for (const entryId of orderedPage(tables, goneLinkedEntriesSet, { offset: 0, limit: eventsMax }).map(idAtEnd))
    for (const linkId of linkIdsOf(tables, entryId))
      if (events.push(...linkEnding(tables, { linkId, entryId }, 0)) >= eventsMax) return { events, outcome: {} };
  return { events, outcome: {} };
}

/** Replaces the administrator's policy for links. Errors: `invalidArgument`. */
export function decideSetLinkPolicy({ policy = openPolicy }: CommandOf<"setLinkPolicy">): DecideResult {
  if (policy.expiryDaysMax > highestExpiryDaysLimit)
    return invalid(`The limit is at most ${highestExpiryDaysLimit} days`);
  if (policy.expiryDaysMax !== 0 && !policy.requiresExpiry)
    return invalid("A limit of days needs the demand for an end date");
  return decided({ kind: "linkPolicySet", ...policy });
}

/** Whether a visit needs no event, because it is recorded already or the link has too many new visitors. */
export function isRecorded(
  tables: TableReader,
  { link, visitorId }: Omit<Visitor, "senderName">,
  { isTransfer, atMs }: Clock & { readonly isTransfer: boolean },
): boolean {
  if (isTransfer && needsPlace(link, visitorId, atMs)) return false;
  const visits = visitsOf(tables, link.linkId);
  const visit = visits.find((one) => one.visitorId === visitorId && one.atMs + visitMs > atMs);
  if (visit !== undefined) return !isTransfer || link.isUploadOnly || visit.hasDownloaded;
  return (visits[visitsMax - 1]?.atMs ?? -Infinity) + visitRateWindowMs > atMs;
}

/** Records a visit, and counts the visitor if the link has a limit. The dispatcher has checked that it is not reached. */
export function decideRecordLinkVisit(
  tables: TableReader,
  { isTransfer, ip, client, originId }: CommandOf<"recordLinkVisit">,
  { visitor, atMs }: Clock & { readonly visitor: Visitor },
): DecideResult {
  if (isRecorded(tables, visitor, { isTransfer, atMs })) return unchanged;
  const { link, visitorId, senderName } = visitor;
  const takesPlace = isTransfer && needsPlace(link, visitorId, atMs);
  return decided({
    kind: "linkVisited",
    linkId: link.linkId,
    visitorId,
    ip,
    client: client.replaceAll(/[^ -~]/g, "").slice(0, clientLengthMax),
    senderName,
    hasDownloaded: isTransfer && !link.isUploadOnly,
    placeUntilMs: takesPlace ? atMs + placeMs[link.isUploadOnly ? "upload" : "download"] : 0,
    originId,
  });
}
