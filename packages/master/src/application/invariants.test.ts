import { decide, encodeBatch, evolve, evolveBatch, rulesOfEvent } from "@holdfast/domain";
import { decideAdoptTrash } from "@holdfast/domain/accounts";
import { decideContinuePurge, usedBytes } from "@holdfast/domain/changes";
import { decideContinueCopy, decideExpireUploads } from "@holdfast/domain/files";
import {
  usageTable,
  type CommandOutcome,
  type DomainCommand,
  type EventBatch,
  type WrittenChunk,
} from "@holdfast/domain/kernel";
import { DecodedRows, parseTableKey, readerOf, tablesOf, WriteBuffer } from "@holdfast/domain/store";
import { checkAgreement, checkChunks, rows } from "@holdfast/domain/testing/check-agreement";
import { createUser, DomainWorld, principalOf, writtenChunks } from "@holdfast/domain/testing/domain-world";
import { MemoryView } from "@holdfast/domain/testing/memory-view";
import { commandOf, operation, uploads, type Operation } from "@holdfast/domain/testing/random-file-commands";
import { entryTable, versionTable } from "@holdfast/domain/tree";
import { describe, expect, inject, it } from "vitest";
import { foldEntry } from "./fold-entry.ts";
import { Overlay } from "./overlay.ts";
import fc from "fast-check";

const runsFactor = inject("isSoak") ? 10 : 1;

function play(operations: readonly Operation[], world = startedWorld()): DomainWorld {
  for (const each of operations) {
    const command = commandOf({ tables: world.tables, written: (lengthBytes) => world.written(lengthBytes) }, each);
    if (command !== undefined) world.run(command);
    else if (world.apply(decideContinuePurge(world.tables, 2)) === 0) world.apply(decideAdoptTrash(world.tables, 1));
  }
  while (
    world.apply(decideContinueCopy(world.tables, { atMs: world.atMs, evolve, rulesOfEvent, isDiskLow: false })) > 0
  );
  return world;
}

function startedWorld(): DomainWorld {
  const world = new DomainWorld();
  world.user("ann@example.org");
  world.user("bob@example.org");
  return world;
}

const operationsOf = (maxLength: number): fc.Arbitrary<Operation[]> =>
  fc.array(operation, { minLength: maxLength / 4, maxLength, size: "max" });

describe("random commands", () => {
  it("cause every kind of file event", () => {
    const kinds = new Set<string>();
    const seen = fc.sample(operationsOf(120), { numRuns: 60, seed: 8 });
    for (const operations of seen) for (const event of play(operations).history) kinds.add(event.kind);
    const expected = [
      "folderCreated",
      "fileCreated",
      "versionCommitted",
      "entryMoved",
      "entryTrashed",
      "entryRestored",
      "entryPurged",
      "trashEmptied",
      "chunksFreed",
      "versionKept",
      "versionPurged",
      "copyEnded",
      "attributesSet",
      "nameVacated",
      "folderMarked",
    ];
    for (const kind of [
      ...expected,
      "uploadStarted",
      "uploadPartStored",
      "uploadEnded",
      "chunkPlaced",
      "chunksGranted",
    ])
      expect(kinds).toContain(kind);
  });

  it("keep folders, paths, sums and chunks consistent", () => {
    fc.assert(
      fc.property(operationsOf(120), (operations) => {
        checkAgreement(play(operations));
      }),
      { numRuns: 40 * runsFactor },
    );
  });

  it("keep them consistent while the files of a removed account go to another, which can delete them all", () => {
    fc.assert(
      fc.property(operationsOf(80), operationsOf(80), fc.boolean(), (before, after, isAdoptedFirst) => {
        const world = play(before);
        const [of1 = 0, of2 = 0] = [1, 2].map((userId) => usedBytes(world.tables, userId));
        const adoptAll = (): void => {
          while (world.apply(decideAdoptTrash(world.tables, 3)) > 0);
        };
        world.must({ kind: "removeUser", userId: 1, heirId: 2 });
        if (isAdoptedFirst) {
          adoptAll();
          expect(usedBytes(world.tables, 2)).toBe(of1 + of2);
        }
        checkAgreement(play(after, world));
        adoptAll();
        checkAgreement(world);
        while (world.apply(decideExpireUploads(world.tables, { atMs: Number.MAX_SAFE_INTEGER, costMax: 9 })) > 0);
        for (const key of rows(world, entryTable.tag))
          world.run({ kind: "purgeEntry", entryId: parseTableKey(entryTable, key)[0], userId: 2 });
        while (world.apply(decideContinuePurge(world.tables, 5)) > 0);
        expect(rows(world, entryTable.tag)).toHaveLength(1);
        expect(usedBytes(world.tables, 2)).toBe(0);
        checkChunks(world);
      }),
      { numRuns: 30 * runsFactor },
    );
  });

  it("leave only the account when everything is purged", () => {
    fc.assert(
      fc.property(operationsOf(60), (operations) => {
        const world = play(operations);
        for (const uploadId of uploads)
          for (const userId of [1, 2]) world.run({ kind: "abortUpload", uploadId, userId });
        for (const key of rows(world, entryTable.tag)) {
          const [entryId] = parseTableKey(entryTable, key);
          for (const userId of [1, 2]) world.run({ kind: "purgeEntry", entryId, userId });
        }
        while (world.apply(decideContinuePurge(world.tables, 5)) > 0);
        expect(rows(world, entryTable.tag)).toHaveLength(2);
        expect(rows(world, versionTable.tag)).toEqual([]);
        expect(world.tables.get(usageTable, [0]) ?? { fileCount: 0, bytes: 0 }).toEqual({ fileCount: 0, bytes: 0 });
        checkChunks(world);
      }),
      { numRuns: 20 * runsFactor },
    );
  });
});

/** The same commands as a log of batches, decided through an overlay with up to four batches in flight. */
function logOf(operations: readonly Operation[]): {
  readonly batches: readonly EventBatch[];
  readonly base: MemoryView;
} {
  const world = new DomainWorld();
  world.user("ann@example.org");
  world.user("bob@example.org");
  const batches: EventBatch[] = [];
  const base = new MemoryView();
  const overlay = new Overlay(base);
  let applied = 0;
  const fold = (batch: EventBatch): void => evolveBatch(tablesOf(base), batch, contextOf(batch));
  const push = (events: EventBatch["events"], requestId: string): void => {
    const sequence = batches.length + 1;
    const batch = { requestId, actor: "test", atMs: 1000 + sequence, events, outcome: Uint8Array.of(1), sequence };
    const buffer = new WriteBuffer(overlay);
    evolveBatch(tablesOf(buffer), batch, contextOf(batch));
    overlay.push(sequence, buffer);
    batches.push(batch);
    while (batches.length - applied > 4) applyNext();
  };
  const applyNext = (): void => {
    const batch = batches[applied];
    if (batch === undefined) return;
    fold(batch);
    overlay.retire(batch.sequence);
    applied += 1;
  };
  for (const event of world.history.filter((each) => each.kind !== "userCreated")) push([event], "");
  const run = (command: DomainCommand): CommandOutcome | undefined => {
    const result = decide(readerOf(overlay), command, principalOf(command), {
      ...world.context,
      atMs: 1000 + batches.length,
    });
    if (!result.ok) return undefined;
    if (result.value.events.length > 0) push(result.value.events, `r${batches.length}`);
    return result.value.outcome;
  };
  const written = (lengthBytes: number): readonly WrittenChunk[] => writtenChunks(run, lengthBytes);
  for (const email of ["ann@example.org", "bob@example.org"]) run(createUser({ email }));
  for (const each of operations) {
    const command = commandOf({ tables: readerOf(overlay), written }, each);
    if (command !== undefined) run(command);
  }
  while (applied < batches.length) applyNext();
  expect(overlay.rowCount()).toBe(0);
  return { batches, base };
}

function contextOf(batch: EventBatch): { readonly index: number; readonly atMs: number; readonly actor: string } {
  return { index: batch.sequence, atMs: batch.atMs, actor: batch.actor };
}

describe("replicas", () => {
  it("reach the same state as the leader's overlay, however the entries are batched", () => {
    fc.assert(
      fc.property(
        operationsOf(60),
        fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 8 }),
        (operations, cuts) => {
          const { batches, base } = logOf(operations);
          const [first, second] = [new MemoryView(), new MemoryView()];
          for (const batch of batches) foldEntry(first, entryOf(batch));
          let position = 0;
          for (let cut = 0; position < batches.length; cut++) {
            const buffer = new WriteBuffer(second);
            const end = position + (cuts[cut % cuts.length] ?? 1);
            for (const batch of batches.slice(position, end)) foldEntry(buffer, entryOf(batch));
            buffer.copyTo(second);
            position = end;
          }
          expect(second.dump()).toEqual(first.dump());
          const withoutProgress = first.dump().filter((row) => row.charCodeAt(0) !== 0x02);
          expect(withoutProgress).toEqual(base.dump());
        },
      ),
      { numRuns: 20 * runsFactor },
    );
  });
});

function entryOf(batch: EventBatch): Parameters<typeof foldEntry>[1] {
  return { index: batch.sequence, term: 1, data: encodeBatch(batch) } as Parameters<typeof foldEntry>[1];
}

it("a batch changes the same bytes in the same order as its events one by one, as earlier releases folded them", () => {
  fc.assert(
    fc.property(operationsOf(80), (operations) => {
      const batch = {
        requestId: "",
        actor: "test",
        atMs: 1000,
        events: play(operations).history,
        outcome: Uint8Array.of(),
        sequence: 1,
      };
      const together = new WriteBuffer(new MemoryView());
      const rows = new DecodedRows(tablesOf(together));
      evolveBatch(rows, batch, contextOf(batch));
      rows.flush();
      const oneByOne = new WriteBuffer(new MemoryView());
      for (const event of batch.events) evolve(tablesOf(oneByOne), event, contextOf(batch));
      expect(together.changes()).toEqual(oneByOne.changes());
    }),
    { numRuns: 20 * runsFactor },
  );
});
