/** Locks a document while it is being edited. Other people see who holds the lock, and cannot replace the file. */
import { HoldfastError, ignoringInstancesOf, minuteMs, secondMs } from "@holdfast/base";
import { useEffect } from "react";
import { gatewayUrl, pageMark } from "../../../../lib/base-path.ts";
import { randomHex } from "../../../../lib/random.ts";
import { every, nowMs } from "../../../../lib/time.ts";
import { lockClient } from "../../locks/lock-client.ts";
import type { EditedFile } from "../edited-file.ts";

const renewalIntervalMs = 30 * secondMs;
/** The lock is not renewed after this long without a change, so that a forgotten tab does not block other people. */
const idleMsMax = 15 * minuteMs;

type LockedFile = Pick<EditedFile, "entryId" | "editSession">;

/** Takes or renews the lock. Errors: locked, denied, notFound, unavailable. */
export async function lockForEditing({ entryId, editSession }: LockedFile): Promise<void> {
  await lockClient.lockFile({ requestId: randomHex(), entryId: BigInt(entryId), editorToken: editSession });
}

/** Releases the lock with a request that outlives the tab. If the request fails, the lock expires by itself. */
function unlock({ entryId, editSession }: LockedFile): void {
  void fetch(gatewayUrl("holdfast.sharing.v1.LockService/UnlockFile"), {
    method: "POST",
    headers: [["Content-Type", "application/json"], [...pageMark]],
    body: JSON.stringify({ requestId: randomHex(), entryId, editorToken: editSession }),
    keepalive: true,
  }).catch(ignoringInstancesOf(TypeError));
}

/** Holds the lock while the component is mounted and the user is active. */
export function useEditingLock({ entryId, editSession }: LockedFile, activity: { readonly changedAtMs: number }): void {
  useEffect(() => {
    const file = { entryId, editSession };
    const renew = () => {
      // A refusal needs no message here, because the next save meets the same problem and reports it.
      if (nowMs() - activity.changedAtMs < idleMsMax)
        void lockForEditing(file).catch(ignoringInstancesOf(HoldfastError));
    };
    const release = () => unlock(file);
    renew();
    const stopRenewing = every(renewalIntervalMs, renew);
    addEventListener("pagehide", release);
    return () => {
      stopRenewing();
      removeEventListener("pagehide", release);
      release();
    };
  }, [entryId, editSession, activity]);
}
