/**
 * Defines which requests the visitors of a link may send, and how their uploads differ from those of an account. Every
 * request from a visitor passes through this file, which adds its checks to the decisions that accounts also use.
 */
import {
  acceptsUploads,
  checkName,
  formatBytes,
  labelledName,
  must,
  noMediaName,
  ok,
  phrase,
  type LinkPrincipal,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { readLink, workingLink, type FoundLink } from "../../changes/sharing/link-access.ts";
import type { CommandOf, DomainCommand } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { refuse, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { keepBothName } from "../../tree/entries/keep-both.ts";
import { childNamed } from "../../tree/places/children.ts";
import { locate } from "../../tree/places/locate.ts";
import { entriesMaxOf } from "../../tree/usage/account-limits.ts";
import { uploadTable } from "../../tree/usage/upload-tables.ts";
import { uploadsToCancel, type UploadGrowth } from "./visitor-uploads.ts";

const allowedRequests: Readonly<Record<LinkPrincipal["role"], ReadonlySet<string>>> = {
  viewer: new Set([
    "recordLinkVisit",
    "getEntry",
    "resolvePath",
    "listFolder",
    "getFileLayout",
    "getTree",
    "getPhotoScope",
    "judgePhotos",
    "keepChecksums",
    "keepArchive",
    "getArchive",
    "listComments",
    "addComment",
    "editComment",
    "deleteComment",
    "resolveThread",
  ]),
  uploader: new Set([
    "recordLinkVisit",
    "getEntry",
    "createFolder",
    "commitFile",
    "startUpload",
    "getUpload",
    "storeUploadPart",
    "commitUpload",
    "abortUpload",
  ]),
  anonymous: new Set(["recordLinkVisit", "getObject", "getEntry", "getFileLayout", "listObjects", "indexKeys"]),
};
const notAllowed = refuse("denied", phrase("This link does not allow that action."));
const linkIsFull = refuseVerbatim(
  "quotaExceeded",
  phrase("The file was not stored because this link has reached its size limit. Ask the person who sent you the link."),
);

/**
 * The maximum number of files and folders that visitors can upload through one link. A link also cannot use more than
 * half of its owner's limit on files and folders.
 */
const entriesMax = 100_000;

/** A viewer may also send the requests of an uploader, as long as the link itself allows uploads. */
function isAllowed(tables: TableReader, { role, linkId }: LinkPrincipal, request: string): boolean {
  if (allowedRequests[role].has(request)) return true;
  return role === "viewer" && allowedRequests.uploader.has(request) && readLink(tables, linkId)?.allowsUploads === true;
}

/** Returns a refusal if a visitor may not run this query now. */
export function checkVisitorQuery(
  tables: TableReader,
  method: string,
  { principal, nowMs }: { readonly principal: LinkPrincipal; readonly nowMs: number },
): Refused | undefined {
  if (!isAllowed(tables, principal, method)) return notAllowed;
  const link = workingLink(tables, principal, nowMs);
  return link.ok ? undefined : link;
}

/**
 * Decides a visitor's command by calling `decideUsually`. It also enforces the link's limits, and prevents the visitor
 * from replacing anything. The visitor of an upload-only link does not learn which names exist in the folder.
 */
export function decideForVisitor(
  tables: TableReader,
  command: DomainCommand,
  { principal, atMs }: { readonly principal: LinkPrincipal; readonly atMs: number },
  decideUsually: (command: DomainCommand) => DecideResult,
): DecideResult {
  const hasPath = "parentPath" in command && command.parentPath !== undefined;
  if (!isAllowed(tables, principal, command.kind) || hasPath) return notAllowed;
  const link = workingLink(tables, principal, atMs);
  if (!link.ok) return link;
  const result = decideUsually(withoutConflicts(tables, command, principal.visitorId));
  if (!result.ok || !acceptsUploads(link.value)) return result;
  const tooMuch = result.value.events.map((event) => checkLimits(tables, link.value, event)).find(Boolean);
  if (tooMuch !== undefined) return tooMuch;
  return withRoomForUpload(tables, asUploaded(result.value, principal, nameAsSent(tables, command)), link.value, atMs);
}

/**
 * A visitor's files and folders get an unused name, so that they neither replace nor reveal what is in the folder. They
 * never get the name that would hide the folder from the owner's photos.
 */
function withoutConflicts(tables: TableReader, command: DomainCommand, visitorId: number): DomainCommand {
  if (command.kind === "createFolder")
    return { ...command, name: folderNameFor(tables, command, visitorId), keepExisting: true };
  if (command.kind !== "commitFile" && command.kind !== "startUpload") return command;
  const name = command.name === noMediaName ? labelledName(noMediaName, 2, { isFolder: false }) : command.name;
  return { ...command, name, conflict: ConflictPolicy.KEEP_BOTH, ifVersionId: undefined };
}

/**
 * Returns the name under which a visitor's folder is stored. If the visitor has already sent a folder with the
 * requested name, the stored name of that folder is reused. Otherwise, an unused name is chosen.
 */
function folderNameFor(tables: TableReader, { parentId, name }: CommandOf<"createFolder">, visitorId: number): string {
  const isTaken = (one: string): boolean => {
    if (one === noMediaName) return true;
    const child = childNamed(tables, parentId, one);
    return child !== undefined && (child.entry.visitorId !== visitorId || child.entry.sentName !== name);
  };
  // A malformed name is returned unchanged, so that the decision refuses it. If no free name exists, an empty name is
  // returned, which the decision also refuses.
  if (checkName(name) !== undefined || !isTaken(name)) return name;
  return keepBothName(name, { isFolder: true, isTaken }) ?? "";
}

function nameAsSent(tables: TableReader, command: DomainCommand): string {
  if (command.kind === "commitUpload") return tables.get(uploadTable, [command.uploadId])?.name ?? "";
  return ("name" in command ? command.name : undefined) ?? "";
}

/**
 * Adds the events that record who sent each new file or folder. For an upload-only link, the outcome reports the
 * name that the visitor sent, because a different stored name would reveal that the name was taken.
 */
function asUploaded({ events, outcome }: Decision, principal: LinkPrincipal, name: string): Decision {
  const { linkId, visitorId, senderName } = principal;
  const uploaded = { kind: "linkUploaded", linkId, visitorId, senderName, sentName: name } as const;
  const noted = events.flatMap((event): DomainEvent | DomainEvent[] => {
    if (event.kind === "folderCreated")
      return [event, { ...uploaded, entryId: event.entryId, isFolder: true, sizeBytes: 0 }];
    if (event.kind !== "versionCommitted") return event;
    const { entryId, sizeBytes } = event;
    return [
      { ...event, skipsRecent: true },
      { ...uploaded, entryId, isFolder: false, sizeBytes },
    ];
  });
  const hidesName = principal.role === "uploader" && outcome.name !== undefined;
  return { events: noted, outcome: hidesName ? { ...outcome, name } : outcome };
}

/** Returns a refusal if an event would take a link beyond its limits. */
function checkLimits(tables: TableReader, link: FoundLink, event: DomainEvent): Refused | undefined {
  if (event.kind === "versionCommitted" || event.kind === "uploadStarted")
    return checkSize(event.sizeBytes, link.uploadBytesMax - link.uploadedBytes);
  if (event.kind !== "fileCreated" && event.kind !== "folderCreated") return undefined;
  const countMax = Math.min(entriesMax, entriesMaxOf(ownerOfLink(tables, link)) / 2);
  return link.uploadedFileCount + link.uploadedFolderCount >= countMax
    ? refuseVerbatim(
        "quotaExceeded",
        phrase(
          "The item was not stored because this link accepts no more files. Ask the person who sent you the link.",
        ),
      )
    : undefined;
}

/** If a decision starts an upload or stores a part, adds the cancellations that keep the link within its limits. */
function withRoomForUpload(tables: TableReader, decision: Decision, link: FoundLink, atMs: number): DecideResult {
  const event = decision.events.find((one) => one.kind === "uploadStarted" || one.kind === "uploadPartStored");
  if (event === undefined) return ok(decision);
  const uploadIds = uploadsToCancel(tables, { event, link, owner: ownerOfLink(tables, link), atMs });
  if (uploadIds === undefined)
    return event.kind === "uploadStarted"
      ? refuseVerbatim(
          "quotaExceeded",
          phrase(
            "The file was not stored because this link has too many unfinished uploads. Try again later, or ask the person who sent you the link.",
          ),
        )
      : linkIsFull;
  const cancelled = uploadIds.map((uploadId): DomainEvent => ({ kind: "uploadGivenUp", uploadId }));
  return ok({ ...decision, events: [...cancelled, ...decision.events] });
}

function ownerOfLink(tables: TableReader, { entryId }: FoundLink): UploadGrowth["owner"] {
  const { ownerId } = must(locate(tables, entryId), "a working link has an entry");
  return { ...must(tables.get(usersTable, [ownerId]), "a working link has an owner"), ownerId };
}

function checkSize(sizeBytes: number, leftBytes: number): Refused | undefined {
  if (sizeBytes <= leftBytes) return undefined;
  if (leftBytes <= 0) return linkIsFull;
  return refuseVerbatim(
    "quotaExceeded",
    phrase(
      "The file was not stored because this link accepts only {size} more. Ask the person who sent you the link.",
      { size: formatBytes(leftBytes) },
    ),
  );
}
