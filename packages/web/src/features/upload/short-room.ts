import { distinctBytesFormat, ignoreHoldfastError, safeInteger } from "@holdfast/base";
import { isLinkPage } from "../../lib/base-path.ts";
import { drive } from "../../lib/rpc.ts";
import { isFinished, type UploadItem } from "./model/upload-item.ts";

/** Returns a warning if the files need more space than is left; undefined if they fit, or if that is unknown. */
export async function checkRoom(items: Iterable<UploadItem>, folderId: number): Promise<string | undefined> {
  if (isLinkPage) return undefined;
  const usage = await drive.getUsage({}).catch(ignoreHoldfastError);
  if (usage === undefined) return undefined;
  // Finished items are skipped, because the usage already includes them.
  let neededBytes = 0;
  for (const item of items) if (!isFinished(item)) neededBytes += item.sizeBytes;
  const freeBytes = safeInteger(usage.freeBytes);
  if (neededBytes <= freeBytes) return undefined;
  // Uploads into somebody else's folder count against that owner's quota, which is not known here.
  const folder = await drive.getEntry({ entryId: BigInt(folderId) }).catch(ignoreHoldfastError);
  if (folder === undefined || folder.entry?.role !== undefined) return undefined;
  // Older versions are deleted automatically to stay within the quota, but not when the cluster is full.
  const isQuotaShort = usage.quotaBytes > 0n && usage.usedBytes + BigInt(neededBytes) > usage.quotaBytes;
  const hasOlder = isQuotaShort && (usage.oldVersions?.bytes ?? 0n) > 0n;
  const format = distinctBytesFormat([neededBytes, freeBytes]);
  const older = hasOlder ? "Older versions give way where they may. " : "";
  return `These files need ${format(neededBytes)}, and ${format(freeBytes)} are left. ${older}What fits is stored.`;
}
