import { LockKind, type Lock } from "@holdfast/proto/model/v1/model";
import { useChrome } from "../../../ui/chrome-store.ts";

/** Whether the signed-in user holds the lock. */
export function isOwn({ holderEmail }: Lock): boolean {
  return holderEmail === useChrome.getState().email;
}

/** Whether the signed-in user has taken the lock by hand. */
export function isOwnManual(lock: Lock): boolean {
  return lock.kind === LockKind.MANUAL && isOwn(lock);
}
