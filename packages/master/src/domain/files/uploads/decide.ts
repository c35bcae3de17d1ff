import { checkModifiedAt, checkName, equalBytes, ok, refused, toHex, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { decideChunksWritten } from "../../cluster/chunks/decide.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { notInitialised, invalid, notFound, type Refused } from "../../kernel/refusals.ts";
import { clusterTable } from "../../kernel/state.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { checkFileChunks } from "../changes/check-content.ts";
import { checksumOf } from "../changes/checksums.ts";
import {
  checkCondition,
  checkPartialUpload,
  checkPlannedQuota,
  decideContent,
  type SaveContext,
} from "../changes/commit.ts";
import { freedAtOnceMax } from "../changes/purge.ts";
import { checkUnfinishedUploads } from "../changes/quota.ts";
import { decideStoreObject } from "../changes/store-object.ts";
import type { Destination } from "../tree/access.ts";
import { checkUploadLimit, checkUploadMetadata } from "../tree/account-limits.ts";
import { childNamed } from "../tree/children.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { nameTaken } from "../tree/lookup.ts";
import {
  hasPieces,
  uploadExpirySet,
  uploadPartTable,
  uploadTable,
  type UploadPartRecord,
  type UploadRecord,
} from "../tree/upload-tables.ts";

/** Parts of one upload. */
export const uploadPartsMax = 10_000;
/** Bytes of a part. */
export const partSizeBytesMax = 2 ** 30;
/** Each part is a chunk that masters and nodes keep track of, so only this many parts of an upload may be tiny. */
const tinyPartsMax = 100;
const tinyPartBytes = 4096;
/** Life of an upload from its start. */
export const uploadLifetimeMs = 7 * 24 * 3_600_000;
/** Chunks of one file, 128 GiB of 4 MiB chunks: a commit or a purge changes the row of each in one entry of the log. */
export const fileChunksMax = 32_768;

const noBytes = new Uint8Array(0);

/** What the commands that go on with an upload are given. */
export interface UploadContext extends DecideContext, SaveContext, MayDraft {
  /** Undefined if the writer has none with that id. */
  readonly upload: UploadRecord | undefined;
  /** Undefined if the writer may not store the file there any more. */
  readonly target: Destination | undefined;
}

/** An upload in parts; the gateway chose its id. */
export function decideStartUpload(
  tables: TableReader,
  command: CommandOf<"startUpload">,
  parent: LocatedEntry,
  context: SaveContext,
): DecideResult {
  const problem = checkUploadStart(tables, command);
  if (problem !== undefined) return problem;
  const { uploadId, name, sizeBytes, partSizeBytes, conflict, modifiedAtMs } = command;
  const { userId, appPasswordId = 0 } = context.writer;
  const parentId = parent.entryId;
  const file = { ...command, parentId };
  const isFail = conflict === ConflictPolicy.UNSPECIFIED || conflict === ConflictPolicy.FAIL;
  const { ifVersionId } = command;
  if (ifVersionId !== undefined) {
    const unmet = checkCondition(tables, file);
    if (unmet !== undefined) return unmet;
  } else if (isFail && childNamed(tables, parentId, name) !== undefined) return nameTaken(name);
  const tooMuch =
    checkPlannedQuota(tables, parent.ownerId, file, context) ??
    checkUnfinishedUploads(tables, { userId, ownerId: parent.ownerId }, 0) ??
    checkUploadLimit(tables, userId);
  if (tooMuch !== undefined) return tooMuch;
  const expiresAtMs = context.atMs + uploadLifetimeMs;
  const started = {
    kind: "uploadStarted",
    uploadId,
    ownerId: userId,
    parentId,
    name,
    sizeBytes,
    partSizeBytes,
    conflict,
    expiresAtMs,
    modifiedAtMs,
    ifVersionId,
    appPasswordId,
  } as const;
  return ok({ events: [started], outcome: { partSizeBytes } });
}

function checkUploadStart(
  tables: TableReader,
  command: CommandOf<"startUpload">,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const unfit = checkNewUpload(tables, command);
  if (unfit !== undefined) return unfit;
  const problem = checkName(command.name);
  if (problem !== undefined) return invalid(`The file can't be stored: ${problem}`);
  const { partSizeBytes, sizeBytes, conflict } = command;
  if (partSizeBytes < 1 || partSizeBytes > partSizeBytesMax) {
    return invalid("A part has at least one byte and at most 1 GiB");
  }
  if (sizeBytes > partSizeBytes * uploadPartsMax) {
    return invalid(
      `An upload has at most ${uploadPartsMax} parts, and this one needs larger ones. Where a proxy refuses them its limit must be raised (nginx: client_max_body_size)`,
    );
  }
  if (conflict > ConflictPolicy.FAIL_IF_DIFFERENT) return invalid("The conflict policy is unknown");
  const timeError = checkModifiedAt(command.modifiedAtMs);
  if (timeError !== undefined) return invalid(timeError);
  return undefined;
}

/** The refusal of the id or the announced size of a new upload; otherwise undefined. */
export function checkNewUpload(
  tables: TableReader,
  { uploadId, sizeBytes }: { readonly uploadId: string; readonly sizeBytes: number },
): Refused | undefined {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  if (!/^[0-9a-f]{32}$/.test(uploadId)) return invalid("An upload id is 32 hex digits");
  if (tables.get(uploadTable, [uploadId]) !== undefined)
    return refused({ kind: "precondition", message: "This upload id is in use. Nothing was changed; make a new one." });
  return sizeBytes > cluster.chunkSizeBytes * fileChunksMax ? tooLarge() : undefined;
}

/** The refusal if one more part would leave an upload, which then holds `storedBytes`, with too many tiny ones. */
export function checkTinyParts({ partCount, partSizeBytes }: UploadRecord, storedBytes: number): Refused | undefined {
  const averageBytesMin = Math.min(tinyPartBytes, partSizeBytes / 2);
  if (partCount < tinyPartsMax || storedBytes >= partCount * averageBytesMin) return undefined;
  return invalid(`An upload of more than ${tinyPartsMax} parts needs ${averageBytesMin} bytes a part on average`);
}

/** The refusal of a file with too many chunks. */
export function tooLarge(): Refused {
  return refused({ kind: "tooLarge", message: `A file has at most ${fileChunksMax} chunks. Nothing was changed.` });
}

/** Whether there is an upload, and it has neither expired nor been aborted. */
export function isOpen<U extends UploadRecord>(
  upload: U | undefined,
  { atMs }: { readonly atMs: number },
): upload is U {
  return upload !== undefined && upload.expiresAtMs > atMs;
}

/** A part whose chunks are durable. The same content again changes nothing. */
export function decideStoreUploadPart(
  tables: TableReader,
  command: CommandOf<"storeUploadPart">,
  context: UploadContext,
): DecideResult {
  const { uploadId, part, chunks, lengthBytes, sha256 } = command;
  const { upload, target } = context;
  if (!isOpen(upload, context) || hasPieces(upload)) return notFound("upload");
  // One's own folder may come back from the trash before the commit.
  if (target === undefined && locate(tables, upload.parentId)?.ownerId !== upload.ownerId) return notFound("folder");
  if (part >= uploadPartsMax) return invalid(`An upload has at most ${uploadPartsMax} parts`);
  if (sha256.length !== 32) return invalid("A part's SHA-256 has 32 bytes");
  if (lengthBytes > upload.partSizeBytes) return invalid("The part is longer than the upload's part size");
  const problem = checkFileChunks(tables, { chunks, lengthBytes });
  if (problem !== undefined) return problem;
  const former = tables.get(uploadPartTable, [uploadId, part]);
  if (former !== undefined && former.lengthBytes === lengthBytes && equalBytes(former.sha256, sha256)) {
    return ok({ events: [], outcome: {} });
  }
  const storedBytes = upload.storedBytes - (former?.lengthBytes ?? 0);
  const ownerId = target?.folder.ownerId ?? upload.ownerId;
  const tooMuch =
    checkTinyParts(upload, storedBytes + lengthBytes) ??
    (former === undefined ? checkUploadMetadata(tables, upload.ownerId) : undefined) ??
    checkPartialUpload(tables, ownerId, { ...upload, sizeBytes: storedBytes + lengthBytes }, context) ??
    checkUnfinishedUploads(tables, { userId: upload.ownerId, ownerId }, upload.isCounted ? upload.storedBytes : 0);
  if (tooMuch !== undefined) return tooMuch;
  const written = decideChunksWritten(tables, chunks, context);
  if (!written.ok) return written;
  const chunkIds = chunks.map((chunk) => chunk.chunkId);
  const stored: DomainEvent = {
    kind: "uploadPartStored",
    uploadId,
    part,
    chunkIds,
    lengthBytes,
    sha256,
    crc32: checksumOf(chunks),
  };
  return ok({
    events: [...written.value, stored],
    outcome: {},
  });
}

/** The whole file becomes visible. */
export function decideCommitUpload(
  tables: TableReader,
  command: CommandOf<"commitUpload">,
  context: UploadContext,
): DecideResult {
  const { uploadId, sizeBytes, sha256 } = command;
  const { upload, target } = context;
  if (!isOpen(upload, context) || hasPieces(upload)) return notFound("upload");
  if (target === undefined) return notFound("folder");
  if (sha256.length !== 0 && sha256.length !== 32) return invalid("A SHA-256 has 32 bytes");
  const parts = collectParts(tables, command, upload);
  if (!parts.ok) return parts;
  if (upload.storedBytes !== sizeBytes) return invalid("The size is not the sum of the parts");
  if (upload.sizeBytes !== 0 && upload.sizeBytes !== sizeBytes) return invalid("The size is not the announced one");
  const otherParts = checkParts(parts.value, command.partSha256s);
  if (otherParts !== undefined) return otherParts;
  const chunkIds = parts.value.flatMap((part) => part.chunkIds);
  if (chunkIds.length > fileChunksMax) return tooLarge();
  const { name, conflict, modifiedAtMs } = upload;
  const content = {
    parent: target.folder,
    name,
    conflict,
    sizeBytes,
    sha256: command.isSha256Verified === true ? sha256 : noBytes,
    chunkIds,
    inlineContent: noBytes,
    modifiedAtMs,
    crc32: checksumOf(parts.value),
    ifVersionId: upload.ifVersionId,
    clientChecksums: command.clientChecksums,
    birthAtMs: command.birthAtMs,
    clientId: command.clientId,
    startedAtMs: upload.expiresAtMs - uploadLifetimeMs,
  };
  const object = command.wholeFile?.object;
  const committed =
    object === undefined
      ? decideContent(tables, content, context)
      : decideStoreObject(tables, { ...object, sizeBytes }, { ...context, target }, (now, place) =>
          decideContent(now, { ...content, ...place }, context),
        );
  if (!committed.ok) return committed;
  const { events, outcome } = committed.value;
  if (outcome.comparison !== undefined) return committed;
  const ended: DomainEvent =
    outcome.isUnchanged === true
      ? discarded(tables, uploadId, upload)
      : { kind: "uploadEnded", uploadId, isCommitted: true };
  return ok({ events: [...events, ended], outcome });
}

/** The refusal if the client names its parts and others are stored; otherwise undefined. */
function checkParts(parts: readonly UploadPartRecord[], stated: readonly Uint8Array[]): DecideResult | undefined {
  if (stated.length === 0) return undefined;
  if (stated.length !== parts.length) return invalid(`The upload has ${parts.length} parts, not ${stated.length}`);
  const other = parts.findIndex((part, number) => !equalBytes(part.sha256, stated[number] ?? noBytes));
  if (other < 0) return undefined;
  return refused({
    kind: "checksumMismatch",
    message: `Part ${other} of the upload has another SHA-256 than was stated. No file was stored; send the part again.`,
  });
}

/** Parts may have any length. A short one is only named as the problem when bytes are missing. */
function collectParts(
  tables: TableReader,
  { uploadId, sizeBytes }: CommandOf<"commitUpload">,
  upload: UploadRecord,
): Result<readonly UploadPartRecord[], Refusal> {
  const parts: UploadPartRecord[] = [];
  for (let number = 0; number < upload.partLimit; number++) {
    const part = tables.get(uploadPartTable, [uploadId, number]);
    const isLast = number === upload.partLimit - 1;
    if (
      part === undefined ||
      (upload.storedBytes < sizeBytes && !isLast && part.lengthBytes !== upload.partSizeBytes)
    ) {
      return refused({
        kind: "precondition",
        message: `Part ${number} of the upload is missing or too short. Nothing is lost; send it and commit again.`,
      });
    }
    parts.push(part);
  }
  return ok(parts);
}

/** Given up; its chunks become garbage, those of a large one in steps of `decideExpireUploads`. */
export function decideAbortUpload(
  tables: TableReader,
  { uploadId }: CommandOf<"abortUpload">,
  { upload }: Pick<UploadContext, "upload">,
): DecideResult {
  // An upload that was aborted before may still be being freed; there is nothing more to do.
  if (upload === undefined || upload.expiresAtMs === 0) return ok({ events: [], outcome: {} });
  return ok({ events: [discarded(tables, uploadId, upload)], outcome: {} });
}

/** The end of an upload whose chunks no file takes. */
export function discarded(tables: TableReader, uploadId: string, upload: UploadRecord): DomainEvent {
  const isLarge = chunkCountMax(upload, chunkSizeOf(tables)) > freedAtOnceMax;
  return isLarge ? { kind: "uploadGivenUp", uploadId } : { kind: "uploadEnded", uploadId, isCommitted: false };
}

/**
 * The next step of ending uploads whose time is over: a large one loses its parts first, from the last one. Cost, which
 * `costMax` bounds: one for each event and for each chunk. For a controller.
 */
export function decideExpireUploads(
  tables: TableReader,
  options: { readonly atMs: number; readonly costMax: number },
): Decision {
  const events: DomainEvent[] = [];
  // There is none before the cluster's first event, and no upload either.
  const chunkSizeBytes = chunkSizeOf(tables);
  let left = options.costMax;
  for (const key of orderedPage(tables, uploadExpirySet, { offset: 0, limit: options.costMax })) {
    const uploadId = toHex(restOfTimeKey(key));
    const upload = tables.get(uploadTable, [uploadId]);
    if (upload === undefined || upload.expiresAtMs > options.atMs) break;
    let { partLimit, partCount, storedBytes } = upload;
    while (chunkCountMax({ partCount, storedBytes }, chunkSizeBytes) > freedAtOnceMax && left > 0) {
      partLimit -= 1;
      const part = tables.get(uploadPartTable, [uploadId, partLimit]);
      partCount -= part === undefined ? 0 : 1;
      storedBytes -= part?.lengthBytes ?? 0;
      left -= 1 + (part?.chunkIds.length ?? 0);
      events.push({ kind: "uploadPartDropped", uploadId, part: partLimit });
    }
    if (left <= 0) break;
    left -= 1 + chunkCountMax({ partCount, storedBytes }, chunkSizeBytes);
    events.push({ kind: "uploadEnded", uploadId, isCommitted: false });
  }
  return { events, outcome: {} };
}

/** Chunks of what is stored, at most: each part may end with one that is not full. */
export function chunkCountMax(
  { partCount, storedBytes }: Pick<UploadRecord, "partCount" | "storedBytes">,
  chunkSizeBytes: number,
): number {
  return partCount + Math.floor(storedBytes / chunkSizeBytes);
}

/** The cluster's chunk size in bytes; 0 before its first event. */
export function chunkSizeOf(tables: TableReader): number {
  return tables.get(clusterTable, [])?.chunkSizeBytes ?? 0;
}
