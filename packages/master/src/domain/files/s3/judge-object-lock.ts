/**
 * The one rule for Object Lock. The dispatcher asks it about the events of every command and controller, so no decision can
 * forget it. Every way to lose a version begins with one of the events in `threatOf`: what is purged is trashed first.
 */
import { utcMinuteText } from "@holdfast/base";
import type { Decision } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { sourceIdOf } from "../copy/step.ts";
import { isVersioningUsed, versioningIn } from "../tree/bucket-versioning.ts";
import { entryTable } from "../tree/entries.ts";
import { entryKind } from "../tree/entry-record.ts";
import { lineageOf, wayBack } from "../tree/lookup.ts";
import { legalHoldEndMs, protectionEndOf } from "../tree/version-protection.ts";
import { readVersion } from "../tree/versions.ts";

type Context = MayDraft & { readonly atMs: number };

/** The refusal if these events would delete or displace a protected version, or weaken its retention; otherwise undefined. */
export function checkObjectLock(
  tables: TableReader,
  events: readonly DomainEvent[],
  context: Context,
): Refused | undefined {
  if (!isVersioningUsed(tables)) return undefined;
  if (events.every((event) => threatOf(tables, event, context.atMs) === undefined)) return undefined;
  // An earlier event may have ended the protection, or taken the protected file out of a folder.
  const draft = createDraft(tables, context);
  for (const event of events) {
    const refusal = threatOf(draft.tables, event, context.atMs);
    if (refusal !== undefined) return refusal;
    draft.add([event]);
  }
  return undefined;
}

/** A controller's step without the removal of what is protected. Nobody could be told of a refusal. */
export function sparingProtected(tables: TableReader, step: Decision, atMs: number): Decision {
  if (!isVersioningUsed(tables)) return step;
  const sparedIds = new Set<number>();
  const events = step.events.filter((event) => {
    if (event.kind === "entryPurged") return !sparedIds.has(event.entryId);
    if (event.kind === "copyAdvanced" || threatOf(tables, event, atMs) === undefined) return true;
    if ("entryId" in event) sparedIds.add(event.entryId ?? 0);
    return false;
  });
  return { ...step, events };
}

function threatOf(tables: TableReader, event: DomainEvent, atMs: number): Refused | undefined {
  if (event.kind === "entryTrashed") return checkLeaving(tables, event.entryId, atMs);
  if (event.kind === "entryMoved" || event.kind === "entryTransferred")
    return checkLeaving(tables, event.entryId, atMs) ?? checkArriving(tables, event);
  if (event.kind === "entryRestored") {
    const entry = tables.get(entryTable, [event.entryId]);
    return entry && checkArriving(tables, { ...event, sourceParentId: wayBack(tables, entry).folderId });
  }
  // A move to another owner copies first. It is refused now, so that nobody waits for it.
  if (event.kind === "copyAdvanced" && event.trashesSource === true)
    return checkLeaving(tables, sourceIdOf(event), atMs);
  if (event.kind === "versionLockSet") return checkRetention(tables, event, atMs);
  if (event.kind !== "versionPurged") return undefined;
  const endMs = protectionEndOf(readVersion(tables, event.versionId) ?? {}) ?? 0;
  return endMs > atMs
    ? refuse("denied", `This version ${lockText(endMs)}, so it can't be deleted.`, "ObjectLock")
    : undefined;
}

function checkLeaving(tables: TableReader, entryId: number, atMs: number): Refused | undefined {
  const entry = tables.get(entryTable, [entryId]);
  const endMs = entry?.protectedUntilMs ?? 0;
  if (entry === undefined || endMs <= atMs || lineageOf(tables, entryId).at(-1)?.trashedAtMs !== 0) return undefined;
  const what = entry.kind === entryKind.file ? `A version of "${entry.name}"` : `A file in "${entry.name}"`;
  return refuse(
    "denied",
    `${what} ${lockText(endMs)}, so "${entry.name}" can't be deleted, moved or renamed.`,
    "ObjectLock",
  );
}

/** One command can't give a retention to all files of a folder, and a bucket would bring its own settings with it. */
function checkArriving(
  tables: TableReader,
  move: Pick<EventOf<"entryMoved">, "entryId" | "sourceParentId" | "targetParentId">,
): Refused | undefined {
  const target = versioningIn(tables, move.targetParentId);
  const { childCount = 0, hasVersioning = false } = tables.get(entryTable, [move.entryId]) ?? {};
  if (target?.defaultMode === undefined || (childCount === 0 && !hasVersioning)) return undefined;
  if (versioningIn(tables, move.sourceParentId)?.entryId === target.entryId) return undefined;
  return refuse(
    "denied",
    "A folder can't be moved into a bucket with a default retention (Object Lock). Copy it there.",
    "ObjectLock",
  );
}

function checkRetention(tables: TableReader, wanted: EventOf<"versionLockSet">, atMs: number): Refused | undefined {
  const { retentionMode, retainUntilMs = 0 } = readVersion(tables, wanted.versionId) ?? {};
  const isExtended = wanted.retentionMode === retentionMode && (wanted.retainUntilMs ?? 0) >= retainUntilMs;
  if (retainUntilMs <= atMs || isExtended || (retentionMode === "GOVERNANCE" && wanted.isBypassed === true))
    return undefined;
  return refuse(
    "denied",
    `This version ${lockText(retainUntilMs)}, and its retention can only be extended.`,
    "ObjectLock",
  );
}

function lockText(endMs: number): string {
  if (endMs === legalHoldEndMs) return "is under a legal hold (Object Lock)";
  return `is locked until ${utcMinuteText(endMs)} UTC (Object Lock)`;
}
