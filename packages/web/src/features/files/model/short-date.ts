import { formatClock, formatDay, formatDayAndYear, formatTimeOfDay } from "../../../lib/format.ts";

/** Formats a time with its day: "Today, 09:12", "Yesterday, 18:03", "12 Mar, 09:12" or "12 Mar 2024, 09:12". */
export function formatDayAndTime(atMs: number, nowMs: number, withSeconds = false): string {
  if (atMs <= 0) return "–";
  const [at, now, yesterday] = [new Date(atMs), new Date(nowMs), new Date(nowMs)];
  yesterday.setDate(now.getDate() - 1);
  const named = { [now.toDateString()]: "Today", [yesterday.toDateString()]: "Yesterday" }[at.toDateString()];
  const day = named ?? (at.getFullYear() === now.getFullYear() ? formatDay : formatDayAndYear)(atMs);
  return `${day}, ${(withSeconds ? formatClock : formatTimeOfDay)(atMs)}`;
}
