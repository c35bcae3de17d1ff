import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { useState } from "react";
import { nowMs } from "../../lib/time.ts";
import { useAppPasswords } from "../security/security-queries.ts";
import { idsUsedEarlier } from "./model/used-earlier.ts";

export interface Arrivals {
  /** The app passwords that were used for the first time since the page was opened. */
  readonly arrived: readonly AppPasswordInfo[];
  readonly error: Error | null;
  readonly retry: () => void;
}

/** Watches for devices that connect while the page is open. */
export function useArrivals(): Arrivals {
  const { data, error, errorUpdateCount, refetch } = useAppPasswords();
  const used = data?.appPasswords.filter(({ lastUsedAtMs }) => lastUsedAtMs !== 0n);
  const [openedAtMs] = useState(nowMs);
  const [earlierIds, setEarlierIds] = useState<readonly string[]>();
  if (earlierIds === undefined && used !== undefined)
    setEarlierIds(idsUsedEarlier(used, { openedAtMs, isListLate: errorUpdateCount > 0 }));
  const arrived = used?.filter(({ appPasswordId }) => earlierIds?.includes(appPasswordId) === false) ?? [];
  return { arrived, error, retry: () => void refetch() };
}
