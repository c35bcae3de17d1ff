import { safeInteger } from "@holdfast/base";
import type { GetUsageResponse } from "@holdfast/proto/drive/v1/drive";
import { useEffect, useState } from "react";
import { create } from "zustand";
import { drive } from "../../lib/rpc.ts";
import { after } from "../../lib/time.ts";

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
  /** Files and folders with the trash, and their limit. Undefined if the server does not tell. */
  readonly entries: { readonly count: number; readonly max: number } | undefined;
}

const useUsageStore = create<{ readonly usage: Usage | undefined }>(() => ({ usage: undefined }));
const settleMs = 3000;

/** Loads the usage, and again shortly after `changes` has increased. Undefined until it is loaded. */
export function useUsage(changes: number): Usage | undefined {
  const usage = useUsageStore((state) => state.usage);
  const [asked, setAsked] = useState(0);
  useEffect(() => {
    drive.getUsage({}).then(
      (answer) => useUsageStore.setState({ usage: usageFromWire(answer) }),
      () => undefined, // What is known stays on screen; the next change asks again.
    );
  }, [asked]);
  useEffect(() => after(settleMs, () => setAsked(changes)), [changes]);
  return usage;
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
    entries: wire.limits && { count: safeInteger(wire.limits.entryCount), max: safeInteger(wire.limits.entriesMax) },
  };
}
