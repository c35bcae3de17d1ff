/**
 * Searches the text of comments. One ordered set has a key for each comment in the cluster, which contains a small
 * filter of the comment's text. A search scans these keys, and reads only the comments whose filter matches.
 */
import { concatBytes, type AccountPrincipal } from "@holdfast/base";
import {
  SearchCommentsResponseSchema,
  type SearchCommentsRequest,
  type SearchCommentsResponse,
} from "@holdfast/proto/master/v1/comments";
import { messageOf } from "@holdfast/proto/plain";
import type { Slices } from "../../kernel/feature.ts";
import { invalid, queryError } from "../../kernel/refusals.ts";
import { orderedCount, orderedFamily, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import { sliceCost } from "../../store/step-meter.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { findFor } from "../../tree/access/access.ts";
import { commentTable } from "../../tree/entries/comments.ts";
import { memoised } from "../../tree/entries/ids.ts";
import { excerptOf, parseCommentQuery, searchFilterBytes } from "./words.ts";

const hitsMax = 200;
const textLengthMax = 1024;
const pageKeys = 512;
/**
 * The cost of testing one filter of a key, and of comparing one character of a comment with one word of the search.
 * Users control both numbers, so counting only rows would not be enough.
 */
const cost = { filter: 1 / 4, character: 1 / 16 } as const;
const idBytes = idKey(0).length;

/** All comments, oldest first; keys by `searchKey`. */
export const commentSearchSet: OrderedSet = { family: orderedFamily.commentSearch, group: 0 };

/** Returns the key of a comment in `commentSearchSet`. */
export function searchKey(ids: { readonly entryId: number; readonly commentId: number }, filter: Uint8Array) {
  return concatBytes([idKey(ids.commentId), filter, idKey(ids.entryId)]);
}

function mayMatch(key: Uint8Array, wanted: Uint8Array): boolean {
  for (let position = 0; position < searchFilterBytes; position++)
    if (((wanted[position] ?? 0) & ~(key[idBytes + position] ?? 0)) !== 0) return false;
  return true;
}

function* newestKeys(tables: TableReader): Generator<Uint8Array> {
  for (let end = orderedCount(tables, commentSearchSet); end > 0; end -= pageKeys) {
    const page = { offset: Math.max(0, end - pageKeys), limit: Math.min(end, pageKeys) };
    yield* orderedPage(tables, commentSearchSet, page).toReversed();
  }
}

/** Finds the files outside the trash on which an account can see a matching comment, newest comment first. */
export function* searchComments(
  tables: TableReader,
  account: AccountPrincipal,
  { text, loose }: Pick<SearchCommentsRequest, "text" | "loose">,
): Slices<SearchCommentsResponse> {
  if (text.length > textLengthMax) throw queryError(invalid("The search text is too long").error);
  const query = parseCommentQuery(text, loose);
  const filterCount = query.words.reduce((count, { filters }) => count + filters.length, 0);
  const find = memoised((entryId) => findFor(tables, account, "comment", entryId));
  const hits = new Map<number, object>();
  for (const key of query.words.length === 0 ? [] : newestKeys(tables)) {
    yield;
    tables.meter.charge(filterCount * cost.filter);
    if (!query.words.every(({ filters }) => filters.some((filter) => mayMatch(key, filter)))) continue;
    const entryId = idAtEnd(key);
    const found = hits.has(entryId) ? undefined : find(entryId);
    if (found?.isInTrash !== false) continue;
    const comment = tables.get(commentTable, [entryId, idAtEnd(key.subarray(0, idBytes))]);
    if (comment === undefined) continue;
    tables.meter.charge(Math.min(sliceCost, comment.text.length * (filterCount + 1) * cost.character));
    const excerpt = excerptOf(comment.text, query);
    if (excerpt === undefined) continue;
    hits.set(entryId, { entryId, versionId: found.entry.versionId, threadId: comment.threadId, excerpt });
    if (hits.size === hitsMax) break;
  }
  return messageOf(SearchCommentsResponseSchema, { hits: [...hits.values()] });
}
