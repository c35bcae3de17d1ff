import { ok } from "@holdfast/base";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { FeedChange } from "../../kernel/feed-change.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideLeaving } from "./decide.ts";

/**
 * Checks whether a decision moves or deletes an entry that is still being copied. If so, the function either refuses
 * the decision or adds the events that stop those copies (see `decideLeaving`).
 */
export function judgeCopies(
  tables: TableReader,
  decision: Decision,
  changesOfEvent: (event: DomainEvent, tables: TableReader) => readonly FeedChange[],
): DecideResult {
  const endedCopies = new Map<number, DomainEvent>();
  for (const event of decision.events) {
    for (const change of changesOfEvent(event, tables)) {
      const leavesFolder = change.kind === "entry" && (change.sourceParentId ?? 0) !== 0;
      if (!leavesFolder) continue;
      const ended = decideLeaving(tables, change.entryId);
      if (!ended.ok) return ended;
      for (const copyEnded of ended.value) endedCopies.set(copyEnded.entryId, copyEnded);
    }
  }
  return ok(endedCopies.size === 0 ? decision : { ...decision, events: [...endedCopies.values(), ...decision.events] });
}
