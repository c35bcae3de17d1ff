import { dateFormatOf } from "../../../lib/format.ts";

const clockFormat = dateFormatOf({ hour: "2-digit", minute: "2-digit" });
const secondsFormat = dateFormatOf({ timeStyle: "medium" });
const dayFormat = dateFormatOf({ day: "numeric", month: "short" });
const yearFormat = dateFormatOf({ day: "numeric", month: "short", year: "numeric" });

/** "Today, 09:12", "Yesterday, 18:03", "12 Mar, 09:12", "12 Mar 2024, 09:12". */
export function formatDayAndTime(atMs: number, nowMs: number, withSeconds = false): string {
  if (atMs <= 0) return "–";
  const [at, now, yesterday] = [new Date(atMs), new Date(nowMs), new Date(nowMs)];
  yesterday.setDate(now.getDate() - 1);
  const named = { [now.toDateString()]: "Today", [yesterday.toDateString()]: "Yesterday" }[at.toDateString()];
  const day = named ?? (at.getFullYear() === now.getFullYear() ? dayFormat : yearFormat)(atMs);
  return `${day}, ${(withSeconds ? secondsFormat : clockFormat)(atMs)}`;
}
