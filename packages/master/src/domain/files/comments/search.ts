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
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { findFor } from "../tree/access.ts";
import { commentTable } from "../tree/comments.ts";
import { memoised } from "../tree/ids.ts";
import { excerptOf, parseCommentQuery, searchFilterBytes } from "./words.ts";

const hitsMax = 200;
const textLengthMax = 1024;
/** The query yields to other work after it has scanned this many keys. */
const sliceKeys = 512;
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

/** Finds the files outside the trash on which an account can see a matching comment, newest comment first. */
export function* searchComments(
  tables: TableReader,
  account: AccountPrincipal,
  { text, loose }: Pick<SearchCommentsRequest, "text" | "loose">,
): Slices<SearchCommentsResponse> {
  if (text.length > textLengthMax) throw queryError(invalid("The search text is too long").error);
  const query = parseCommentQuery(text, loose);
  const find = memoised((entryId) => findFor(tables, account, "comment", entryId));
  const hits = new Map<number, object>();
  let end = query.words.length === 0 ? 0 : orderedCount(tables, commentSearchSet);
  for (; end > 0 && hits.size < hitsMax; end -= sliceKeys) {
    const page = { offset: Math.max(0, end - sliceKeys), limit: Math.min(end, sliceKeys) };
    for (const key of orderedPage(tables, commentSearchSet, page).toReversed()) {
      const mayHaveWords = query.words.every(({ filters }) => filters.some((filter) => mayMatch(key, filter)));
      if (!mayHaveWords || hits.size === hitsMax) continue;
      const entryId = idAtEnd(key);
      const found = hits.has(entryId) ? undefined : find(entryId);
      if (found?.isInTrash !== false) continue;
      const comment = tables.get(commentTable, [entryId, idAtEnd(key.subarray(0, idBytes))]);
      const excerpt = comment && excerptOf(comment.text, query);
      if (excerpt !== undefined)
        hits.set(entryId, { entryId, versionId: found.entry.versionId, threadId: comment?.threadId, excerpt });
    }
    yield;
  }
  return messageOf(SearchCommentsResponseSchema, { hits: [...hits.values()] });
}
