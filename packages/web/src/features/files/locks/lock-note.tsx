import { dayMs, safeInteger } from "@holdfast/base";
import type { Lock } from "@holdfast/proto/model/v1/model";
import { Lock as LockIcon } from "lucide-react";
import type { ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { t } from "../../../lib/i18n.ts";
import { Button } from "../../../ui/button.tsx";
import { useNow } from "../../../ui/hooks/use-now.ts";
import { folderName, useDrive } from "../drive-store.ts";
import { formatDayAndTime } from "../model/short-date.ts";
import { describeLock, isEditingLock } from "./describe-lock.ts";
import { mayBreak, onlyManagersText, unlock } from "./lock-actions.ts";
import styles from "./lock-note.module.css";
import { locksOf } from "./obstacles.ts";
import { isOwn, isOwnManual } from "./own-locks.ts";

/** The section of the details panel that says who has locked an entry. It is hidden if there is no lock. */
export function LockNote({ entryId }: { readonly entryId: number }): ReactNode {
  const locks = useDrive(useShallow(() => locksOf(entryId)));
  if (locks.length === 0) return null;
  return (
    <section className={styles.note} aria-label={t("Lock")}>
      {locks.map((lock) => (
        <OneLock key={lock.token} lock={lock} isInherited={Number(lock.entryId) !== entryId} />
      ))}
      {locks.every(mayBreak) ? (
        <Button onClick={() => unlock(entryId)}>{locks.some(isOwnManual) ? t("Unlock") : t("Break the lock…")}</Button>
      ) : (
        <p>{onlyManagersText}</p>
      )}
    </section>
  );
}

function OneLock({ lock, isInherited }: { readonly lock: Lock; readonly isInherited: boolean }): ReactNode {
  const nowMs = useNow();
  const when = (atMs: bigint) => formatDayAndTime(safeInteger(atMs), nowMs);
  // A lock that was taken by hand in the web app lasts for a year, which is not worth showing.
  const endsSoon = safeInteger(lock.expiresAtMs) - nowMs < dayMs;
  const facts = [
    [t("Device"), lock.deviceName],
    [t("Folder"), isInherited ? folderName(Number(lock.entryId)) : ""],
    [t("Since"), when(lock.createdAtMs)],
    [t("Until"), endsSoon ? t("{time}, unless the lock is renewed", { time: when(lock.expiresAtMs) }) : ""],
  ].filter(([, detail]) => detail !== "");
  return (
    <>
      <h3>
        <LockIcon size={16} aria-hidden />
        <span title={lock.holderEmail}>
          {isOwn(lock) && !isEditingLock(lock) ? t("Locked by you") : describeLock(lock)}
        </span>
      </h3>
      <dl>
        {facts.map(([term, detail]) => (
          <div key={term}>
            <dt>{term}</dt>
            <dd>{detail}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}
