/** Previews a rewind by running its walk on a draft. */
import { must } from "@holdfast/base";
import { PreviewRewindResponseSchema, type PreviewRewindResponse } from "@holdfast/proto/master/v1/rewinds";
import { messageOf } from "@holdfast/proto/plain";
import { RewindAction } from "@holdfast/proto/rewind/v1/model";
import { createDraft } from "../../kernel/draft.ts";
import type { MayDraft, ReadsDeclarations, Slices } from "../../kernel/feature.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { absent, queryError } from "../../kernel/refusals.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { previewMove } from "../../sharing/shares/preview-move.ts";
import { hasSharesOrLinks } from "../../tree/entries/entries.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { exposureChangeOf } from "../../tree/access/public-buckets.ts";
import { granteesSet } from "../../tree/access/shares.ts";
import { planRewind } from "./decide.ts";
import { pathIn, shownChange, shownChangesMax, type Reader } from "./queries.ts";
import { readRewind, type Terms } from "./state.ts";
import { eventCost, openStep, type Outcome, type Step } from "./step.ts";
import { advance } from "./walk.ts";

/** A preview stops when it holds about this much memory, or after this many slices. */
const heldBytesMax = 96 * 2 ** 20;
const heldRowBytes = 400;
const slicesMax = 1000;
/** The number of people, groups and links whose change of access is reported. */
const accessChangesMax = 100;

interface AccessChange {
  readonly name: string;
  readonly isGained: boolean;
  entryCount: number;
}

/** Returns what a rewind would change. It fails with the same errors as starting the rewind. */
export function* previewRewind(
  tables: TableReader,
  terms: Terms | undefined,
  context: Reader & MayDraft & ReadsDeclarations,
): Slices<PreviewRewindResponse> {
  const { account } = context;
  const atMs = Math.floor(context.nowMs);
  const planned = planRewind(tables, terms, { account, atMs });
  if (!planned.ok) throw queryError(planned.error);
  const started = createDraft(tables, context, { index: 0, atMs });
  started.add([planned.value]);
  const rewind = must(readRewind(started.tables, planned.value.rewindId), "a started rewind has a row");
  const opened = openStep(tables, rewind, { ...context, atMs });
  if (!opened.ok) throw absent("folder");
  const step = opened.value;
  const changes: object[] = [];
  const access = createAccessCounter(step, context);
  step.observe = (outcome) => {
    access.count(outcome);
    if (changes.length >= shownChangesMax) return;
    step.cost += eventCost;
    const { move } = outcome;
    const change = shownChange(tables, account, outcome);
    const targetPath = move && pathIn(step.draft.tables, account, move.folder.entryId, move.name);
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
    isPartial,
  });
}

function heldBytesOf({ draft, contentBytes }: Step): number {
  return heldRowBytes * (draft.rowCount() + draft.events.length) + contentBytes;
}

/** Counts, for each person, group and link, the moved and restored entries that they gain or lose. */
function createAccessCounter(step: Step, { account }: Reader) {
  const changes = new Map<string, AccessChange>();
  const changesOfMove = new Map<string, readonly AccessChange[]>();
  const changeFor = (id: bigint, name: string, isGained: boolean): AccessChange => {
    const change = changes.get(`${id} ${isGained}`) ?? { name, isGained, entryCount: 0 };
    changes.set(`${id} ${isGained}`, change);
    return change;
  };
  const compare = (move: NonNullable<Outcome["move"]>): readonly AccessChange[] => {
    step.cost += 5 * eventCost;
    const effect = must(previewMove(step.draft.tables, [move.source], move, account).effect, "a move has an effect");
    return [
      ...effect.gaining.map(({ id, name, email }) => changeFor(id, name || email, true)),
      ...effect.losing.map(({ id, name, email }) => changeFor(id, name || email, false)),
      ...(effect.isGainingLink ? [changeFor(0n, "", true)] : []),
      ...(effect.isLosingLink ? [changeFor(0n, "", false)] : []),
    ];
  };
  // The name of an entry can decide whether it is public, so this result is not reused for other entries.
  const compareExposure = ({ source, folder, name }: NonNullable<Outcome["move"]>): readonly AccessChange[] => {
    if (source.hasLinks !== true && folder.hasLinks !== true) return [];
    step.cost += eventCost;
    const { isBecomingPublic, isBecomingPrivate } = exposureChangeOf(step.draft.tables, source, folder, name);
    return [
      ...(isBecomingPublic ? [changeFor(0n, "", true)] : []),
      ...(isBecomingPrivate ? [changeFor(0n, "", false)] : []),
    ];
  };
  // The shares and links of an entry in the trash have no effect, and work again when it returns.
  const revive = ({ entryId, entry }: LocatedEntry): readonly AccessChange[] => {
    const { tables } = step.draft;
    const profiles = idsIn(tables, granteesSet(entryId)).flatMap((id) => profileOf(tables, id) ?? []);
    step.cost += 2 * profiles.length;
    return [
      ...profiles.map(({ id, name, email }) => changeFor(BigInt(id), name || email, true)),
      ...(entry.linkCount === undefined ? [] : [changeFor(0n, "", true)]),
    ];
  };
  return {
    count({ action, move }: Outcome): void {
      if (move === undefined) return;
      const { source, folder } = move;
      if (action === RewindAction.RESTORE) {
        if (hasSharesOrLinks(source.entry)) for (const change of revive(source)) change.entryCount++;
        return;
      }
      const key = `${hasSharesOrLinks(source.entry) ? source.entryId : source.entry.parentId} ${folder.entryId}`;
      const ofMove = source.entry.parentId === folder.entryId ? [] : (changesOfMove.get(key) ?? compare(move));
      changesOfMove.set(key, ofMove);
      for (const change of new Set([...ofMove, ...compareExposure(move)])) change.entryCount++;
    },
    list: () =>
      [...changes.values()].sort((one, other) => other.entryCount - one.entryCount).slice(0, accessChangesMax),
  };
}
