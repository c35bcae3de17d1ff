/** Finds the access requests that nobody has answered yet. */
import { asAccount, includesRole, judgeAccess, roleOf } from "@holdfast/base";
import {
  ListAccessRequestsResponseSchema,
  type AccessRequest,
  type ListAccessRequestsResponse,
} from "@holdfast/proto/master/v1/access_requests";
import type { Role } from "@holdfast/proto/model/v1/model";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import type { Slices } from "../../kernel/feature.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { isEnabledPerson } from "../../kernel/users.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { viewOf, type View } from "../../tree/access/access.ts";
import { entryWithFolderPath } from "../../tree/listings/shown.ts";
import { locate } from "../../tree/places/locate.ts";
import {
  allRequestsSet,
  findRequest,
  pendingRequestsSet,
  requestsBy,
  type RequestKey,
  type StoredRequest,
} from "./state.ts";

const listedMax = 200;

/** Returns whether an account already has a role on an entry, directly or through a group or a folder above it. */
export function hasRole(tables: TableReader, { requesterId, entryId }: RequestKey, role: Role): boolean {
  const found = viewOf(tables, asAccount(requesterId)).find(entryId);
  return found !== undefined && includesRole(roleOf(requesterId, found), role);
}

/**
 * Returns a request if it awaits an answer. It does not if its entry is deleted or in the trash, if the requester is
 * disabled, or if the requester has received the role in another way.
 */
export function pendingRequest(tables: TableReader, key: RequestKey): StoredRequest | undefined {
  const request = findRequest(tables, key);
  if (request?.isPending !== true || !isEnabledPerson(tables, key.requesterId)) return undefined;
  return locate(tables, key.entryId)?.isInTrash !== false || hasRole(tables, key, request.role) ? undefined : request;
}

/** Lists the oldest pending requests that a view's principal can answer, for one entry or, without one, for all. */
export function* listAccessRequests(
  tables: TableReader,
  view: View,
  entryId: number | undefined,
): Slices<ListAccessRequestsResponse> {
  const requests: PlainOf<AccessRequest>[] = [];
  const set = entryId === undefined ? allRequestsSet : pendingRequestsSet(entryId);
  for (const requesterId of new Set(idsIn(tables, set))) {
    yield;
    for (const request of requestsBy(tables, requesterId)) {
      const found = entryId === undefined || request.entryId === entryId ? view.find(request.entryId) : undefined;
      if (found === undefined || judgeAccess(view.principal, "share", found) !== "allowed") continue;
      if (pendingRequest(tables, { requesterId, entryId: request.entryId }) === undefined) continue;
      const { entry, folderPath = "/" } = entryWithFolderPath(tables, view, request.entryId) ?? {};
      const path = `${folderPath === "/" ? "" : folderPath}/${entry?.name ?? ""}`;
      requests.push({ ...request, path, requester: profileOf(tables, requesterId) } as PlainOf<AccessRequest>);
    }
  }
  requests.sort((one, other) => one.requestedAtMs - other.requestedAtMs);
  return messageOf(ListAccessRequestsResponseSchema, { requests: requests.slice(0, listedMax) });
}
