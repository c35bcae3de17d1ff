import { counted, formatBytes, HoldfastError } from "@holdfast/base";
import type { UnfinishedUpload } from "@holdfast/proto/master/v1/uploads";
import { forEachConcurrently } from "@holdfast/runtime";
import type { CommandContext } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatTime, isoTime } from "../output.ts";
import { joinPath } from "../remote-path.ts";
import type { JobListing } from "../server-job.ts";
import { openSession, type Session } from "../session.ts";
import { pagesOf, withRetries } from "../transfer/retry.ts";

const cancelsInFlightMax = 16;

async function unfinished(session: Session): Promise<readonly UnfinishedUpload[]> {
  const all: UnfinishedUpload[] = [];
  for await (const page of pagesOf((paging) => session.drive.listUploads(paging))) all.push(...page.uploads);
  return all;
}

/** Returns the upload's target path, or only its name if its folder no longer exists. */
function pathOf({ folderPath, name }: UnfinishedUpload): string {
  return folderPath === "" ? name : joinPath(folderPath, name);
}

function senderOf({ linkId, senderName = "a visitor" }: UnfinishedUpload): string {
  return linkId === undefined ? "you" : `${senderName} (link ${linkId})`;
}

/** Lists the unfinished uploads, oldest first. */
export async function uploadListing(session: Session): Promise<JobListing> {
  const all = await unfinished(session);
  const documents = all.map((upload) => ({
    uploadId: upload.uploadId,
    path: pathOf(upload),
    linkId: upload.linkId?.toString(),
    senderName: upload.senderName,
    sizeBytes: upload.sizeBytes === 0n ? undefined : Number(upload.sizeBytes),
    storedBytes: Number(upload.storedBytes),
    startedAt: isoTime(upload.startedAtMs),
    expiresAt: isoTime(upload.expiresAtMs),
  }));
  const rows = all.map((upload) => [
    upload.uploadId,
    formatBytes(Number(upload.storedBytes)),
    upload.sizeBytes === 0n ? "?" : formatBytes(Number(upload.sizeBytes)),
    formatTime(upload.startedAtMs),
    senderOf(upload),
    pathOf(upload),
  ]);
  return { documents, table: formatTable(["ID", "STORED", "TOTAL", "STARTED", "FROM", "PATH"], rows) };
}

/** Cancels the uploads with the given ids or paths, or all uploads. Errors: `UsageError`, `notFound`. */
export async function cancelUploads(
  named: readonly string[],
  isAll: boolean,
  { output, signal }: CommandContext,
): Promise<void> {
  const hasNames = named.length > 0;
  if (isAll === hasNames) throw new UsageError("Specify either the uploads to cancel or --all.");
  const session = await openSession();
  const all = await unfinished(session);
  const chosen = named.length === 0 ? all : [...new Set(named.flatMap((word) => uploadsNamed(all, word)))];
  await forEachConcurrently(chosen, { concurrencyMax: cancelsInFlightMax, signal }, async (upload) => {
    const { uploadId } = upload;
    await withRetries(() => session.drive.abortUpload({ uploadId }), signal);
    output.record({ uploadId, path: pathOf(upload) });
  });
  output.line(`Cancelled ${counted(chosen.length, "upload")}.`);
}

/** Finds the uploads with an id or a path. Several uploads can have the same path. Errors: `notFound`. */
function uploadsNamed(all: readonly UnfinishedUpload[], word: string): readonly UnfinishedUpload[] {
  const matches = all.filter((upload) => upload.uploadId === word || pathOf(upload) === word);
  if (matches.length > 0) return matches;
  throw new HoldfastError("notFound", `No unfinished upload has the id or path "${word}". Nothing was cancelled.`);
}
