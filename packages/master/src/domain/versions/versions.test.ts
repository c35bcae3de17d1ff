import { must } from "@holdfast/base";
import fc from "fast-check";
import { beforeEach, expect, test } from "vitest";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld } from "../../testing/domain-world.ts";
import { garbageTable } from "../chunks/tables.ts";
import { versionsMax } from "../namespace/decide-commit.ts";
import { entryTable } from "../namespace/state.ts";
import { versionsOf } from "../namespace/versions.ts";
import { keptVersionsMax } from "./decide.ts";
import { decideThinVersions, thinnedOut } from "./thinning.ts";

const dayMs = 86_400_000;
const file = { userId: 1, entryId: 2 };
let world: DomainWorld;

beforeEach(() => {
  world = new DomainWorld();
  world.user();
});

/** Version n has n bytes. */
function store(count: number): void {
  for (let sizeBytes = 1; sizeBytes <= count; sizeBytes++)
    world.must(commitFile({ userId: 1, parentId: 1, conflict: 2, sizeBytes, chunks: world.written(sizeBytes) }));
}
const versions = () => [...versionsOf(world.tables, must(world.tables.get(entryTable, [file.entryId]), "the file"))];
const sizes = () => versions().map(({ sizeBytes }) => sizeBytes);
const keep = (versionId: number) => world.run({ kind: "keepVersion", ...file, versionId, isKept: true });

test("at the limit the oldest version that is not kept goes, even if it is the one being restored", () => {
  store(versionsMax);
  keep(1);
  world.must({ kind: "restoreVersion", ...file, versionId: 2 });
  expect([sizes().slice(0, 2), sizes().at(-1), sizes().length]).toEqual([[1, 3], 2, versionsMax]);
  expect(world.view.rowsOf(garbageTable.tag)).toEqual([]);
  checkAgreement(world);
});

test("only so many versions can be kept", () => {
  store(versionsMax);
  for (let versionId = 1; versionId <= keptVersionsMax; versionId++) expect(keep(versionId)).toEqual({ entryId: 2 });
  expect([keep(keptVersionsMax + 1), keep(1)]).toEqual(["precondition", { entryId: 2 }]);
});

test("somebody else's version can't be reached, not through one's own file either", () => {
  store(2);
  const { userId, rootId } = world.user("bob@example.org");
  for (const entryId of [file.entryId, world.file(userId, rootId, "own")])
    for (const kind of ["restoreVersion", "purgeVersion"] as const)
      expect(world.run({ kind, userId, entryId, versionId: 1 })).toBe("notFound");
});

test("nothing new is written before the upgrade; after it, only newer versions are thinned out", () => {
  world.fold([{ kind: "featureLevelRaised", level: 0 }]);
  store(4);
  const thin = (days: number) => world.apply(decideThinVersions(world.tables, file.entryId, days * dayMs));
  expect([keep(2), thin(31), versions()[0]?.authorId]).toEqual(["precondition", 0, undefined]);
  world.fold([{ kind: "featureLevelRaised", level: 1 }]);
  store(4);
  keep(6);
  expect([thin(29), thin(31), sizes()]).toEqual([0, 2, [1, 2, 3, 4, 2, 4]]);
  checkAgreement(world);
});

function left(days: readonly number[], today: number): number[] {
  const all = days.map((day) => ({ day, createdAtMs: day * dayMs, isKept: false }));
  const gone = thinnedOut(all, today * dayMs);
  return all.filter((one) => !gone.includes(one)).map(({ day }) => day);
}

test.each([
  [30, [0, 0.5, 1, 8, 29]],
  [60, [0.5, 1, 8, 29]],
  [120, [1, 8, 29]],
  [400, [8, 29]],
])("on day %i the versions of days %j are left", (today, expected) => {
  expect(left([0, 0.5, 1, 8, 29], today)).toEqual(expected);
});

test("an earlier thinning takes nothing that a later one would leave", () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.nat(200), { size: "medium" }), fc.nat(450), (quarters, earlier) => {
      const days = quarters.map((quarter) => quarter / 4).toSorted((a, b) => a - b);
      expect(left(left(days, earlier), 450)).toEqual(left(days, 450));
    }),
  );
});
