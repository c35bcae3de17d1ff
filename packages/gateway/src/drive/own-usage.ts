import { create } from "@bufbuild/protobuf";
import {
  GetEntryRequestSchema,
  GetUsageRequestSchema,
  UsageSchema,
  type CommitFile,
  type GetUsageResponse,
} from "@holdfast/proto/master/v1/master";
import { onBehalfOf, seenBy } from "./actor.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";

/** See `holdfast.drive.v1.GetUsageResponse`. */
export type OwnUsage = Omit<GetUsageResponse, "$typeName" | "$unknown" | "index"> & { readonly usedBytes: bigint };

/**
 * Space used by the caller's files, and what is left for more: in the cluster, or of the caller's quota. For access to one
 * folder: only what is in it.
 */
export async function readOwnUsage(masters: Masters, caller: Caller, scope: RequestScope): Promise<OwnUsage> {
  const usage = await masters.queries.getUsage(create(GetUsageRequestSchema, { userId: caller.userId }), scope);
  const { files, oldVersions, trash, quotaBytes, limits } = usage;
  const usedBytes = [files, oldVersions, trash].reduce((sum, part) => sum + (part?.bytes ?? 0n), 0n);
  const leftBytes = quotaBytes > usedBytes ? quotaBytes - usedBytes : 0n;
  const isLimited = quotaBytes > 0n && leftBytes < usage.freeBytes;
  const freeBytes = isLimited ? leftBytes : usage.freeBytes;
  const { folderId } = caller.access;
  if (folderId === 0n) return { files, oldVersions, trash, quotaBytes, usedBytes, freeBytes, limits };
  const request = create(GetEntryRequestSchema, { entryId: folderId, ...seenBy(caller) });
  const { treeFileCount = 0n, treeBytes = 0n } = (await masters.queries.getEntry(request, scope)).entry ?? {};
  const inFolder = create(UsageSchema, { fileCount: treeFileCount, bytes: treeBytes });
  return { files: inFolder, usedBytes: treeBytes, quotaBytes: 0n, freeBytes };
}

/** Refuses a file that the masters would refuse after it was sent. Errors: quotaExceeded. */
export async function requireQuota(
  masters: Masters,
  { caller, plannedFile }: { readonly caller: Caller; readonly plannedFile: CommitFile },
  scope: RequestScope,
): Promise<void> {
  const { requestId, withinFolderId = 0n, appPasswordId } = onBehalfOf(caller, scope);
  const request = create(GetUsageRequestSchema, {
    userId: caller.userId,
    plannedFile,
    plannedRequestId: requestId,
    plannedWithinFolderId: withinFolderId,
    plannedAppPasswordId: appPasswordId,
  });
  await masters.queries.getUsage(request, scope);
}
