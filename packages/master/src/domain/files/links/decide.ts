import { ok, toHex, type AccountPrincipal } from "@holdfast/base";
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
import { entryKind, entryTable } from "../entries/state.ts";
import { checkShareable, type Sharing } from "../shares/decide.ts";
import { uploadsOfUserSet } from "../uploads/state.ts";
import {
  isExpiryAllowed,
  linkByToken,
  needsPlace,
  type FoundLink,
  type Visitor,
  isStopped,
  stateOf,
} from "./access.ts";
import { goneLinkedEntriesSet, linkIdsOf, openPolicy, readLinkPolicy, visitMs, visitsMax, visitsOf } from "./state.ts";

const hourMs = 3_600_000;
const linksOfEntryMax = 20;
/** The places are in the link's row. */
const visitorsMaxMax = 1000;
const defaultUploadBytesMax = 10 ** 10;
const expiryDaysMaxMax = 3650;
/** The end of the year 9999. */
const expiresAtMsMax = 253_402_300_799_999;
/** How long a visitor has their place. Uploads can be resumed for a week. */
const placeMs = { download: 12 * hourMs, upload: 7 * 24 * hourMs } as const;
/** At most `visitsMax` new visitors are recorded in this time, so that a popular link does not flood the log. */
const crowdMs = 10 * 60_000;
const clientLengthMax = 200;
const linksForbidden = refuse("denied", "An administrator has turned links off.");

type Settings = Omit<CommandOf<"updateLink">, "kind" | "linkId">;
type Clock = Pick<DecideContext, "atMs">;

/** Another link to an entry. */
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
  if (tokenSha256.length !== 32 || linkByToken(tables, tokenSha256) !== undefined)
    return invalid("A link needs a token of its own");
  if ((entry.linkCount ?? 0) >= linksOfEntryMax)
    return refuse("precondition", `A file or folder can have ${linksOfEntryMax} links. Remove one first.`);
  const [linkId = 0] = nextIds(tables, "user");
  const uploadBytesMax = isUploadOnly ? command.uploadBytesMax || defaultUploadBytesMax : 0;
  const appPasswordSha256 = hasLevel(tables, featureLevels.isolation) ? command.appPasswordSha256 : undefined;
  const created = { ...command, kind: "linkCreated", linkId, userId, uploadBytesMax, appPasswordSha256 } as const;
  return checkAppPassword(tables, command, userId) ?? ok({ events: [created], outcome: { linkId } });
}

/** From now on the link depends on the access of whoever asks. */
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
  if (hash === undefined || (hash.length === 32 && tables.get(appPasswordTable, [hash])?.userId === userId))
    return undefined;
  return refuse("unauthenticated", "This app password has been revoked.");
}

/** Changes the settings that the command has. */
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

/** Ends all visits, because the link gets another id. There is no way back: its visitors were not meant to see the folder. */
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
  if (visitorsMax > visitorsMaxMax) return invalid(`A limit of visitors is at most ${visitorsMaxMax}`);
  if (uploadBytesMax !== 0 && !isUploadOnly) return invalid("Only an upload-only link has a limit of size");
  if (passwordHash === "" && policy.requiresPassword) return invalid("An administrator demands a password for links");
  if (expiresAtMs === undefined) return undefined;
  if (expiresAtMs !== 0 && expiresAtMs <= atMs) return invalid("The end date is in the past");
  if (expiresAtMs > expiresAtMsMax) return invalid("The end date is after the year 9999");
  if (isExpiryAllowed(policy, { expiresAtMs, expirySetAtMs: atMs })) return undefined;
  const { expiryDaysMax: days } = policy;
  const within = days === 0 ? "" : ` within ${days} ${days === 1 ? "day" : "days"}`;
  return invalid(`An administrator demands an end date${within} for links`);
}

/** See `linkEnding`. */
export function decideRemoveLink(tables: TableReader, link: FoundLink, userId: number): DecideResult {
  return ok({ events: linkEnding(tables, link, userId), outcome: {} });
}

/** The events that end a link, and give up the unfinished uploads of its visitors. */
export function linkEnding(
  tables: TableReader,
  { linkId, entryId }: Pick<FoundLink, "linkId" | "entryId">,
  userId: number,
): readonly DomainEvent[] {
  return [{ kind: "linkRemoved", linkId, entryId, userId }, ...givingUpUploads(tables, linkId)];
}

/** The events that give up the unfinished uploads of a link's visitors. */
export function givingUpUploads(tables: TableReader, linkId: number): readonly DomainEvent[] {
  const keys = orderedPage(tables, uploadsOfUserSet(linkId), { offset: 0, limit: Infinity });
  return keys.map((key) => ({ kind: "uploadGivenUp", uploadId: toHex(restOfTimeKey(key)) }));
}

/** The next links of entries that were deleted permanently. The last may go beyond `eventsMax`. For a controller. */
export function decideRemoveOrphanedLinks(tables: TableReader, eventsMax: number): Decision {
  const events: DomainEvent[] = [];
  for (const entryId of orderedPage(tables, goneLinkedEntriesSet, { offset: 0, limit: eventsMax }).map(idAtEnd))
    for (const linkId of linkIdsOf(tables, entryId))
      if (events.push(...linkEnding(tables, { linkId, entryId }, 0)) >= eventsMax) return { events, outcome: {} };
  return { events, outcome: {} };
}

/** Replaces the policy. */
export function decideSetLinkPolicy({ policy = openPolicy }: CommandOf<"setLinkPolicy">): DecideResult {
  if (policy.expiryDaysMax > expiryDaysMaxMax) return invalid(`The limit is at most ${expiryDaysMaxMax} days`);
  if (policy.expiryDaysMax !== 0 && !policy.requiresExpiry)
    return invalid("A limit of days needs the demand for an end date");
  return decided({ kind: "linkPolicySet", ...policy });
}

/** Whether it would tell nothing new to record that a visitor is there, or with `isTransfer` that they transfer bytes. */
export function isRecorded(
  tables: TableReader,
  { link, visitorId }: Omit<Visitor, "senderName">,
  { isTransfer, atMs }: Clock & { readonly isTransfer: boolean },
): boolean {
  if (isTransfer && needsPlace(link, visitorId, atMs)) return false;
  const visits = visitsOf(tables, link.linkId);
  const visit = visits.find((one) => one.visitorId === visitorId && one.atMs + visitMs > atMs);
  if (visit !== undefined) return !isTransfer || link.isUploadOnly || visit.hasDownloaded;
  return (visits[visitsMax - 1]?.atMs ?? -Infinity) + crowdMs > atMs;
}

/** Records a visit, and gives the visitor a place if they need one. The dispatcher has seen that one is left. */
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
