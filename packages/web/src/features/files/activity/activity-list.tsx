import { safeInteger } from "@holdfast/base";
import type { ActivityLine } from "@holdfast/proto/master/v1/activity";
import { useId, useRef, type ReactNode } from "react";
import { activityClient } from "../../../lib/activity-client.ts";
import { formatMoment } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { problemOf, useInfiniteQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useNow } from "../../../ui/hooks/use-now.ts";
import { useThrottled } from "../../../ui/hooks/use-throttled.ts";
import { openDialog } from "../../../ui/overlay-store.ts";
import { useDrive } from "../drive-store.ts";
import { formatDayAndTime } from "../model/short-date.ts";
import styles from "./activity-list.module.css";

const pageLines = 20;
const refreshMs = 1000;

/** Lists the activity of an entry and its descendants, newest first. The list reloads when files change. */
export function ActivityList({ entryId }: { readonly entryId: number }): ReactNode {
  const query = useInfiniteQuery({
    queryKey: ["activity", entryId],
    initialPageParam: 0,
    queryFn: ({ pageParam: offset, signal }) =>
      activityClient.listActivity({ entryId: BigInt(entryId), offset, limit: pageLines }, { signal }),
    getNextPageParam: ({ hasMore }, pages) => (hasMore ? pages.length * pageLines : undefined),
  });
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(query, useThrottled(changeCount, refreshMs));
  const section = useRef<HTMLElement>(null);
  const lines = query.data?.pages.flatMap((page) => page.lines);
  const showMore = async () => {
    const { hasNextPage } = await query.fetchNextPage();
    if (!hasNextPage) section.current?.focus({ preventScroll: true });
  };
  return (
    <section ref={section} className={styles.activity} tabIndex={-1} aria-label={t("Activity")}>
      {query.error !== null && <p role="alert">{problemOf(query.error)}</p>}
      {lines?.length === 0 && <p>{t("No activity yet.")}</p>}
      <ol>
        {withKeys(lines ?? []).map(({ key, line }) => (
          <Line key={key} line={line} />
        ))}
      </ol>
      {query.hasNextPage && (
        <Button className={styles.more ?? ""} onClick={() => void showMore()}>
          {t("Show older activity")}
        </Button>
      )}
    </section>
  );
}

/** Gives each line a key that stays the same when newer lines appear, so that the focus stays on its line. */
function withKeys(lines: readonly ActivityLine[]): readonly { readonly key: string; readonly line: ActivityLine }[] {
  const counts = new Map<string, number>();
  return lines.map((line) => {
    const name = `${line.atMs} ${line.kind}`;
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    return { key: `${name} ${count}`, line };
  });
}

function Line({ line }: { readonly line: ActivityLine }): ReactNode {
  const nowMs = useNow();
  const atMs = safeInteger(line.atMs);
  const sentenceId = useId();
  const canUndo = line.undoTerms !== undefined || line.undoRewindId !== 0n;
  return (
    <li>
      <span id={sentenceId}>
        <b title={line.actorEmail || undefined}>
          <bdi>{line.who}</bdi>
        </b>{" "}
        {line.text}
        {line.versionAtMs !== undefined &&
          ` ${t("(the version from {time})", { time: formatMoment(safeInteger(line.versionAtMs)) })}`}
      </span>
      <div className={styles.footer}>
        <small title={formatMoment(atMs)}>{formatDayAndTime(atMs, nowMs)}</small>
        {/* The button stays after the undo, so that it keeps the focus when the dialog closes. */}
        {(canUndo || line.isUndone) && (
          <button
            type="button"
            aria-describedby={sentenceId}
            aria-disabled={!canUndo}
            onClick={canUndo ? () => openDialog({ kind: "rewind", line }) : undefined}
          >
            {canUndo ? t("Undo") : t("Undone")}
          </button>
        )}
      </div>
    </li>
  );
}
