import { asAccount, dayMs, deviceIdOf, hourMs, roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { inOneStep } from "../../kernel/sequences.ts";
import { commitFile, DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import { locateFolder } from "../../tree/places/locate.ts";
import { countChanges } from "./count-changes.ts";

/** Ann has the folders Work, Work/Plans and Private. */
function start() {
  const world = new DomainWorld();
  const { userId: ann, rootId } = world.user();
  const bob = world.user("bob@example.org").userId;
  const as = (userId: number, deviceId?: number) =>
    Object.assign(world, { actor: `user:${userId}`, writer: { folderId: 0, deviceId } });
  const work = as(ann).folder(ann, rootId, "Work");
  const [plans, secret] = [world.folder(ann, work, "Plans"), world.folder(ann, rootId, "Private")];
  const count = (userId: number, entryId: number, fromMs = 0, fields = {}) => {
    const request = { entryId: BigInt(entryId), fromMs: BigInt(fromMs), ...fields };
    return world.ask(asAccount(userId), "countChanges", { request }).response;
  };
  return {
    world,
    ann,
    bob,
    rootId,
    work,
    plans,
    secret,
    as,
    count,
    later: () => (world.atMs += hourMs),
    save: (userId: number, parentId: number, name: string) =>
      world.must(commitFile({ userId, parentId, name, conflict: 2, inlineContent: world.token(), sizeBytes: 32 })),
    move: (entryId: number, targetParentId: number, targetName = "") =>
      world.must(moveEntry({ userId: ann, entryId, targetParentId, targetName })),
    trash: (entryId: number) => world.must({ kind: "trashEntry", userId: ann, entryId, onlyIfEmpty: false }),
    share: (entryId: number, role: Role) =>
      world.must({ kind: "setShares", userId: ann, entryId, granteeIds: [bob], granteeNames: [], role }),
    /** Returns a line for each changer, with the numbers of additions, edits, moves and deletions. */
    lines: (userId: number, entryId: number, fromMs = 0) =>
      count(userId, entryId, fromMs)?.changers.map(
        ({ changer, counts }) =>
          `${changer?.person.slice(0, 3)}/${changer?.device} ${counts?.added} ${counts?.edited} ${counts?.moved} ${counts?.deleted}`,
      ),
  };
}

test("each change counts once, also in the trash, until its entry is deleted permanently", () => {
  const { world, ann, work, plans, later, save, move, trash, lines } = start();
  const old = world.file(ann, plans, "old");
  const fromMs = later();
  const added = world.file(ann, plans, "new");
  save(ann, plans, "old");
  move(old, work);
  move(old, plans, "renamed");
  trash(added);
  trash(plans);
  expect(lines(ann, 0, fromMs)).toEqual(["ann/ 1 1 2 2"]);
  world.must({ kind: "purgeEntry", userId: ann, entryId: plans });
  expect(lines(ann, work, fromMs)).toEqual([]);
});

test("changes fall into their periods, and the periods can be limited to one changer", () => {
  const { world, ann, work, as, later, count } = start();
  const fromMs = later();
  world.file(ann, work, "a");
  later();
  as(ann, 77).file(ann, work, "b");
  later();
  world.file(ann, work, "after the end");
  const added = (changer?: object) =>
    count(ann, work, fromMs, { toMs: BigInt(fromMs + 2 * hourMs), periodCount: 2, changer })?.periods.map(
      (period) => period.added,
    );
  const userId = BigInt(ann);
  expect([added(), added({ userId }), added({ userId, deviceId: 0n }), added({ userId, deviceId: 77n })]).toEqual([
    [1, 1],
    [1, 1],
    [1, 0],
    [0, 1],
  ]);
});

test("a change counts only if the entry was inside the folder at the time", () => {
  const { world, ann, work, plans, secret, later, save, move, lines } = start();
  const inner = world.folder(ann, secret, "Inner");
  const fromMs = later();
  world.file(ann, inner, "a");
  move(inner, work);
  save(ann, inner, "a");
  world.file(ann, plans, "b");
  move(plans, secret);
  save(ann, plans, "b");
  save(ann, plans, "b");
  expect([lines(ann, work, fromMs), lines(ann, secret, fromMs)]).toEqual([["ann/ 1 1 2 0"], ["ann/ 1 2 2 0"]]);
});

test("a collaborator sees nothing from before the share, and nothing that has been taken out of it", () => {
  const { world, ann, bob, work, secret, later, move, trash, share, count, lines } = start();
  world.file(ann, work, "before");
  later();
  expect(() => count(bob, work)).toThrow(expect.objectContaining({ kind: "notFound" }));
  share(work, roles.editor);
  later();
  move(world.file(ann, work, "moved out"), secret);
  trash(world.file(ann, work, "trashed"));
  world.file(ann, work, "stays");
  expect(lines(bob, work)).toEqual(["ann/ 1 0 0 0"]);
  expect(count(bob, work)).toMatchObject({ mayRewindAll: false, mayRewindOwn: true });
  expect(count(ann, work)).toMatchObject({ mayRewindAll: true, mayRewindOwn: true });
  const atMs = Number(count(bob, work)?.historyStartMs);
  expect(world.ask({ ...asAccount(bob), atMs }, "getEntry", { entryId: BigInt(work) }).entry?.name).toBe("Work");
  share(work, roles.manager);
  expect(count(bob, work)?.mayRewindAll).toBe(true);
});

test("a revoked device keeps its name, which only its owner sees", () => {
  const { world, ann, bob, work, as, later, share, lines } = start();
  const tokenSha256 = world.token();
  const limits = { isReadOnly: false, folderId: 0, lifetimeMs: dayMs };
  world.must({ kind: "createAppPassword", userId: ann, tokenSha256, name: "Laptop", ...limits });
  share(work, roles.editor);
  const fromMs = later();
  as(ann, deviceIdOf(tokenSha256)).file(ann, work, "a");
  expect(lines(ann, work, fromMs)).toEqual(["ann/Laptop 1 0 0 0"]);
  as(ann).must({ kind: "endAppPassword", userId: ann, tokenSha256 });
  expect([lines(ann, work, fromMs), lines(bob, work, fromMs)]).toEqual([["ann/Laptop 1 0 0 0"], ["ann/ 1 0 0 0"]]);
});

test("unchanged folders cost no work, and the count says when it reached its limit", () => {
  const { world, ann, rootId, plans, secret, later } = start();
  for (let number = 0; number < 30; number++) world.file(ann, secret, `file ${number}`);
  const fromMs = later();
  world.file(ann, plans, "a");
  const isPartialFrom = (dateMs: number) => {
    const counting = { account: asAccount(ann), found: locateFolder(world.tables, rootId), nowMs: world.atMs };
    const request = { entryId: 0, fromMs: dateMs, toMs: 0, periodCount: 0 };
    return inOneStep(countChanges(world.tables, request, { ...counting, stepsMax: 20 })).isPartial;
  };
  expect([isPartialFrom(fromMs), isPartialFrom(0)]).toEqual([false, true]);
});

test("a start in the future returns the limits of the history without counting changes", () => {
  const { world, ann, work, later, count } = start();
  later();
  expect(count(ann, work, Number.MAX_SAFE_INTEGER)).toMatchObject({
    fromMs: BigInt(world.atMs),
    changers: [],
    mayRewindAll: true,
  });
});
