import { expect, test } from "vitest";
import type { DriveEntry } from "../../files/model/entry.ts";
import { planUpdate, storedEntryOf, type KeptItem } from "./update-plan.ts";
import { keptPath } from "./worker-rules.ts";

function file(id: number, versionId: number, chosenId = 1): KeptItem {
  return { chosenId, entry: { id, versionId, kind: "file", sizeBytes: 100 - id } as DriveEntry };
}

const folder: KeptItem = { chosenId: 1, entry: { id: 1, versionId: 0, kind: "folder" } as DriveEntry };
const pathsOf = (...items: readonly KeptItem[]) => items.map(({ entry }) => keptPath(entry));

test("new and evicted files are fetched once, smallest first, and lost ones are deleted", () => {
  const [stored, evicted, lost, added] = [file(2, 1), file(3, 1), file(4, 1), file(5, 1)];
  const wanted = [folder, stored, evicted, added, file(5, 1, 5)];
  const plan = planUpdate(wanted, [folder, stored, evicted, lost], new Set(pathsOf(stored, lost)));
  expect(pathsOf(...plan.fetched)).toEqual(pathsOf(added, evicted));
  expect(plan.deletedPaths).toEqual(pathsOf(lost));
});

test("the old version is shown until a newer one is stored, even after several interrupted updates", () => {
  const [first, second, third] = [file(2, 1), file(2, 2), file(2, 3)];
  const onlyFirst = new Set(pathsOf(first));
  const plan = planUpdate([third], planUpdate([second], [first], onlyFirst).items, onlyFirst);
  expect(plan.deletedPaths).toEqual([]);
  const both = new Set(pathsOf(first, third));
  const shown = [new Set<string>(), onlyFirst, both].map((paths) =>
    plan.items.map((item) => storedEntryOf(item, paths)),
  );
  expect(shown).toEqual([[undefined], [first.entry], [third.entry]]);
  expect(planUpdate([third], plan.items, both)).toMatchObject({ fetched: [], deletedPaths: pathsOf(first) });
});
