import { formatClock, formatDay, formatDayAndYear, formatTimeOfDay } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";

/** Formats a time with its day: "Today, 09:12", "Yesterday, 18:03", "12 Mar, 09:12" or "12 Mar 2024, 09:12". */
export function formatDayAndTime(atMs: number, nowMs: number, withSeconds = false): string {
  if (atMs === 0) return "–";
  const [at, now, yesterday] = [new Date(atMs), new Date(nowMs), new Date(nowMs)];
  yesterday.setDate(now.getDate() - 1);
  const time = (withSeconds ? formatClock : formatTimeOfDay)(atMs);
  if (at.toDateString() === now.toDateString()) return t("Today, {time}", { time });
  if (at.toDateString() === yesterday.toDateString()) return t("Yesterday, {time}", { time });
  return `${(at.getFullYear() === now.getFullYear() ? formatDay : formatDayAndYear)(atMs)}, ${time}`;
}
