/** Nobody pays for files unasked: a transfer waits as an offer until its receiver accepts it. */
import { must, ok, roles, type AccountPrincipal, type Result } from "@holdfast/base";
import { ListTransferOffersResponseSchema, type ListTransferOffersResponse } from "@holdfast/proto/master/v1/teams";
import { messageOf } from "@holdfast/proto/plain";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { batchCostMax, type MayDraft, type Resource, type Slices } from "../../kernel/feature.ts";
import { idsIn, profileName, profileOf, teamIdNamed } from "../../kernel/groups.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { wholeAccount } from "../../kernel/resources.ts";
import { personOf, teamOf, teamsSet, usersTable, isEnabledPerson } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import {
  orderedCount,
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { earliestTimeMs, idAtEnd, oldestFirstKey } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";
import { findGrantee } from "../changes/sharing.ts";
import { aliveEntry, findFor } from "../tree/access.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { sumsOf } from "../tree/sums.ts";
import { decideTransfer } from "./transfer.ts";

const offerLifetimeMs = 14 * 86_400_000;
/** Of one person. */
const offersMax = 50;
/** For one receiver. */
const listedMax = 200;

/** See `holdfast.events.v1.TransferOffered`. */
export type Offer = Omit<EventOf<"transferOffered">, "kind">;

/** Key: entry id. An offer that has become void stays until it expires; `openOffer` tells. */
export const offerTable = defineTable({
  name: "transferOffer",
  tag: 0x2f,
  keyParts: [idPart],
  value: record<Omit<Offer, "entryId">>({
    userId: uint,
    ownerId: uint,
    receiverId: uint,
    keptRole: uint,
    expiresAtMs: uint,
  }),
});

/** The offers that a person has made, or all for 0; keys by `oldestFirstKey` of expiry and entry. */
function offersBySet(userId: number): OrderedSet {
  return { family: orderedFamily.offersBy, group: userId };
}

/** The offers to a person or a team folder; keys as in `offersBySet`. */
function offersToSet(receiverId: number): OrderedSet {
  return { family: orderedFamily.offersTo, group: receiverId };
}

/** An offer that still holds, with its entry. */
interface OpenOffer {
  readonly offer: Offer;
  readonly found: LocatedEntry;
}

/** Void if the entry is in the trash or has another owner, or if who offered it may no longer give it away. */
function openOffer(tables: TableReader, entryId: number): OpenOffer | undefined {
  const offer = tables.get(offerTable, [entryId]);
  if (offer === undefined || tables.get(usersTable, [offer.receiverId]) === undefined) return undefined;
  if (!isEnabledPerson(tables, offer.userId)) return undefined;
  const found = findFor(tables, { userId: offer.userId, folderId: 0 }, "purge", entryId);
  return found?.isInTrash === false && found.ownerId === offer.ownerId
    ? { offer: { ...offer, entryId }, found }
    : undefined;
}

/** Whether a person is this owner, or manages this team folder. */
function actsFor(tables: TableReader, userId: number, ownerId: number): boolean {
  const rootId = tables.get(usersTable, [ownerId])?.rootEntryId ?? 0;
  return findFor(tables, { userId, folderId: 0 }, "share", rootId) !== undefined;
}

/** The offer of an entry, for who can accept it; for `end` also for its owner. Errors: `notFound`, `denied`. */
export function offerOf(purpose: "accept" | "end", entryId: number): Resource<OpenOffer> {
  return (tables, principal) => {
    const account = wholeAccount(tables, principal);
    if (!account.ok) return account;
    const open = openOffer(tables, entryId);
    const { receiverId = 0, ownerId = 0 } = open?.offer ?? {};
    const partyIds = purpose === "end" ? [receiverId, ownerId] : [receiverId];
    if (open !== undefined && partyIds.some((id) => actsFor(tables, account.value.userId, id))) return ok(open);
    const seen = aliveEntry("read", entryId)(tables, principal);
    return seen.ok ? refuse("notFound", `There is no offer of "${seen.value.entry.name}" for you.`) : notFound("offer");
  };
}

/** An offer; or the transfer itself, if whoever offers could accept it. */
export function decideOfferTransfer(
  tables: TableReader,
  { receiverName, keptRole }: CommandOf<"offerTransfer">,
  context: DecideContext & MayDraft & { readonly account: AccountPrincipal; readonly found: LocatedEntry },
): DecideResult {
  const { found } = context;
  const { userId } = context.account;
  const { entryId, entry, ownerId } = found;
  if (entry.parentId === 0) return invalid("All of an account's files can't be transferred at once. Choose a folder");
  if (keptRole < 0 || keptRole > roles.manager) return invalid("You can keep the role viewer, editor or manager");
  const receiver = findReceiver(tables, userId, receiverName);
  if (!receiver.ok) return receiver;
  const receiverId = receiver.value;
  if (receiverId === ownerId) return invalid(`"${entry.name}" already belongs to ${profileName(tables, ownerId)}`);
  const offer = { entryId, userId, ownerId, receiverId, keptRole, expiresAtMs: context.atMs + offerLifetimeMs };
  if (actsFor(tables, userId, receiverId)) return decideAccept(tables, { offer, found }, context);
  const otherIds = idsIn(tables, offersBySet(userId)).filter((id) => id !== entryId);
  const voidIds = otherIds.filter((id) => openOffer(tables, id) === undefined);
  if (otherIds.length - voidIds.length >= offersMax)
    return refuse("precondition", `${offersMax} of your offers wait to be accepted. Withdraw one first.`);
  const ended = [entryId, ...voidIds].flatMap((id) => endOffer(tables, id));
  return ok({ events: [...ended, { kind: "transferOffered", ...offer }], outcome: {} });
}

function findReceiver(tables: TableReader, userId: number, name: string): Result<number, Refusal> {
  const teamId = teamIdNamed(tables, name) ?? 0;
  const rootId = teamOf(tables, teamId)?.rootEntryId ?? 0;
  if (findFor(tables, { userId, folderId: 0 }, "read", rootId) !== undefined) return ok(teamId);
  const grantee = findGrantee(tables, name);
  const person = grantee.ok ? personOf(tables, grantee.value) : undefined;
  if (person?.isDisabled === true) return refuse("precondition", `The account ${person.email} is disabled.`);
  if (person !== undefined) return grantee;
  return refuse("notFound", `"${name.slice(0, 300)}" is neither the address of an account nor a team folder of yours.`);
}

/** The transfer, and the end of the entry's offer. */
export function decideAccept(
  tables: TableReader,
  { offer, found }: OpenOffer,
  context: DecideContext & MayDraft,
): DecideResult {
  if (offer.expiresAtMs <= context.atMs) return notFound("offer");
  const transfer = decideTransfer(tables, found, offer, context);
  if (!transfer.ok) return transfer;
  return ok({ ...transfer.value, events: [...endOffer(tables, found.entryId), ...transfer.value.events] });
}

/** The event that ends an entry's offer; none without one. */
export function endOffer(tables: TableReader, entryId: number): readonly DomainEvent[] {
  const offer = tables.get(offerTable, [entryId]);
  if (offer === undefined) return [];
  return [{ kind: "transferOfferEnded", entryId, userId: offer.userId, receiverId: offer.receiverId }];
}

/** The leader time at which the first offer expires; Infinity if there is none. */
export function firstOfferExpiryMs(tables: TableReader): number {
  return earliestTimeMs(tables, offersBySet(0));
}

/** The next offers that have expired. For a controller. */
export function decideExpireOffers(tables: TableReader, atMs: number): Decision {
  const oldestIds = orderedPage(tables, offersBySet(0), { offset: 0, limit: batchCostMax / 2 }).map(idAtEnd);
  const isOver = (entryId: number) => (tables.get(offerTable, [entryId])?.expiresAtMs ?? 0) <= atMs;
  return { events: oldestIds.filter(isOver).flatMap((entryId) => endOffer(tables, entryId)), outcome: {} };
}

/** An offer of an entry that has none. */
export function evolveTransferOffered(tables: Tables, event: EventOf<"transferOffered">): void {
  const { kind: _kind, entryId, ...offer } = event;
  tables.set(offerTable, [entryId], offer);
  for (const set of setsOf(offer)) orderedInsert(tables, set, oldestFirstKey(offer.expiresAtMs, entryId));
}

/** No offer any more. */
export function evolveTransferOfferEnded(tables: Tables, { entryId }: EventOf<"transferOfferEnded">): void {
  const offer = must(tables.get(offerTable, [entryId]), "an offer that ends is there");
  tables.delete(offerTable, [entryId]);
  for (const set of setsOf(offer)) orderedRemove(tables, set, oldestFirstKey(offer.expiresAtMs, entryId));
}

function setsOf({ userId, receiverId }: Pick<Offer, "userId" | "receiverId">): readonly OrderedSet[] {
  return [offersBySet(0), offersBySet(userId), offersToSet(receiverId)];
}

/** The offers that a person can accept, and then their own. */
export function* listOffers(tables: TableReader, userId: number): Slices<ListTransferOffersResponse> {
  const firstIds = (set: OrderedSet) => orderedPage(tables, set, { offset: 0, limit: listedMax }).map(idAtEnd);
  const receiverIds = [userId, ...idsIn(tables, teamsSet)].filter((id) => orderedCount(tables, offersToSet(id)) > 0);
  const ownIds = receiverIds.filter((id) => actsFor(tables, userId, id));
  const offers = [];
  for (const entryId of new Set([...ownIds.map(offersToSet), offersBySet(userId)].flatMap(firstIds))) {
    yield;
    const { offer, found } = openOffer(tables, entryId) ?? {};
    if (offer === undefined || found === undefined) continue;
    const { bytes, oldBytes, fileCount } = sumsOf(tables, entryId, found.entry);
    offers.push({
      ...offer,
      name: found.entry.name,
      sizeBytes: bytes + oldBytes,
      fileCount,
      offeredBy: profileOf(tables, offer.userId),
      receiver: profileOf(tables, offer.receiverId),
      isIncoming: ownIds.includes(offer.receiverId),
    });
  }
  return messageOf(ListTransferOffersResponseSchema, { offers });
}

/** The events that withdraw every offer. */
export function endAllOffers(tables: TableReader): readonly DomainEvent[] {
  return idsIn(tables, offersBySet(0)).flatMap((entryId) => endOffer(tables, entryId));
}
