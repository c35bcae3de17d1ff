import { safeInteger } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/activity";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { ListNotificationsResponse } from "@holdfast/proto/sharing/v1/activity";
import { Link, linkOptions } from "@tanstack/react-router";
import { Bell } from "lucide-react";
import { lazy, Suspense, useEffect, useId, useRef, useState, type ReactNode } from "react";
import { activityClient } from "../../lib/activity-client.ts";
import { formatMoment, formatWhen } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { showFailure } from "../../ui/failure-toast.ts";
import { useNow } from "../../ui/hooks/use-now.ts";
import { useSelection } from "../files/selection-store.ts";
import styles from "./notification-bell.module.css";
import { openShareDialog } from "./share-search.ts";
import { useNotifications } from "./use-notifications.ts";

const Warnings = lazy(() => import("./warning-notices.tsx").then((module) => ({ default: module.WarningNotices })));
const Offer = lazy(() => import("./warning-notices.tsx").then((module) => ({ default: module.AppDataOffer })));

/**
 * The bell with the unread count and the list of notifications. Opening the list marks them as read on every device.
 */
export function NotificationBell(): ReactNode {
  const answer = useNotifications();
  const panelId = useId();
  const panel = useRef<HTMLDivElement>(null);
  // `newAfter` is undefined while the list is closed. When the list opens, it is set to the number of the last
  // notification that the user has read. Later notifications keep their "new" badge while the list is open, even though
  // opening it marks them as read.
  const [newAfter, setNewAfter] = useState<bigint>();
  const [offered, setOffered] = useState<Notification>();
  const follow = (notification: Notification) => {
    panel.current?.hidePopover();
    if (notification.kind === "keptObjects") setOffered(notification);
  };
  const loaded = answer === "failed" ? undefined : answer;
  const all = loaded?.notifications;
  const unread = all?.filter(({ isUnread }) => isUnread) ?? [];
  const throughNumber = newAfter === undefined ? undefined : unread[0]?.number;
  useEffect(() => {
    if (throughNumber !== undefined)
      activityClient.markNotificationsRead({ requestId: randomHex(), throughNumber }).catch(showFailure);
  }, [throughNumber]);
  const isOpen = newAfter !== undefined;
  useEffect(() => {
    if (isOpen) panel.current?.focus();
  }, [isOpen]);
  useEffect(() => {
    if (loaded !== undefined) useChrome.setState({ openProblemCount: loaded.openProblemCount });
  }, [loaded]);
  const hasWarned = all?.some(({ kind }) => kind === "massChange");
  const newestRead = all?.find(({ isUnread }) => !isUnread)?.number ?? 0n;
  return (
    <>
      <IconButton
        label={
          unread.length === 0
            ? t("Notifications")
            : t("Notifications, {count, number} unread", { count: unread.length })
        }
        className={styles.bell ?? ""}
        data-count={badgeOf(unread.length)}
        popoverTarget={panelId}
      >
        <Bell size={18} />
      </IconButton>
      <div
        ref={panel}
        id={panelId}
        popover="auto"
        // Keyboard shortcuts are disabled while the page contains a dialog, so the role is set only while the list is
        // open.
        role={isOpen ? "dialog" : undefined}
        tabIndex={-1}
        aria-label={t("Notifications")}
        className={styles.panel}
        onToggle={({ newState }) => setNewAfter(newState === "open" ? newestRead : undefined)}
      >
        {newAfter !== undefined && (
          <>
            <h2>{t("Notifications")}</h2>
            {answer === "failed" && <p>{t("Your notifications could not be loaded.")}</p>}
            {loaded !== undefined && <NotificationList answer={loaded} newAfter={newAfter} onFollow={follow} />}
          </>
        )}
      </div>
      <Suspense>{hasWarned && <Warnings revision={loaded} />}</Suspense>
      <Suspense>{offered && <Offer folder={offered} onClose={() => setOffered(undefined)} />}</Suspense>
    </>
  );
}

interface NotificationListProps {
  readonly answer: ListNotificationsResponse;
  /** Notifications with a higher number are marked as new. */
  readonly newAfter: bigint;
  readonly onFollow: (notification: Notification) => void;
}

function NotificationList({ answer, newAfter, onFollow }: NotificationListProps): ReactNode {
  const { notifications, canSendEmails, wantsEmails } = answer;
  return (
    <>
      {notifications.length === 0 && (
        <p>
          {t(
            "No notifications yet. You will be notified here when someone shares an item with you or sends you files.",
          )}
        </p>
      )}
      <ul>
        {notifications.map((notification) => (
          <li key={notification.number}>
            <Item notification={notification} isNew={notification.number > newAfter} onFollow={onFollow} />
          </li>
        ))}
      </ul>
      {canSendEmails && <EmailChoice wantsEmails={wantsEmails} />}
    </>
  );
}

function badgeOf(unreadCount: number): string | undefined {
  if (unreadCount === 0) return undefined;
  return unreadCount > 9 ? "9+" : String(unreadCount);
}

interface ItemProps {
  readonly notification: Notification;
  readonly isNew: boolean;
  readonly onFollow: (notification: Notification) => void;
}

/** Returns the page that a notification opens. */
function targetOf({ kind, entryId, folderId, threadId }: Notification) {
  if (kind === "accessSuspended" || kind === "deviceStuck") return linkOptions({ to: "/security" });
  if (kind === "alert") return linkOptions({ to: "/admin" });
  if (kind === "historyLeftInTrash") return linkOptions({ to: "/trash" });
  if (kind === "massChange") return linkOptions({ to: "/" });
  if (kind === "moveRequested") {
    const search: object = { move: safeInteger(folderId) };
    return linkOptions({ to: "/open/$entryId", params: { entryId: String(entryId) }, search });
  }
  if (kind === "accessRequested")
    return linkOptions({ to: "/open/$entryId", params: { entryId: String(entryId) }, search: openShareDialog });
  return linkOptions({
    to: "/f/$folderId",
    params: { folderId: String(folderId) },
    search: entryId === folderId ? {} : { preview: safeInteger(entryId), comment: safeInteger(threadId) || undefined },
  });
}

function Item({ notification, isNew, onFollow }: ItemProps): ReactNode {
  const { who, text, actor } = notification;
  const nowMs = useNow();
  const atMs = safeInteger(notification.atMs);
  const follow = () => {
    if (notification.kind === "changesRewound") useSelection.setState({ isDetailsOpen: true, detailsTab: "activity" });
    onFollow(notification);
  };
  return (
    <Link {...targetOf(notification)} className={styles.item} onClick={follow}>
      <Avatar profile={actor ?? { id: 0n, kind: ProfileKind.PERSON, name: "", email: who }} sizePx={32} />
      <span className={styles.words}>
        <b>
          <bdi>{who}</bdi>
        </b>{" "}
        {text}
        {notification.quote !== undefined && <q dir="auto">{notification.quote}</q>}
        <small title={formatMoment(atMs)}>{formatWhen(atMs, nowMs)}</small>
      </span>
      {isNew && <i role="img" aria-label={t("New")} />}
    </Link>
  );
}

function EmailChoice({ wantsEmails }: { readonly wantsEmails: boolean }): ReactNode {
  const [isChecked, setChecked] = useState(wantsEmails);
  useEffect(() => setChecked(wantsEmails), [wantsEmails]);
  const choose = (wants: boolean) => {
    setChecked(wants);
    activityClient.setNotificationEmails({ requestId: randomHex(), wantsEmails: wants }).catch((thrown: unknown) => {
      setChecked(!wants);
      showFailure(thrown);
    });
  };
  return (
    <label className={styles.emails}>
      <input type="checkbox" checked={isChecked} onChange={(event) => choose(event.currentTarget.checked)} />
      {t("Also notify me by e-mail")}
    </label>
  );
}
