import type { ListNotificationsResponse } from "@holdfast/proto/sharing/v1/activity";
import { useEffect, useState } from "react";
import { activityClient } from "../../lib/activity-client.ts";
import { isRetryable } from "../../lib/failure.ts";
import { delay } from "../../lib/time.ts";
import { useDrive } from "../files/drive-store.ts";

/** The minimum time between two requests. */
const pauseMs = 300;
const retryMs = 5000;

/**
 * Loads the notifications, and reloads them after changes, one request at a time. Returns undefined until the
 * first response, and "failed" if the last request failed.
 */
export function useNotifications(): ListNotificationsResponse | "failed" | undefined {
  const [answer, setAnswer] = useState<ListNotificationsResponse | "failed">();
  useEffect(() => {
    const unmounted = new AbortController();
    const { signal } = unmounted;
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
          if (!signal.aborted) setAnswer("failed");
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
      unmounted.abort();
    };
  }, []);
  return answer;
}
