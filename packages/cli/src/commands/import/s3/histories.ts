/** Identifies versions, and turns the listings of both sides into one stream of keys. */
import { hash } from "node:crypto";
import type { KeyHistories, SourceItem, TargetItem } from "./plan.ts";

/** Holdfast stores at most this many versions of a file, so only the newest items of a longer history are kept. */
export const historyItemsMax = 10_000;

/** The items of one key, oldest first. */
export interface History<T> {
  readonly key: string;
  readonly items: readonly T[];
  /** Whether older items were dropped because of `historyItemsMax`. */
  readonly isTruncated: boolean;
}

const digestOf = (text: string, length: number): string => hash("sha256", text, "base64url").slice(0, length);

/** Every origin id of a version begins with this text, which shows whether a file still has the key that it was given. */
export const originPrefixOf = (key: string): string => digestOf(key, 6);

/** A stored origin id ends with this text, which shows whether a version came from this server and bucket. */
export function originSuffixOf(endpoint: string, bucket: string): string {
  return ` ${digestOf(`${endpoint.replace(/^https?:\/\/|\/+$/g, "")} ${bucket}`, 6)}`;
}

/** Delete markers store no origin id, so they are identified by their time. */
export const markerOriginId = (modifiedAtMs: number): string => `marker ${modifiedAtMs}`;

/**
 * Returns the origin id of a source item. A version without an id can be overwritten, so its time is part of its
 * identity. Imported objects store this id, so the computation must not change.
 */
export function originIdOf(item: Omit<SourceItem, "originId">): string {
  const { key, versionId = "null", etag, sizeBytes, modifiedAtMs } = item;
  if (item.isDeleteMarker) return markerOriginId(modifiedAtMs);
  return originPrefixOf(key) + digestOf(`${versionId === "null" ? modifiedAtMs : versionId} ${etag} ${sizeBytes}`, 16);
}

/** Compares keys by their UTF-8 bytes, which is the order of S3 listings. */
export function compareKeys(one: string, other: string): number {
  // JavaScript compares UTF-16 code units, which gives the same order unless there are surrogates.
  if (/[\ud800-\udfff]/.test(one + other)) return Buffer.compare(Buffer.from(one), Buffer.from(other));
  return one < other ? -1 : Number(one > other);
}

/** Groups the pages of a listing by key. A listing has the newest item of each key first. */
export async function* historiesIn<T extends { readonly key: string }>(
  pages: AsyncIterable<readonly T[]>,
): AsyncGenerator<History<T>, undefined> {
  let history: { key: string; items: T[]; isTruncated: boolean } | undefined;
  for await (const page of pages)
    for (const item of page) {
      if (history?.key !== item.key) {
        if (history !== undefined) yield { ...history, items: history.items.reverse() };
        history = { key: item.key, items: [], isTruncated: false };
      }
      if (history.items.length < historyItemsMax) history.items.push(item);
      else history.isTruncated = true;
    }
  if (history !== undefined) yield { ...history, items: history.items.reverse() };
}

/** The listing of Holdfast's side, and a way to look up a single key. */
export interface TargetListing {
  readonly histories: AsyncIterator<History<TargetItem>, undefined>;
  readonly historyOf: (key: string) => Promise<readonly TargetItem[]>;
}

/** The histories of a key on both sides. `isTruncated` refers to the source. */
export type JoinedHistories = KeyHistories & Pick<History<unknown>, "isTruncated">;

/** Yields every key of either side with both of its histories. It holds only one page of each listing in memory. */
export async function* joinHistories(
  sources: AsyncIterable<History<SourceItem>>,
  { histories, historyOf }: TargetListing,
): AsyncGenerator<JoinedHistories> {
  let next = (await histories.next()).value;
  let highestKey = "";
  const onlyInTarget = ({ key, items }: History<TargetItem>) => ({
    key,
    source: [],
    target: items,
    isTruncated: false,
  });
  for await (const { key, items: source, isTruncated } of sources) {
    // Some servers do not sort their listings exactly as S3 does.
    if (compareKeys(key, highestKey) < 0) {
      yield { key, source, target: await historyOf(key), isTruncated };
      continue;
    }
    highestKey = key;
    for (; next !== undefined && compareKeys(next.key, key) < 0; next = (await histories.next()).value)
      yield onlyInTarget(next);
    const target = next?.key === key ? next.items : undefined;
    if (target !== undefined) next = (await histories.next()).value;
    yield { key, source, target: target ?? [], isTruncated };
  }
  for (; next !== undefined; next = (await histories.next()).value) yield onlyInTarget(next);
}
