/** What owners are told about a file that cannot be read: a label for lists, and a full message. */
export const unreadableWords = {
  away: {
    label: "unavailable",
    message: "This file can't be read now, because no running node has all of it. It may be back when all nodes are.",
  },
  lost: {
    label: "lost",
    message:
      "The content of this file is lost: no node has all of it. Upload it again, or restore an older version. Administrators list such files with `holdfast admin fsck`.",
  },
} as const;

/** Why a file can't be read; see `holdfast.model.v1.Unreadable`. */
export type UnreadableReason = keyof typeof unreadableWords;

/** Converts a `holdfast.model.v1.Unreadable`; undefined if no problem is known. */
export function unreadableReason(wire: number): UnreadableReason | undefined {
  return ([undefined, "away", "lost"] as const)[wire];
}
