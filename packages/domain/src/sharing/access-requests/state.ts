/** The stored access requests, and the events that change them. */
import { concatBytes, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedInsert, orderedRemove, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey, oldestFirstKey } from "../../store/time-key.ts";
import { enumeration, flag, listOf, nested, record, text, uint } from "../../store/value-codec.ts";

/** See `holdfast.events.v1.AccessRequested`. */
export interface StoredRequest extends Omit<EventOf<"accessRequested">, "kind" | "requesterId"> {
  readonly requestedAtMs: number;
}

/** Identifies a request. An account has at most one request for each entry. */
export interface RequestKey {
  readonly requesterId: number;
  readonly entryId: number;
}

/**
 * The requests of each account, oldest first. Declined requests and requests for entries that do not exist are stored
 * until they expire, just like pending ones. Otherwise, an account could learn from its limit which entries exist.
 */
const accessRequestTable = defineTable({
  name: "accessRequests",
  tag: 0xa0,
  keyParts: [idPart],
  value: record<{ readonly requests: readonly StoredRequest[] }>({
    requests: listOf(
      nested<StoredRequest>({
        entryId: uint,
        role: enumeration(),
        message: text,
        requestedAtMs: uint,
        expiresAtMs: uint,
        isPending: flag,
      }),
    ),
  }),
});

/** The pending requests for an entry. A key consists of the expiry time, the entry id and the requester's id. */
export function pendingRequestsSet(entryId: number): OrderedSet {
  return { family: orderedFamily.accessRequests, group: entryId };
}

/** All stored requests, with the same keys as `pendingRequestsSet`. It can use the id 0, because no entry has that id. */
export const allRequestsSet = pendingRequestsSet(0);

/** Returns the stored requests of an account. */
export function requestsBy(tables: TableReader, requesterId: number): readonly StoredRequest[] {
  return tables.get(accessRequestTable, [requesterId])?.requests ?? [];
}

/** Returns a stored request, even if it no longer awaits an answer. */
export function findRequest(tables: TableReader, { requesterId, entryId }: RequestKey): StoredRequest | undefined {
  return requestsBy(tables, requesterId).find((request) => request.entryId === entryId);
}

/** Stores or, if `request` is undefined, deletes a request, and updates the ordered sets. */
function putRequest(tables: Tables, key: RequestKey, request: StoredRequest | undefined): void {
  const { requesterId, entryId } = key;
  const index = ({ expiresAtMs, isPending }: StoredRequest, change: typeof orderedInsert) => {
    const setKey = oldestFirstKey(expiresAtMs, concatBytes([idKey(entryId), idKey(requesterId)]));
    change(tables, allRequestsSet, setKey);
    if (isPending) change(tables, pendingRequestsSet(entryId), setKey);
  };
  const former = findRequest(tables, key);
  if (former !== undefined) index(former, orderedRemove);
  if (request !== undefined) index(request, orderedInsert);
  const others = requestsBy(tables, requesterId).filter((other) => other.entryId !== entryId);
  const requests = request === undefined ? others : [...others, request];
  if (requests.length === 0) tables.delete(accessRequestTable, [requesterId]);
  else tables.set(accessRequestTable, [requesterId], { requests });
}

/** Stores a new or changed request. */
export function evolveAccessRequested(tables: Tables, event: EventOf<"accessRequested">, context: EvolveContext): void {
  const { entryId, role, message, expiresAtMs, isPending } = event;
  const requestedAtMs = findRequest(tables, event)?.requestedAtMs ?? dateOf(context);
  putRequest(tables, event, { entryId, role, message, requestedAtMs, expiresAtMs, isPending });
}

/** Marks a request as no longer pending, and deletes its message. */
export function evolveAccessRequestDeclined(tables: Tables, event: RequestKey): void {
  const request = must(findRequest(tables, event), "a declined request exists");
  putRequest(tables, event, { ...request, message: "", isPending: false });
}

/** Deletes a request. */
export function evolveAccessRequestRemoved(tables: Tables, event: RequestKey): void {
  putRequest(tables, event, undefined);
}

/** Deletes the requests of a removed account. */
export function forgetAccessRequests(tables: Tables, requesterId: number): void {
  for (const { entryId } of requestsBy(tables, requesterId)) putRequest(tables, { requesterId, entryId }, undefined);
}
