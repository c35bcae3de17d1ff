import { LockKind, type Lock } from "@holdfast/proto/model/v1/model";
import { t } from "../../../lib/i18n.ts";

/** Whether a lock means that the file is open in an editor in the browser. */
export function isEditingLock({ kind }: Lock): boolean {
  return kind === LockKind.EDITOR || kind === LockKind.OFFICE;
}

/** Says who has locked an item, or who is editing it. */
export function describeLock(lock: Lock): string {
  const name = [lock.holderName, ...lock.coeditorNames].join(", ");
  return isEditingLock(lock) ? t("Being edited by {name}", { name }) : t("Locked by {name}", { name });
}
