import type { Refusal } from "../../../ui/overlay-store.ts";
import { formatShortList } from "./item-text.ts";

const namesMax = 3;

/**
 * Summarises failed items in one line. For a single item, the line gives the reason. For several items, it lists the
 * first few names, followed by the reason if all items failed for the same reason. `isShortened` is true if the line
 * omits any names or reasons.
 */
export function summarizeRefusals(refusals: readonly Refusal[]): {
  readonly detail: string;
  readonly isShortened: boolean;
} {
  const [reason = "", ...otherReasons] = new Set(refusals.map((refusal) => refusal.reason));
  if (refusals.length === 1) return { detail: reason, isShortened: false };
  const isOneReason = otherReasons.length === 0;
  const names = refusals.slice(0, namesMax).map(({ name }) => name);
  const list = formatShortList(names, refusals.length);
  return { detail: isOneReason ? `${list}: ${reason}` : list, isShortened: refusals.length > namesMax || !isOneReason };
}
