import { safeInteger } from "@holdfast/base";
import type { GetUsageBreakdownResponse, GetUsageResponse } from "@holdfast/proto/drive/v1/drive";
import type { UseQueryResult } from "@tanstack/react-query";
import { queryClient, useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { drive } from "../../lib/rpc.ts";
import { useThrottled } from "../../ui/hooks/use-throttled.ts";
import { useDrive } from "../files/drive-store.ts";

export interface Usage {
  readonly usedBytes: number;
  readonly freeBytes: number;
  /** The user's quota, or the capacity of the cluster. */
  readonly totalBytes: number;
  readonly filesBytes: number;
  readonly fileCount: number;
  readonly oldVersionsBytes: number;
  readonly trashBytes: number;
  readonly trashCount: number;
  /**
   * The number of files and folders, including those in the trash, and the maximum number allowed. Undefined if the
   * server does not report these figures.
   */
  readonly entries: { readonly count: number; readonly max: number } | undefined;
  /**
   * The total size of properties, S3 tags, older versions, shares, links and comments. This and `metadataBytesMax` are 0
   * if the server omits them.
   */
  readonly metadataBytes: number;
  readonly metadataBytesMax: number;
}

const reloadEveryMs = 1000;

/** Loads the user's storage usage, and reloads it when files change. */
export function useUsage(): UseQueryResult<Usage> {
  const query = useQuery({ queryKey: ["usage"], queryFn: async () => usageFromWire(await drive.getUsage({})) });
  const tick = useDrive((state) => state.tick);
  useRefetchOnChange(query, useThrottled(tick, reloadEveryMs));
  return query;
}

/** Like `useUsage`, but loads the usage by file type and the totals of older versions by age. */
export function useUsageBreakdown(): UseQueryResult<GetUsageBreakdownResponse> {
  const query = useQuery({ queryKey: ["usage", "breakdown"], queryFn: () => drive.getUsageBreakdown({}) });
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(query, useThrottled(changeCount, reloadEveryMs));
  return query;
}

/** Reloads the usage and its breakdown immediately. Call it after the user has freed space. */
export function reloadUsage(): void {
  void queryClient.invalidateQueries({ queryKey: ["usage"] });
}

function usageFromWire(wire: GetUsageResponse): Usage {
  const usedBytes = safeInteger(wire.usedBytes);
  const freeBytes = safeInteger(wire.freeBytes);
  const quotaBytes = safeInteger(wire.quotaBytes);
  return {
    usedBytes,
    freeBytes,
    totalBytes: quotaBytes === 0 ? usedBytes + freeBytes : quotaBytes,
    filesBytes: safeInteger(wire.files?.bytes ?? 0n),
    fileCount: safeInteger(wire.files?.fileCount ?? 0n),
    oldVersionsBytes: safeInteger(wire.oldVersions?.bytes ?? 0n),
    trashBytes: safeInteger(wire.trash?.bytes ?? 0n),
    trashCount: safeInteger(wire.trash?.fileCount ?? 0n),
    metadataBytes: safeInteger(wire.limits?.metadataBytes ?? 0n),
    metadataBytesMax: safeInteger(wire.limits?.metadataBytesMax ?? 0n),
    entries: wire.limits && { count: safeInteger(wire.limits.entryCount), max: safeInteger(wire.limits.entriesMax) },
  };
}
