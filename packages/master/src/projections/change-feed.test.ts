import { create } from "@bufbuild/protobuf";
import type { DomainCommand } from "@holdfast/domain/kernel";
import { commitFile, DomainWorld } from "@holdfast/domain/testing/domain-world";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { ChangeSchema, type Change } from "@holdfast/proto/master/v1/watch";
import { describe, expect, test } from "vitest";
import { changesOf } from "./change-feed-changes.ts";
import { ChangeFeed, type FeedMessage } from "./change-feed.ts";

function change(entryId: number): Change {
  return create(ChangeSchema, { change: { case: "entryGone", value: { entryId: BigInt(entryId) } } });
}

function publish(feed: ChangeFeed, ...indexes: readonly number[]): void {
  for (const index of indexes) feed.publish({ index, atMs: index * 10, changes: [change(index)] });
}

async function takeAll(watch: AsyncGenerator<FeedMessage>, count: number): Promise<string[]> {
  const seen: string[] = [];
  while (seen.length < count) {
    const next = await watch.next();
    if (next.done === true) break;
    const { value } = next;
    seen.push(value.kind === "reset" ? `reset@${value.index}` : `${value.item.index}`);
  }
  return seen;
}

describe("ChangeFeed", () => {
  const signal = new AbortController().signal;

  test("after the state was replaced, every watcher gets a reset, and the feed continues", async () => {
    const feed = new ChangeFeed(100);
    publish(feed, 101, 103);
    const [behind, upToDate] = [feed.watch(100, signal), feed.watch(103, signal)];
    expect(await takeAll(behind, 1)).toEqual(["101"]);
    const news = takeAll(upToDate, 1);
    feed.reset({ index: 200, atMs: 5 });
    expect(await news).toEqual(["reset@200"]);
    expect(await takeAll(behind, 1)).toEqual(["reset@200"]);
    publish(feed, 201);
    expect([await takeAll(upToDate, 1), await takeAll(behind, 1)]).toEqual([["201"], ["201"]]);
  });

  test("sends the kept items after the index, then new ones, each once and in order", async () => {
    const feed = new ChangeFeed(100);
    publish(feed, 101, 103, 104);
    const watch = feed.watch(101, signal);
    expect(await takeAll(watch, 2)).toEqual(["103", "104"]);
    const live = takeAll(watch, 2);
    publish(feed, 107);
    publish(feed, 109);
    expect(await live).toEqual(["107", "109"]);
  });

  test("an index that is too old gets a reset first; the oldest possible index does not", async () => {
    const feed = new ChangeFeed(100);
    publish(feed, 101);
    expect(await takeAll(feed.watch(99, signal), 1)).toEqual(["reset@101"]);
    expect(await takeAll(feed.watch(100, signal), 1)).toEqual(["101"]);
  });

  test("index 0 starts with the next change", async () => {
    const feed = new ChangeFeed(100);
    publish(feed, 101, 102);
    const watch = feed.watch(0, signal);
    const live = takeAll(watch, 1);
    publish(feed, 103);
    expect(await live).toEqual(["103"]);
  });

  test("a watcher that was ahead of this replica gets no change twice", async () => {
    const feed = new ChangeFeed(100);
    const watch = feed.watch(104, signal);
    const live = takeAll(watch, 1);
    publish(feed, 103, 104, 105);
    expect(await live).toEqual(["105"]);
  });

  test("a watcher that is too slow gets one reset and then the following changes", async () => {
    const byItems = new ChangeFeed(0, { itemsMax: 3, changesMax: 1000 });
    publish(byItems, 1);
    const slow = byItems.watch(0, signal);
    const first = takeAll(slow, 1);
    publish(byItems, 2);
    expect(await first).toEqual(["2"]);
    publish(byItems, 3, 4, 5, 6, 7);
    expect(await takeAll(slow, 1)).toEqual(["reset@7"]);
    publish(byItems, 8);
    expect(await takeAll(slow, 1)).toEqual(["8"]);

    const byChanges = new ChangeFeed(0, { itemsMax: 1000, changesMax: 4 });
    byChanges.publish({ index: 1, atMs: 1, changes: [change(1)] });
    byChanges.publish({ index: 2, atMs: 2, changes: Array.from({ length: 5 }, (_, index) => change(index)) });
    expect(await takeAll(byChanges.watch(1, signal), 1)).toEqual(["reset@2"]);
  });

  test("a slow watcher that missed nothing after its index gets no reset", async () => {
    const feed = new ChangeFeed(0, { itemsMax: 2, changesMax: 1000 });
    const ahead = feed.watch(4, signal);
    const live = takeAll(ahead, 2);
    publish(feed, 1, 2, 3, 4, 5, 6);
    expect(await live).toEqual(["5", "6"]);
  });

  test("ends when the caller cancels and when the feed closes", async () => {
    const feed = new ChangeFeed(0);
    const gone = new AbortController();
    const first = takeAll(feed.watch(0, gone.signal), 1);
    const second = takeAll(feed.watch(0, signal), 1);
    gone.abort();
    expect(await first).toEqual([]);
    feed.close();
    expect(await second).toEqual([]);
  });

  test("an index without changes advances the feed without waking watchers", async () => {
    const feed = new ChangeFeed(0);
    feed.publish({ index: 5, atMs: 50, changes: [] });
    expect(await takeAll(feed.watch(0, AbortSignal.abort()), 1)).toEqual([]);
    expect(() => feed.publish({ index: 5, atMs: 50, changes: [] })).toThrow("the feed follows the log");
  });
});

describe("changesOf", () => {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const [ownerId, parentId] = [BigInt(userId), BigInt(rootId)];
  const changesAfter = (command: DomainCommand) => {
    const before = world.history.length;
    world.must(command);
    const batch = { events: world.history.slice(before), tables: world.tables };
    return changesOf(batch, () => undefined).map(({ change }) => change);
  };

  test("a new file causes one change, with 0 as its former folder", () => {
    const file = { userId, parentId: rootId, name: "new" };
    expect(changesAfter(commitFile(file))).toMatchObject([
      { case: "entry", value: { entry: { name: "new" }, sourceParentId: 0n } },
    ]);
    const again = { ...file, conflict: ConflictPolicy.REPLACE, sizeBytes: 1, inlineContent: Uint8Array.of(1) };
    expect(changesAfter(commitFile(again))).toMatchObject([{ case: "entry", value: { sourceParentId: parentId } }]);
  });

  test("an entry that is deleted without the trash causes only its removal", () => {
    const entryId = world.folder(userId, rootId, "gone");
    const childId = world.file(userId, entryId, "below");
    expect(changesAfter({ kind: "purgeEntry", userId, entryId })).toMatchObject([
      { case: "entryGone", value: { entryId: BigInt(entryId), parentId, ownerId } },
    ]);
    const unseen = { kind: "entryPurged", entryId: childId, ownerId: 0, isFreedLater: false } as const;
    expect(changesOf({ events: [unseen], tables: world.tables }, () => undefined)).toEqual([]);
  });

  test("emptying a trash causes one change", () => {
    world.must({ kind: "trashEntry", userId, entryId: world.file(userId, rootId, "old"), onlyIfEmpty: false });
    expect(changesAfter({ kind: "emptyTrash", userId })).toMatchObject([{ case: "trashGone", value: { ownerId } }]);
  });
});
