/** The controller that turns tallies into warnings, and deletes old tallies and warnings. */
import { dayMs, must } from "@holdfast/base";
import { representativesOf } from "../../activity/notifications/recipients.ts";
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { addToCounter, readCounter } from "../../kernel/state.ts";
import { usersTable } from "../../kernel/users.ts";
import { writerKindOf } from "../../kernel/writer-ids.ts";
import { orderedIds, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { massChangeOf } from "./count.ts";
import { actsForOwner, openWarningsOf } from "./readers.ts";
import {
  changeTally,
  sourceOfKey,
  talliesSet,
  tallyOf,
  warningCounter,
  warningExpirySet,
  warningTable,
  writeWarning,
  type Source,
  type Tally,
} from "./state.ts";
import { countedForMs } from "./thresholds.ts";

/**
 * The maximum number of unanswered warnings in 24 hours about one of the owner's devices, or about another person with
 * all of their devices. It keeps a hostile collaborator from flooding the owner with e-mail.
 */
export const dailyWarningsMax = 3;

/** Returns the leader time at which the controller next has work. */
export function warningsDueAtMs(tables: TableReader): number {
  return Math.min(earliestTimeMs(tables, talliesSet), earliestTimeMs(tables, warningExpirySet));
}

/** Decides the controller's next step, which handles one tally or one warning. */
export function decideWarnings(tables: TableReader, atMs: number): Decision {
  const first = { offset: 0, limit: 1 };
  if (earliestTimeMs(tables, talliesSet) <= atMs) {
    const source = sourceOfKey(must(orderedPage(tables, talliesSet, first)[0], "a tally is due"));
    return { events: [reviewTally(tables, source, atMs)], outcome: {} };
  }
  const expiredIds =
    earliestTimeMs(tables, warningExpirySet) <= atMs ? orderedIds(tables, warningExpirySet, first) : [];
  return { events: expiredIds.map((warningId) => ({ kind: "warningExpired", warningId })), outcome: {} };
}

function reviewTally(tables: TableReader, source: Source, atMs: number): DomainEvent {
  const { ownerId, userId, deviceId } = source;
  const tally = tallyOf(tables, source);
  const isMassChange = massChangeOf(tables, source, tally) !== undefined;
  if (!isMassChange || !mayWarn(tables, source, atMs)) {
    const neededUntilMs = neededUntil(tables, isMassChange ? { ...tally, periods: [] } : tally);
    const dueAtMs = neededUntilMs > atMs ? neededUntilMs : 0;
    return { kind: "tallyReviewed", ...source, dueAtMs, dropsChanges: isMassChange };
  }
  const isByOwner = actsForOwner(tables, userId, ownerId);
  return {
    kind: "warningRaised",
    warningId: readCounter(tables, warningCounter) + 1,
    ...source,
    recipientIds: [...new Set([ownerId, ...representativesOf(tables, ownerId), ...(isByOwner ? [userId] : [])])],
    warnsChanger: !isByOwner && deviceId !== 0 && tally.changerMutedUntilMs <= atMs,
  };
}

function mayWarn(tables: TableReader, { ownerId, userId, deviceId }: Source, atMs: number): boolean {
  const similar = openWarningsOf(tables, ownerId).filter(
    (one) =>
      one.ownerId === ownerId &&
      one.userId === userId &&
      (userId !== ownerId || one.deviceId === deviceId || areRewinds(one.deviceId, deviceId)),
  );
  const todayCount = similar.filter((one) => atMs - one.atMs < dayMs).length;
  return todayCount < dailyWarningsMax && tables.get(usersTable, [ownerId]) !== undefined;
}

function areRewinds(...deviceIds: readonly number[]): boolean {
  return deviceIds.every((id) => writerKindOf(id) === "rewind");
}

function neededUntil(tables: TableReader, { periods, warningId, mutedUntilMs, changerMutedUntilMs }: Tally): number {
  const times = [periods.at(-1)?.atMs, tables.get(warningTable, [warningId])?.atMs];
  return Math.max(mutedUntilMs, changerMutedUntilMs, ...times.map((ms) => (ms === undefined ? 0 : ms + countedForMs)));
}

/** Stores a warning about the changes in a tally, and empties the tally. */
export function evolveWarningRaised(tables: Tables, event: EventOf<"warningRaised">, { atMs }: EvolveContext): void {
  const { warningId, ownerId, userId, deviceId, recipientIds, warnsChanger: isOpenForChanger } = event;
  const source = { ownerId, userId, deviceId };
  const damage = massChangeOf(tables, source, tallyOf(tables, source));
  addToCounter(tables, warningCounter, 1);
  if (damage === undefined) return;
  const { weight: _weight, ...fields } = damage;
  writeWarning(tables, warningId, { ...fields, ...source, atMs, lastAtMs: atMs, recipientIds, isOpenForChanger });
  changeTally(tables, source, { periods: [], warningId, dueAtMs: atMs + countedForMs });
}

/** Postpones or deletes a tally. */
export function evolveTallyReviewed(tables: Tables, event: EventOf<"tallyReviewed">): void {
  changeTally(tables, event, { dueAtMs: event.dueAtMs, ...(event.dropsChanges && { periods: [] }) });
}
