import { safeInteger } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/activity";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { ListNotificationsResponse } from "@holdfast/proto/sharing/v1/activity";
import { Link, linkOptions } from "@tanstack/react-router";
import { Bell } from "lucide-react";
import { useEffect, useId, useRef, useState, type ReactNode } from "react";
import { activityClient } from "../../lib/activity-client.ts";
import { isRetryable } from "../../lib/failure.ts";
import { formatMoment, formatWhen } from "../../lib/format.ts";
import { randomHex } from "../../lib/random.ts";
import { delay } from "../../lib/time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { useNow } from "../../ui/use-now.ts";
import { useDrive } from "../files/drive-store.ts";
import styles from "./notification-bell.module.css";

/** The shortest time between two requests. */
const pauseMs = 300;
const retryMs = 5000;

/**
 * The bell with the unread count and the list of notifications. Opening the list marks them as read on every device.
 */
export function NotificationBell(): ReactNode {
  const answer = useNotifications();
  const panelId = useId();
  const panel = useRef<HTMLDivElement>(null);
  // This is set while the list is open. Notifications with a higher number stay marked as new, although they are read
  // now.
  const [markedAfter, setMarkedAfter] = useState<bigint>();
  const all = answer === "unknown" ? undefined : answer?.notifications;
  const unread = all?.filter(({ isUnread }) => isUnread) ?? [];
  const throughNumber = markedAfter === undefined ? undefined : unread[0]?.number;
  useEffect(() => {
    if (throughNumber !== undefined)
      activityClient.markNotificationsRead({ requestId: randomHex(), throughNumber }).catch(showFailure);
  }, [throughNumber]);
  const isOpen = markedAfter !== undefined;
  useEffect(() => {
    if (isOpen) panel.current?.focus();
  }, [isOpen]);
  const newestRead = all?.find(({ isUnread }) => !isUnread)?.number ?? 0n;
  return (
    <>
      <IconButton
        label={unread.length === 0 ? "Notifications" : `Notifications, ${unread.length} unread`}
        className={styles["bell"] ?? ""}
        data-count={unread.length === 0 ? undefined : unread.length > 9 ? "9+" : unread.length}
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
        aria-label="Notifications"
        className={styles["panel"]}
        onToggle={({ newState }) => setMarkedAfter(newState === "open" ? newestRead : undefined)}
      >
        {markedAfter !== undefined && (
          <>
            <h2>Notifications</h2>
            {answer === "unknown" && <p>Your notifications are unknown at the moment.</p>}
            {all?.length === 0 && (
              <p>Nothing yet. You are told here when somebody shares with you or sends you files.</p>
            )}
            <ul>
              {all?.map((one) => (
                <li key={one.number}>
                  <Item
                    notification={one}
                    isNew={one.number > markedAfter}
                    onFollow={() => panel.current?.hidePopover()}
                  />
                </li>
              ))}
            </ul>
            {typeof answer === "object" && answer.canSendEmails && <EmailChoice wantsEmails={answer.wantsEmails} />}
          </>
        )}
      </div>
    </>
  );
}

/**
 * Loads the notifications, and reloads them after changes, one request at a time. Returns "unknown" after a failure.
 */
function useNotifications(): ListNotificationsResponse | "unknown" | undefined {
  const [answer, setAnswer] = useState<ListNotificationsResponse | "unknown">();
  useEffect(() => {
    const leaving = new AbortController();
    const { signal } = leaving;
    const work = { isRunning: false, isOutdated: false };
    const load = async () => {
      work.isOutdated = true;
      if (work.isRunning) return;
      work.isRunning = true;
      while (work.isOutdated && !signal.aborted) {
        work.isOutdated = false;
        try {
          setAnswer(await activityClient.listNotifications({}, { signal }));
          await delay(pauseMs, signal);
        } catch (thrown) {
          if (!signal.aborted) setAnswer("unknown");
          work.isOutdated ||= isRetryable(thrown);
          await delay(retryMs, signal);
        }
      }
      work.isRunning = false;
    };
    void load();
    const stop = useDrive.subscribe((now, before) => {
      if (now.notificationChangeCount !== before.notificationChangeCount) void load();
    });
    return () => {
      stop();
      leaving.abort();
    };
  }, []);
  return answer;
}

interface ItemProps {
  readonly notification: Notification;
  readonly isNew: boolean;
  readonly onFollow: () => void;
}

function Item({ notification: { who, text, entryId, folderId, ...rest }, isNew, onFollow }: ItemProps): ReactNode {
  const nowMs = useNow();
  const atMs = safeInteger(rest.atMs);
  const target =
    rest.kind === "accessSuspended"
      ? linkOptions({ to: "/security" })
      : linkOptions({
          to: "/f/$folderId",
          params: { folderId: String(folderId) },
          search: entryId === folderId ? {} : { preview: safeInteger(entryId) },
        });
  return (
    <Link {...target} className={styles["item"]} onClick={onFollow}>
      <Avatar profile={rest.actor ?? { id: 0n, kind: ProfileKind.PERSON, name: "", email: who }} sizePx={32} />
      <span className={styles["words"]}>
        <b>
          <bdi>{who}</bdi>
        </b>{" "}
        {text}
        <small title={formatMoment(atMs)}>{formatWhen(atMs, nowMs)}</small>
      </span>
      {isNew && <i role="img" aria-label="New" />}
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
    <label className={styles["emails"]}>
      <input type="checkbox" checked={isChecked} onChange={(event) => choose(event.currentTarget.checked)} />
      Also tell me by e-mail
    </label>
  );
}
