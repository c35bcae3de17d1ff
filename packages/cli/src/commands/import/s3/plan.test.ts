import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareKeys, historiesIn, joinHistories } from "./histories.ts";
import { planKey, type SourceItem, type TargetItem } from "./plan.ts";

/** Items are named by letters, oldest first. "x", "y" and "z" are delete markers, and "*" was stored in Holdfast. */
const isMarker = (name: string): boolean => "xyz".includes(name);
const sourceOf = (names: string, key = "k"): SourceItem[] =>
  names.split("").map((originId) => ({
    key,
    originId,
    isDeleteMarker: isMarker(originId),
    sizeBytes: 0,
    versionId: originId,
    etag: "",
    modifiedAtMs: 0,
  }));
const targetOf = (names: string, key = "k"): (TargetItem & { key: string })[] =>
  sourceOf(names, key).map((item) => ({
    ...item,
    originId: item.originId === "*" ? undefined : item.originId,
    itemId: 1n,
    tagsCrc32: 0,
    lock: undefined,
  }));

function plan(source: string, target: string, { key = "k", overwrites = false, recordedId = "" } = {}): string {
  const histories = { key, source: sourceOf(source), target: targetOf(target), recordedId };
  const { pending, findings } = planKey(histories, { overwrites });
  return [pending.map(({ originId }) => originId).join(""), ...findings].join(" ").trim();
}

describe("planKey", () => {
  test.each([
    ["a new key", "abxc", "", "abxc"],
    ["an overwritten object", "b", "a", "b"],
    ["a change only in Holdfast", "a", "a*", ""],
    ["changes on both sides", "ab", "a*", "changedInHoldfast"],
    ["a key that both sides have created", "a", "*", "changedInHoldfast"],
    ["a key that only Holdfast has", "", "*", ""],
    ["a version that was deleted in Holdfast", "abc", "b", "c olderVersionMissing"],
    ["an object that was deleted on the source", "", "a", "deletedOnSource"],
    ["an old version that has expired on the source", "b", "ab", "deletedOnSource"],
    ["a delete marker that was removed on the source", "a", "ax", "currentVersionDiffers"],
    ["one of two delete markers that was removed", "ax", "axy", "deletedOnSource"],
  ])("handles %s", (_, source, target, expected) => expect(plan(source, target)).toBe(expected));

  test("replaces a change in Holdfast only if asked to", () => {
    expect(plan("ab", "a*", { overwrites: true })).toBe("b");
  });

  test.each([
    ["a deleted object", "a", "", "a", "removedInHoldfast"],
    ["a removed delete marker", "ax", "a", "x", "removedInHoldfast"],
    ["an object that was replaced only in Holdfast", "a", "*", "a", ""],
    ["a deleted version that the source has replaced", "abc", "a", "b", "changedInHoldfast"],
    ["a new object at the key of a deleted one", "b", "", "a", "b"],
    ["a journal that is out of date", "abc", "b", "a", "c olderVersionMissing"],
  ])("handles %s with the journal", (_, source, target, recordedId, expected) => {
    expect(plan(source, target, { recordedId })).toBe(expected);
  });

  test("imports a version again if Holdfast has lost its content", () => {
    const target = targetOf("a").map((item) => ({ ...item, isLost: true }));
    const { pending } = planKey({ key: "k", source: sourceOf("a"), target, recordedId: "a" }, { overwrites: false });
    expect(pending).toHaveLength(1);
  });

  test("imports only the current state of a folder, and no invalid key", () => {
    const folder = { key: "k/" };
    expect([plan("axb", "", folder), plan("ax", "", folder), plan("a", "*", folder)]).toEqual([
      "b folderHistory",
      "folderHistory",
      "",
    ]);
    expect(plan("a", "", { key: "a//b" })).toBe("invalidKey");
  });

  test("resumes exactly where an import stopped, even if delete markers have the same time", () => {
    const histories = fc.array(fc.constantFrom("v", "x", "y"), { maxLength: 12 });
    fc.assert(
      fc.property(histories, fc.nat(12), (kinds, doneCount) => {
        const names = kinds.map((kind, at) => (kind === "v" ? String.fromCodePoint(97 + at) : kind)).join("");
        expect(plan(names, names.slice(0, doneCount))).toBe(names.slice(doneCount));
      }),
    );
  });
});

test("keys are compared by their UTF-8 bytes", () => {
  expect(["😀", "\uff21", "a/", "a-"].toSorted(compareKeys)).toEqual(["a-", "a/", "\uff21", "😀"]);
});

test("the join finds each key's history across pages, even if the source is not sorted", async () => {
  async function* pagesOf<T>(...pages: T[][]) {
    yield* pages;
  }
  const sources = pagesOf(sourceOf("c", "1"), [...sourceOf("ba", "1"), ...sourceOf("d", "4"), ...sourceOf("e", "3")]);
  const histories = historiesIn(pagesOf(targetOf("a", "1"), targetOf("f", "2"), targetOf("g", "5")));
  const lines: string[] = [];
  for await (const { key, source, target } of joinHistories(historiesIn(sources), {
    histories,
    historyOf: async () => targetOf("e"),
  }))
    lines.push([key, ...[source, target].map((items) => items.map(({ originId }) => originId).join(""))].join(":"));
  expect(lines).toEqual(["1:abc:a", "2::f", "4:d:", "3:e:e", "5::g"]);
});
