/**
 * The rule that a path that was restricted never becomes open by accident: a folder that appears there is restricted.
 */
import { asAccount, includesRole, ok, phrase, type Result } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import type { Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { refuse } from "../../kernel/refusals.ts";
import { readCounter } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor } from "../../tree/access/access.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import {
  pathsLeftBy,
  pathsStoredIn,
  shareChangesCounter,
  writingShare,
  type RestrictedPath,
} from "../../tree/access/restricted-paths.ts";
import { checkMayHoldRestricted } from "../../tree/access/restrictions.ts";
import { aliasFor } from "../../tree/access/share-names.ts";
import { shareTable, type ShareRecord } from "../../tree/access/shares.ts";
import { entryKind, entryTable, hasSharesOrLinks } from "../../tree/entries/entries.ts";
import { childNamed } from "../../tree/places/children.ts";
import { locate } from "../../tree/places/locate.ts";
import { Arrivals, type Arrival } from "./arrivals.ts";
import { sharedWithin } from "./subtrees.ts";

/** If more folders inside a moved folder would have to be restricted, that folder is restricted instead. */
const restrictedAtOnceMax = 50;
/** The most rows that are read to find the shares and links inside one such folder. */
const searchedRowsMax = 200;

/** An open folder that gets a restricted path. */
interface Successor extends Pick<Arrival, "entryId" | "name"> {
  readonly former: RestrictedPath;
  /** The folders above it. */
  readonly aboveIds: readonly number[];
}

/**
 * Adds the events that restrict each folder that arrives at a restricted path, and that keep the access of a writer who
 * had it before. `userId` is 0 for a link's visitor. Errors: `denied` (the writer would lose access), `precondition`.
 */
export function keepRestricted(
  tables: TableReader,
  events: readonly DomainEvent[],
  userId: number,
): Result<readonly DomainEvent[], Refusal> {
  if (!hasLevel(tables, featureLevels.third)) return ok(events);
  const arrivals = new Arrivals(tables);
  /** The folders that these events take from their places. One of the events may put another folder there. */
  const departedIds: number[] = [];
  const restrictedIds = new Set(events.flatMap((event) => (event.kind === "restrictionSet" ? event.entryId : [])));
  const kept: DomainEvent[] = [];
  for (const event of events) {
    kept.push(event);
    const arrival = arrivals.note(event);
    const lineage = arrival?.isFolder === true ? [...arrivals.lineageOf(arrival)] : [];
    for (const successor of successorsIn(tables, lineage, departedIds)) {
      if (restrictedIds.has(successor.entryId)) continue;
      restrictedIds.add(successor.entryId);
      const added = restricting(tables, successor, { userId, lineage });
      if (!added.ok) return added;
      // The restriction comes before the folder's files, whose activity and webhooks would otherwise reveal them.
      kept.push(...added.value);
    }
    if (event.kind === "entryTrashed" || event.kind === "entryMoved") departedIds.push(event.entryId);
  }
  return ok(kept);
}

/** Returns the open folders that have a restricted path, among the first folder of a lineage and those inside it. */
function successorsIn(tables: TableReader, lineage: readonly Arrival[], departedIds: readonly number[]): Successor[] {
  const [top, ...above] = lineage;
  if (top === undefined) return [];
  const aboveIds = above.map(({ entryId }) => entryId);
  const departed = departedIds.flatMap((entryId) => {
    const entry = tables.get(entryTable, [entryId]);
    return entry?.kind === entryKind.folder ? { ...entry, entryId } : [];
  });
  const successors: Successor[] = [];
  let topPath = top.name;
  for (const { entryId: folderId, name } of above) {
    const justLeft = departed
      .filter(({ parentId }) => parentId === folderId)
      .flatMap((one) => pathsLeftBy(tables, one));
    for (const former of [...justLeft, ...(pathsStoredIn(tables, folderId) ?? [])]) {
      if (former.path !== topPath && !former.path.startsWith(`${topPath}/`)) continue;
      const names = former.path.slice(topPath.length).split("/").slice(1);
      const successor = follow(tables, { ...top, former, aboveIds }, names);
      if (successor !== undefined) successors.push(successor);
      if (successors.length > restrictedAtOnceMax) return isOpen(tables, top) ? [{ ...top, former, aboveIds }] : [];
    }
    topPath = `${name}/${topPath}`;
  }
  return successors;
}

/** Follows names down from a folder. Returns the folder at their end, if it exists and must be restricted. */
function follow(tables: TableReader, top: Successor, names: readonly string[]): Successor | undefined {
  let found = top;
  for (const name of names) {
    const child = childNamed(tables, found.entryId, name);
    if (child?.entry.kind !== entryKind.folder) return undefined;
    found = { ...found, entryId: child.entryId, name, aboveIds: [found.entryId, ...found.aboveIds] };
  }
  // A large folder that returns to its path still contains its restricted folders.
  const hasReturned = found.former.isSummary && found.former.formerId === found.entryId;
  return isOpen(tables, found) && !hasReturned ? found : undefined;
}

function isOpen(tables: TableReader, { entryId }: Pick<Arrival, "entryId">): boolean {
  return tables.get(entryTable, [entryId])?.isRestricted !== true;
}

function restricting(
  tables: TableReader,
  { entryId, name, former, aboveIds }: Successor,
  { userId, lineage }: { readonly userId: number; readonly lineage: readonly Arrival[] },
): Result<readonly DomainEvent[], Refusal> {
  if (checkMayHoldRestricted(tables, { entryId: 0, ancestorIds: aboveIds }) !== undefined)
    return refuse(
      "precondition",
      phrase(
        '"{name}" was a restricted folder, and a folder with S3 versioning can\'t contain one. Choose another name.',
        { name },
      ),
    );
  if (bringsAccess(tables, entryId, former))
    return refuse(
      "precondition",
      phrase(
        '"{name}" was a restricted folder, but the folder that would take its place has its own shares or links. Choose another name, or restrict that folder first.',
        { name },
      ),
    );
  const restriction = { kind: "restrictionSet", entryId, isOn: true, isAutomatic: true } as const;
  const target = lineage.slice(1).find((one) => tables.get(entryTable, [one.entryId]) !== undefined);
  if (findFor(tables, asAccount(userId), "share", target?.entryId ?? 0) !== undefined) return ok([restriction]);
  const share = formerShare(tables, former, userId);
  if (share === undefined)
    return refuse(
      "denied",
      phrase(
        '"{name}" was a restricted folder, so a new folder in its place would be restricted too. Choose another name, or ask a manager to create the folder.',
        { name },
      ),
    );
  const { granteeId, role, grantedById, expiresAtMs } = share;
  const formerRole = tables.get(shareTable, [entryId, granteeId])?.role ?? Role.UNSPECIFIED;
  if (includesRole(formerRole, role)) return ok([restriction]);
  const alias = aliasFor(tables, granteeId, entryId, { name, kind: entryKind.folder });
  const terms = { granteeId, role, alias, formerRole, expiresAtMs };
  return ok([restriction, { kind: "shareSet", entryId, userId: grantedById, ...terms }]);
}

/** Returns whether another folder than the former one has shares or links, which its restriction would not end. */
function bringsAccess(tables: TableReader, entryId: number, { formerId }: RestrictedPath): boolean {
  const found = entryId === formerId ? undefined : locate(tables, entryId);
  if (found === undefined) return false;
  const sharedIds = tables.meter.isSliceFull() ? undefined : sharedWithin(tables, found, searchedRowsMax);
  return sharedIds === undefined ? hasSharesOrLinks(found.entry) : sharedIds.length > 0;
}

/**
 * Returns the share through which a person could write to the former folder. While that folder exists, its present
 * shares count, so that somebody who has since been removed from it does not get the new folder.
 */
function formerShare(
  tables: TableReader,
  { formerId, isSummary, writers }: RestrictedPath,
  userId: number,
): (Pick<ShareRecord, "role" | "grantedById" | "expiresAtMs"> & { readonly granteeId: number }) | undefined {
  const isPurged = locate(tables, formerId) === undefined;
  for (const { granteeId } of isSummary ? [] : holderOf(tables, userId).grantees) {
    const changeCount = readCounter(tables, shareChangesCounter(granteeId));
    const share = isPurged
      ? writers.find((one) => one.granteeId === granteeId && one.changeCount === changeCount)
      : writingShare(tables, formerId, granteeId);
    if (share !== undefined) return { ...share, granteeId };
  }
  return undefined;
}
