/** The life of a stripe in the tables: it is sealed, loses chunks to deletions, and is dissolved. */
import { dayMs, must, sumOf } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { changeMembers } from "../chunks/replicas.ts";
import {
  chunkTable,
  garbageTable,
  isFileData,
  memberIdsOf,
  stripeTable,
  type ChunkRow,
  type StripeRow,
} from "../chunks/tables.ts";
import { isOnHold, listChunkHolds } from "../offsite/jobs.ts";
import { dissolvingTable, dueStripeTable } from "./tables.ts";

/** A deleted chunk stays in its stripe for this long, unless at least half of the stripe's data has been deleted. */
export const deletedMemberLifetimeMs = 30 * dayMs;

/** Stores a new stripe, and links its members to it. */
export function onSealed(tables: Tables, { dataChunkIds, parityChunkIds }: EventOf<"stripeSealed">): void {
  const stripeId = must(parityChunkIds[0], "a stripe has a parity chunk");
  const stripe = { dataChunkIds, parityChunkIds, isDissolving: false };
  changeMembers(tables, memberIdsOf(stripe), () => {
    tables.set(stripeTable, [stripeId], stripe);
    linkMembers(tables, stripe, stripeId);
  });
}

/** Marks a stripe as dissolving, so that repair gives its data chunks their replicas back. */
export function onDissolving(tables: Tables, stripeId: number): void {
  const stripe = tables.get(stripeTable, [stripeId]);
  if (stripe === undefined) return;
  forgetDueTime(tables, stripeId, stripe);
  tables.set(dissolvingTable, [stripeId], {});
  changeMembers(tables, memberIdsOf(stripe), () =>
    tables.set(stripeTable, [stripeId], { ...stripe, isDissolving: true, dueAtMs: undefined }),
  );
}

/** Deletes a stripe. The members that no file uses become garbage. */
export function removeStripe(tables: Tables, stripeId: number, atMs: number): void {
  const stripe = tables.get(stripeTable, [stripeId]);
  if (stripe === undefined) return;
  forgetDueTime(tables, stripeId, stripe);
  if (stripe.isDissolving) tables.delete(dissolvingTable, [stripeId]);
  changeMembers(tables, memberIdsOf(stripe), () => {
    tables.delete(stripeTable, [stripeId]);
    linkMembers(tables, stripe, undefined);
  });
  const unusedIds = memberIdsOf(stripe).filter((chunkId) => !isFileData(memberRow(tables, chunkId)));
  // Parity skips the nodes' trash, unless a restore might need it to decode a deleted chunk.
  const reason = unusedIds.length === stripe.parityChunkIds.length ? "parity" : "purged";
  for (const chunkId of unusedIds) tables.set(garbageTable, [chunkId], { reason, sinceMs: atMs });
}

/**
 * Handles a data chunk that has lost its last holder. If no file uses any member now, the stripe is removed
 * immediately, which needs no free space. Otherwise the chunk must stay, because decoding the other members requires
 * it, and the stripe is scheduled to be dissolved.
 */
export function noteDeletedMember(tables: Tables, stripeId: number, atMs: number): void {
  const stripe = must(tables.get(stripeTable, [stripeId]), "a member's stripe exists");
  const rows = stripe.dataChunkIds.map((chunkId) => memberRow(tables, chunkId));
  const usedBytes = sumOf(rows.filter(isFileData), ({ lengthBytes }) => lengthBytes);
  if (usedBytes === 0)
    return isHeldForBackup(tables, stripe) ? onDissolving(tables, stripeId) : removeStripe(tables, stripeId, atMs);
  if (stripe.isDissolving) return;
  const isHalfDeleted = 2 * usedBytes <= sumOf(rows, ({ lengthBytes }) => lengthBytes);
  const dueAtMs = Math.min(stripe.dueAtMs ?? Infinity, isHalfDeleted ? atMs : atMs + deletedMemberLifetimeMs);
  forgetDueTime(tables, stripeId, stripe);
  tables.set(dueStripeTable, [dueAtMs, stripeId], {});
  tables.set(stripeTable, [stripeId], { ...stripe, dueAtMs });
}

/** Whether a running off-site backup still has to read a deleted chunk of a stripe, which it may need to decode. */
export function isHeldForBackup(tables: TableReader, { dataChunkIds }: StripeRow): boolean {
  const holds = listChunkHolds(tables);
  return dataChunkIds.some((chunkId) => isOnHold(holds, chunkId) && !isFileData(memberRow(tables, chunkId)));
}

function forgetDueTime(tables: Tables, stripeId: number, { dueAtMs }: StripeRow): void {
  if (dueAtMs !== undefined) tables.delete(dueStripeTable, [dueAtMs, stripeId]);
}

function linkMembers(tables: Tables, stripe: StripeRow, stripeId: number | undefined): void {
  for (const chunkId of memberIdsOf(stripe))
    tables.set(chunkTable, [chunkId], { ...memberRow(tables, chunkId), stripeId });
}

function memberRow(tables: TableReader, chunkId: number): ChunkRow {
  return must(tables.get(chunkTable, [chunkId]), "the members of a stripe are placed");
}
