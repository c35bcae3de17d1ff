/** Previews a rewind by running its walk on a draft. */
import { must, safeInteger, sumOf, type AccountPrincipal } from "@holdfast/base";
import {
  PreviewRewindResponseSchema,
  type PreviewRewindRequest,
  type PreviewRewindResponse,
} from "@holdfast/proto/master/v1/rewinds";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { RewindAction, RewindTermsSchema, SkipReason } from "@holdfast/proto/rewind/v1/model";
import { compareAudience, isPublishing } from "../../changes/sharing/audience.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { MayDraft, ReadsDeclarations, Slices } from "../../kernel/feature.ts";
import { profileName, profileOf } from "../../kernel/profiles.ts";
import { absent, queryError } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { lossesSince, mayLackLosses } from "../../tree/past/losses.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { existedAt } from "../../tree/places/moments.ts";
import { planRewind, rewindToUndo, undoTermsOf, type Starter } from "./decide.ts";
import { pathIn, shownChange, shownChangesMax, type Reader } from "./queries.ts";
import { judgeChange } from "./selection.ts";
import { readRewind } from "./state.ts";
import { eventCost, meteredTables, openStep, type Outcome, type Step } from "./step.ts";
import { vaultKeyFileName } from "./vaults.ts";
import { advance } from "./walk.ts";

/** A preview stops when it holds about this much memory, or after this many slices. */
const heldBytesMax = 96 * 2 ** 20;
const heldRowBytes = 400;
const slicesMax = 1000;
/** The number of people, groups and links whose change of access is reported. */
const accessChangesMax = 100;
/** The number of paths that are listed for a person or a group. */
const pathsOfGranteeMax = 10;
/** Stands for everybody who uses a public link or a public bucket. */
const publicId = 0;

interface AccessChange {
  readonly name: string;
  readonly isGained: boolean;
  entryCount: number;
  readonly paths: string[];
}

/** Returns what a rewind would change. It fails with the same errors as starting the rewind. */
export function* previewRewind(
  tables: TableReader,
  request: PreviewRewindRequest,
  context: Reader & MayDraft & ReadsDeclarations,
): Slices<PreviewRewindResponse> {
  const { account } = context;
  const atMs = Math.floor(context.nowMs);
  const planned = planRequest(tables, request, { account, atMs });
  if (!planned.ok) throw queryError(planned.error);
  const started = createDraft(tables, context, { index: 0, atMs });
  started.add([planned.value]);
  const rewind = must(readRewind(started.tables, planned.value.rewindId), "a started rewind has a row");
  const opened = openStep(tables, rewind, { ...context, atMs });
  if (!opened.ok) throw absent("folder");
  const step = opened.value;
  const changes: object[] = [];
  const access = createAccessCounter(step, context);
  let lostCount = yield* countDeleted(tables, step);
  let revertsVaultPassword = false;
  step.observe = (outcome) => {
    revertsVaultPassword ||=
      outcome.action === RewindAction.REVERT && step.draft.entry(outcome.entryId)?.name === vaultKeyFileName;
    if (outcome.skipReason === SkipReason.CONTENT_MISSING) lostCount++;
    access.count(outcome);
    if (changes.length >= shownChangesMax) return;
    step.cost += eventCost;
    const to = outcome.action === RewindAction.REVERT ? undefined : outcome.transition?.to;
    const change = shownChange(tables, account, outcome);
    const targetPath = to && pathOf(step, account, to);
    if (change !== undefined) changes.push({ ...change, targetPath });
  };
  for (let count = 0; count < slicesMax && heldBytesOf(step) < heldBytesMax; count++) {
    advance(step);
    if (step.cursors.length === 0) break;
    step.cost = 0;
    yield;
    // Deferred events are applied in a slice of their own, so that they never pile up.
    step.draft.flush();
    yield;
  }
  const isPartial = step.cursors.length > 0;
  return messageOf(PreviewRewindResponseSchema, {
    counts: step.counts,
    changes,
    accessChanges: access.list(),
    pausesRules: step.draft.events.some(({ kind }) => kind === "lifecyclePaused"),
    revertsVaultPassword,
    isPartial,
    lostCount,
    isLostCountPartial: mayLackLosses(tables, rewind.ownerId, rewind.fromMs),
  });
}

/** Counts the files that the rewind would bring back if they had not been deleted permanently. */
function* countDeleted(tables: TableReader, { rewind, scope, selection, isByOwner }: Step): Slices<number> {
  const fileCounts = new Map<number, number>();
  for (const loss of lossesSince(tables, rewind.ownerId, rewind.fromMs)) {
    tables.meter.charge(1);
    yield;
    // As in `noteSkipped`, a collaborator must not learn how many entries other people have deleted.
    if (!isByOwner && loss.userId !== rewind.userId) continue;
    const { entryId, placeId: id, folderIds } = loss;
    const wasInScope = scope.ancestorIds.length === 0 || folderIds.includes(scope.entryId);
    if (!wasInScope || !existedAt(selection.from, "entry", entryId, loss.createdAtMs)) continue;
    const [folderId = 0] = folderIds;
    const change = { ...loss, kind: "deleted", series: "place", id, folderIds: [folderId, folderId] } as const;
    if (judgeChange(selection, change) === "undone") fileCounts.set(entryId, loss.fileCount);
  }
  return sumOf([...fileCounts.values()], (count) => count);
}

function heldBytesOf({ draft, contentBytes }: Step): number {
  return heldRowBytes * (draft.rowCount() + draft.events.length) + contentBytes;
}

function planRequest(tables: TableReader, { terms, undoRewindId }: PreviewRewindRequest, starter: Starter) {
  if (undoRewindId === undefined) return planRewind(tables, terms && plainOf(RewindTermsSchema, terms), starter);
  const undone = rewindToUndo(tables, safeInteger(undoRewindId, "undo_rewind_id"), starter.account);
  return undone.ok ? planRewind(tables, undoTermsOf(tables, undone.value), starter, undone.value.rewindId) : undone;
}

function pathOf(step: Step, account: AccountPrincipal, { ancestorIds: [folderId = 0], entry }: LocatedEntry): string {
  return pathIn(meteredTables(step), account, folderId, entry.name);
}

/** Collects the entries that each person, each group and the public gain or lose. */
function createAccessCounter(step: Step, { account }: Reader) {
  const tables = meteredTables(step);
  const changes = new Map<string, AccessChange>();
  /** A file can be both moved and reverted, but it counts only once. */
  const countedByEntry = new Map<number, readonly AccessChange[]>();
  const changeFor = (id: number, isGained: boolean): AccessChange | [] => {
    const known = changes.get(`${id} ${isGained}`);
    if (known !== undefined || (id !== publicId && changes.size >= accessChangesMax)) return known ?? [];
    const name = id === publicId ? "" : profileOf(tables, id)?.name || profileName(tables, id);
    const change = { name, isGained, entryCount: 0, paths: [] };
    changes.set(`${id} ${isGained}`, change);
    return change;
  };
  return {
    count({ entryId, transition }: Outcome): void {
      if (transition === undefined) return;
      const audience = compareAudience(tables, transition, step.atMs);
      const gainingIds = [...audience.gainingIds, ...(isPublishing(audience) ? [publicId] : [])];
      const losingIds = [
        ...audience.losingIds,
        ...(audience.isLosingLink || audience.isBecomingPrivate ? [publicId] : []),
      ];
      step.cost += (gainingIds.length + losingIds.length) / 8;
      const all = [
        ...gainingIds.flatMap((id) => changeFor(id, true)),
        ...losingIds.flatMap((id) => changeFor(id, false)),
      ];
      let path: string | undefined;
      for (const change of all.filter((one) => countedByEntry.get(entryId)?.includes(one) !== true)) {
        const pathsMax = change.name === "" ? shownChangesMax : pathsOfGranteeMax;
        if (++change.entryCount <= pathsMax) change.paths.push((path ??= pathOf(step, account, transition.to)));
      }
      if (all.length > 0) countedByEntry.set(entryId, all);
    },
    list: () => [...changes.values()].sort((one, other) => other.entryCount - one.entryCount),
  };
}
