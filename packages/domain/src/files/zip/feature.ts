import { dayMs, mayUseOwn, ok, phrase, toHex, type AccountPrincipal } from "@holdfast/base";
import { GetArchiveResponseSchema, type GetArchiveRequest } from "@holdfast/proto/master/v1/archives";
import { messageOf } from "@holdfast/proto/plain";
import { decideSaveChecksums, evolveVersionChecksummed } from "../../changes/content/checksums.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import {
  batchCostMax,
  defineCommand,
  defineController,
  defineEvent,
  definePastQuery,
  defineQuery,
  unannounced,
  type Resource,
} from "../../kernel/feature.ts";
import { absent, invalid, notFound } from "../../kernel/refusals.ts";
import { ownWriter, writerOf } from "../../kernel/resources.ts";
import { userName, usersTable } from "../../kernel/users.ts";
import { orderedCount, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { earliestTimeMs, idAtEnd, restOfTimeKey } from "../../store/time-key.ts";
import { ownView } from "../../tree/access/access.ts";
import { linkTable } from "../../tree/access/links.ts";
import { isHexId } from "../../tree/entries/ids.ts";
import { requireReadable } from "../content/layout.ts";
import { evolveArchiveEnded, evolveArchiveSaved, linkOwnerOf } from "./evolve.ts";
import { allArchivesSet, archivesSet, archiveTable, linkArchivesSet, type ArchiveRecord } from "./state.ts";
import { getTree } from "./tree.ts";

/** How long a zip download can be resumed. */
export const archiveLifetimeMs = dayMs;
/**
 * The maximum number of zip downloads that are stored for one account or link. When another is created, the oldest is
 * deleted.
 */
export const archivesMax = 20;
/**
 * The maximum number of zip downloads that are stored for all of an owner's links together. When another is created,
 * the link that has the most downloads loses its oldest one.
 */
export const linkArchivesMax = 100;
/** The maximum size of a manifest. It is enough for about 300,000 files. */
const manifestBytesMax = 6 * 2 ** 20;

/** Stores the manifest of a zip download, so that a resumed download gets exactly the same bytes. */
export function decideSaveArchive(
  tables: TableReader,
  command: CommandOf<"keepArchive">,
  context: { readonly atMs: number; readonly account: AccountPrincipal },
): DecideResult {
  const { archiveId, manifest } = command;
  const ownerId = context.account.userId;
  if (!isHexId(archiveId)) return invalid("An archive id must be 32 hex digits");
  if (tables.get(archiveTable, [archiveId]) !== undefined) return invalid("The archive id is already in use");
  if ((tables.get(usersTable, [ownerId]) ?? tables.get(linkTable, [ownerId])) === undefined) return notFound("account");
  if (manifest.length > manifestBytesMax)
    return invalid(phrase("There are too many files for one zip file. Select fewer files."));
  const events: DomainEvent[] = [];
  const own = archivesSet(ownerId);
  const excess = Math.max(0, orderedCount(tables, own) + 1 - archivesMax);
  for (const key of orderedPage(tables, own, { offset: 0, limit: excess }))
    events.push({ kind: "archiveEnded", archiveId: toHex(restOfTimeKey(key)) });
  if (excess === 0) events.push(...roomAmongLinks(tables, linkOwnerOf(tables, ownerId)));
  events.push({ kind: "archiveKept", archiveId, ownerId, manifest, expiresAtMs: context.atMs + archiveLifetimeMs });
  return ok({ events, outcome: {} });
}

function roomAmongLinks(tables: TableReader, linkOwnerId: number | undefined): readonly DomainEvent[] {
  if (linkOwnerId === undefined || orderedCount(tables, linkArchivesSet(linkOwnerId)) < linkArchivesMax) return [];
  const keys = orderedPage(tables, linkArchivesSet(linkOwnerId), { offset: 0, limit: linkArchivesMax });
  const [ofFullestLink = []] = [...Map.groupBy(keys, idAtEnd).values()].sort((one, other) => other.length - one.length);
  return ofFullestLink
    .slice(0, 1)
    .map((key) => ({ kind: "archiveEnded", archiveId: toHex(restOfTimeKey(key.subarray(0, -8))) }));
}

/** Decides the controller's next step, which deletes up to `eventsMax` expired archives. */
export function decideExpireArchives(
  tables: TableReader,
  options: { readonly atMs: number; readonly eventsMax: number },
): Decision {
  const events: DomainEvent[] = [];
  for (const key of orderedPage(tables, allArchivesSet, { offset: 0, limit: options.eventsMax })) {
    const archiveId = toHex(restOfTimeKey(key));
    const archive = tables.get(archiveTable, [archiveId]);
    if (archive === undefined || archive.expiresAtMs > options.atMs) break;
    events.push({ kind: "archiveEnded", archiveId });
  }
  return { events, outcome: {} };
}

/** Resolves an archive for the account or link that created it. Errors: `notFound`. */
function ownArchive(archiveId: string): Resource<ArchiveRecord> {
  return (tables, principal) => {
    const archive = isHexId(archiveId) ? tables.get(archiveTable, [archiveId]) : undefined;
    const isOwn = archive !== undefined && mayUseOwn(writerOf(principal)?.userId ?? 0, "read", archive.ownerId);
    return isOwn ? ok(archive) : notFound("archive");
  };
}

const archiveQuery = {
  access: ({ archiveId }: GetArchiveRequest) => ({ archive: ownArchive(archiveId) }),
  answer(_tables: TableReader, _request: GetArchiveRequest, context: { archive: ArchiveRecord; nowMs: number }) {
    if (context.archive.expiresAtMs <= context.nowMs) throw absent("archive");
    return messageOf(GetArchiveResponseSchema, context.archive);
  },
};

/**
 * Supports downloading several files as one zip archive. These downloads keep working when the disk is full, so that
 * users can always retrieve their files.
 */
export const zipFeature = [
  // These two commands need no access check on entries, because they store only information about files that the same
  // principal has already been allowed to read.
  defineCommand("keepArchive", {
    onFullDisk: "allow",
    allowsPast: true,
    identify: () => [],
    access: () => ({ account: ownWriter }),
    decide: decideSaveArchive,
  }),
  defineCommand("keepChecksums", {
    onFullDisk: "allow",
    allowsPast: true,
    identify: () => [],
    access: () => ({}),
    decide: decideSaveChecksums,
  }),

  defineEvent("archiveKept", {
    ...unannounced,
    audit: "none",
    evolve: evolveArchiveSaved,
    describe: ({ ownerId }, tables) =>
      tables.get(linkTable, [ownerId]) === undefined
        ? `Download of several files by ${userName(tables, ownerId)} started`
        : `Download of several files through link ${ownerId} started`,
  }),
  defineEvent("archiveEnded", {
    ...unannounced,
    audit: "none",
    evolve: evolveArchiveEnded,
    describe: () => "Download of several files expired",
  }),
  defineEvent("versionChecksummed", {
    ...unannounced,
    audit: "none",
    evolve: evolveVersionChecksummed,
    describe: () => "The checksum of a file was computed",
  }),

  defineQuery("getTree", {
    access: () => ({ view: ownView }),
    *answer(tables, request, context) {
      yield* requireReadable(tables, request.versionIds, context.view);
      return yield* getTree(tables, request, context);
    },
    files: ({ entries }) => entries,
  }),
  defineQuery("getArchive", { ...archiveQuery, files: "none" }),
  // The gateway checks that the manifest belongs to the same moment as the caller.
  definePastQuery("getArchive", archiveQuery),

  defineController("archive-expiry", {
    interval: "expiryIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, allArchivesSet),
    decide: (tables, { atMs }) => decideExpireArchives(tables, { atMs, eventsMax: batchCostMax }),
  }),
];
