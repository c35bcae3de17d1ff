import { distinctBytesFormat, safeInteger } from "@holdfast/base";
import { drive } from "../../lib/rpc.ts";
import { showToast } from "../../ui/toast-store.ts";
import { isFinished, type UploadItem } from "./model/upload-item.ts";

/** Tells at the beginning if files need more space than is left; what fits is stored all the same. */
export async function tellShortRoom(items: Iterable<UploadItem>): Promise<void> {
  const usage = await drive.getUsage({}).catch(() => undefined);
  if (usage === undefined) return;
  // What was stored until the answer came is counted there.
  let neededBytes = 0;
  for (const item of items) if (!isFinished(item)) neededBytes += item.sizeBytes;
  const freeBytes = safeInteger(usage.freeBytes);
  if (neededBytes <= freeBytes) return;
  // Versions give way to the quota, not to a full cluster.
  const isQuotaShort = usage.quotaBytes > 0n && usage.usedBytes + BigInt(neededBytes) > usage.quotaBytes;
  const olderBytes = isQuotaShort ? safeInteger(usage.oldVersions?.bytes ?? 0n) : 0;
  const format = distinctBytesFormat([neededBytes, freeBytes]);
  const first = olderBytes > 0 ? "Older versions give way where they may. " : "";
  showToast(`These files need ${format(neededBytes)}, and ${format(freeBytes)} are left`, {
    detail: `${first}What fits is stored. Empty the trash, or ask an administrator for more space.`,
    isError: neededBytes > freeBytes + olderBytes,
  });
}
