/**
 * Rewinds a random history, and compares the result, its preview and its undo with full snapshots. The expectations are
 * computed from the snapshots alone, without former places or checkpoints.
 */
import { asAccount, must } from "@holdfast/base";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { readRewind, skippedOf, type Terms } from "../../src/history/rewind/state.ts";
import { stepCostMax } from "../../src/history/rewind/step.ts";
import type { DomainCommand } from "../../src/kernel/commands.ts";
import { checkAgreement } from "../../src/testing/check-agreement.ts";
import { finishRewinds, stepRewind } from "../../src/testing/run-rewinds.ts";
import { changers, History, type Change, type Item, type Snapshot } from "./history.ts";

/** A finished rewind, with the trees before and after it. */
interface Result {
  readonly history: History;
  readonly terms: Terms;
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly skippedIds: ReadonlySet<number>;
}

function check(isTrue: boolean, what: () => string): void {
  if (!isTrue) throw new Error(what());
}

/** Runs the history of one seed, and throws if a rewind breaks a rule. */
export function checkRewindOfSeed(seed: number): void {
  const history = new History(seed);
  try {
    checkHistory(history, seed);
  } catch (error) {
    throw new Error(`Seed ${seed}: ${String(error)}\n${history.log.join("\n")}`, { cause: error });
  }
}

function checkHistory(history: History, seed: number): void {
  const { world, random } = history;
  const purges = random.chance(0.25);
  history.play(5 + random.integer(12));
  history.play(5 + random.integer(22), { purges, changers: random.chance(0.3) ? changers.slice(1, 3) : changers });
  const terms = randomTerms(history);
  history.log.push(JSON.stringify(terms));
  const before = history.snapshot();
  const preview = world.ask(asAccount(1), "previewRewind", { terms: wireTerms(terms) });
  const rewindId = run(history, { kind: "startRewind", terms });
  const { counts } = must(readRewind(world.tables, rewindId), "the rewind exists");
  for (const [name, count] of Object.entries(counts))
    check(preview.counts?.[name as keyof typeof counts] === count, () => `the preview is wrong about "${name}"`);
  const skippedIds = new Set(skippedOf(world.tables, rewindId).map(({ entryId }) => entryId));
  const result = { history, terms, before, after: history.snapshot(), skippedIds };
  check(
    [...before.keys()].every((id) => result.after.has(id)),
    () => "an entry was deleted permanently",
  );
  if (terms.changer === undefined && terms.toMs === 0 && !terms.keepsNew) checkWhole(result);
  for (const entryId of before.keys()) {
    checkEntry(result, entryId);
    checkLaterWorkReturns(result, entryId);
  }

  run(history, { kind: "undoRewind", rewindId });
  checkSameTree(history.snapshot(), before, "the undo");
  if (seed % 4 === 0) checkAgreement(world);
  if (seed % 3 === 0) {
    run(history, { kind: "undoRewind", rewindId: 0 });
    checkSameTree(history.snapshot(), result.after, "the undo of the undo");
  } else if (seed % 3 === 1) checkConcurrentWork(history, terms);
}

function randomTerms({ random, changes, rootId, sharedId }: History): Terms {
  const last = must(changes.at(-1), "the history has changes");
  const [first, second] = [random.integer(changes.length), random.integer(changes.length)].sort((a, b) => a - b);
  const folderIds = [...last.after]
    .filter(([, item]) => item.isVisible && item.content === undefined)
    .map(([id]) => id);
  const { userId, deviceId } = random.pick(changers);
  return {
    entryId: random.chance(0.5) ? rootId : random.pick([...folderIds, ...folderIds.filter((id) => id === sharedId)]),
    fromMs: changes[first ?? 0]?.dateMs ?? 0,
    toMs: random.chance(0.15) ? (changes[second ?? 0]?.dateMs ?? 0) : 0,
    changer: random.chance(0.5) ? undefined : { userId, deviceId: random.chance(0.8) ? deviceId : undefined },
    keepsNew: random.chance(0.15),
  };
}

function wireTerms({ entryId, fromMs, toMs, changer, keepsNew }: Terms) {
  const deviceId = changer?.deviceId === undefined ? {} : { deviceId: BigInt(changer.deviceId) };
  const ids = { entryId: BigInt(entryId), fromMs: BigInt(fromMs), toMs: BigInt(toMs), keepsNew };
  return { ...ids, ...(changer && { changer: { userId: BigInt(changer.userId), ...deviceId } }) };
}

function start({ world }: History, command: object): number {
  world.actor = "user:1";
  return must(world.must({ ...command, userId: 1 } as DomainCommand).rewindId, "a rewind has an id");
}

function run(history: History, command: object): number {
  const { world, random, log } = history;
  const rewindId = start(history, command);
  const eventCount = world.history.length;
  finishRewinds(world, { costMax: random.pick([1, 30, stepCostMax]) });
  const events = world.history.slice(eventCount).filter(({ kind }) => kind !== "rewindAdvanced");
  log.push(...events.map((event) => `  ${Object.values(event).slice(0, 4).join(" ")}`));
  log.push(`  skipped: ${JSON.stringify(skippedOf(world.tables, rewindId))}`);
  check(!events.some(({ kind }) => kind.endsWith("Purged")), () => "something was deleted permanently");
  check(readRewind(world.tables, rewindId)?.state === RewindState.DONE, () => "the rewind stopped early");
  return rewindId;
}

function lineOf(item: Item | undefined): string {
  return item?.isVisible === true ? `${item.parentId}/${item.name} ${item.content ?? "folder"}` : "absent";
}

function checkSameTree(actual: Snapshot, expected: Snapshot, what: string): void {
  for (const entryId of new Set([...actual.keys(), ...expected.keys()])) {
    const [one, other] = [lineOf(actual.get(entryId)), lineOf(expected.get(entryId))];
    check(one === other, () => `after ${what}, entry ${entryId} is ${one} instead of ${other}`);
  }
}

/** A complete rewind gives the folder the very tree that it had, unless it lists what it could not put back. */
function checkWhole({ history, terms, before, after, skippedIds }: Result): void {
  const isRoot = terms.entryId === history.rootId;
  // Restoring a folder can delete another one permanently too, if that one was created to stand in for it.
  const hasPurged = history.changes.some((change) => [...change.before.keys()].some((id) => !change.after.has(id)));
  check(!isRoot || hasPurged || skippedIds.size === 0, () => "a rewind of everything skipped an entry");
  if (skippedIds.size > 0) return;
  const below = (snapshot: Snapshot, isLeft: (id: number) => boolean): Snapshot =>
    new Map(
      [...snapshot]
        .filter(([id, { ancestorIds }]) => {
          const depth = ancestorIds.indexOf(terms.entryId);
          return depth !== -1 && [id, ...ancestorIds.slice(0, depth)].every(isLeft);
        })
        .map(([id, item]) => [id, { ...item, isVisible: true }]),
    );
  checkSameTree(
    below(after, () => true),
    below(history.snapshotAt(terms.fromMs), (id) => before.has(id)),
    "the rewind",
  );
}

/** Goes back through the changes of one aspect of an entry while they are selected. */
function goBack({ history, terms }: Result, entryId: number, aspect: (item: Item | undefined) => unknown) {
  const { fromMs, toMs, changer } = terms;
  const isSelected = (change: Change) =>
    (toMs === 0 || change.dateMs < toMs) &&
    (changer === undefined ||
      (changer.userId === change.changer.userId &&
        (changer.deviceId ?? change.changer.deviceId) === change.changer.deviceId));
  const changes = history.changes.filter(
    ({ dateMs, before, after }) => dateMs >= fromMs && aspect(before.get(entryId)) !== aspect(after.get(entryId)),
  );
  const kept = changes.findLastIndex((change) => !isSelected(change));
  const oldest = changes[kept + 1];
  return { isUndone: oldest !== undefined, hasKept: kept !== -1, wanted: oldest?.before.get(entryId), oldest };
}

/** Checks that an entry keeps other people's later work, and that the selected changes were undone or listed. */
function checkEntry(result: Result, entryId: number): void {
  const { history, terms, skippedIds } = result;
  const [before, after] = [result.before, result.after].map((one) => must(one.get(entryId), "it exists")) as [
    Item,
    Item,
  ];
  const place = goBack(result, entryId, (item) => item && `${item.parentId}/${item.name}`);
  const content = goBack(result, entryId, (item) => item?.content);
  const fail = (what: string) => () => `entry ${entryId} ${what}: it was ${lineOf(before)} and is ${lineOf(after)}`;
  const isSamePlace = before.parentId === after.parentId && before.name === after.name;
  const wasDeleted = place.isUndone && place.wanted?.isVisible === false;
  if (!place.isUndone) check(isSamePlace, fail("was moved, although that is not an undo"));
  if (!content.isUndone) check(before.content === after.content, fail("lost later content"));
  if ((place.hasKept || content.hasKept) && before.isVisible && !wasDeleted)
    check(after.isVisible, fail("lost later work"));
  if (terms.keepsNew && before.isVisible) check(after.isVisible, fail("was not kept"));
  const isInside = (item: Item | undefined, folderId = terms.entryId) =>
    item?.isVisible === true && item.ancestorIds.includes(folderId);
  if (skippedIds.has(entryId)) return;
  if (isInside(after) && content.wanted !== undefined)
    check(after.content === content.wanted.content, fail("did not get its content back"));
  const isNewFile = before.content !== undefined && place.isUndone && place.wanted === undefined && !content.hasKept;
  if (isNewFile && !terms.keepsNew) check(!isInside(after), fail("is new, but is still there"));
  const folder = place.wanted && result.after.get(place.wanted.parentId);
  // An entry has no place to go back to if it was in a folder in the trash at the date, and that folder is there again.
  const wasInTrash = !place.hasKept && history.snapshotAt(terms.fromMs).get(entryId)?.isVisible === false;
  const home = place.wanted?.isVisible === true && !(wasInTrash && !folder?.isVisible) ? place.wanted : undefined;
  if (home !== undefined && (home.parentId === terms.entryId || isInside(folder) || isInside(after))) {
    check(after.parentId === home.parentId, fail(`did not go back to ${home.parentId}`));
    const isTaken = [...result.after].some(
      ([id, one]) => id !== entryId && one.parentId === home.parentId && one.name === home.name,
    );
    check(after.name === home.name || isTaken || skippedIds.size > 0, fail(`did not get the name "${home.name}" back`));
  }
  if (home !== undefined && terms.entryId === history.rootId && before.parentId === 0)
    check(after.parentId !== 0, fail("is still in the trash, but is not listed"));
}

/** Checks that later work comes back from the trash if only selected changes put it or its folders there. */
function checkLaterWorkReturns(result: Result, entryId: number): void {
  const { history, terms, before, after, skippedIds } = result;
  const { ancestorIds = [], content } = before.get(entryId) ?? {};
  const placeOf = (id: number) => goBack(result, id, (item) => item && `${item.parentId}/${item.name}`);
  const top = placeOf(ancestorIds.at(-1) ?? 0);
  const isAddedByOthers = content !== undefined && !placeOf(entryId).isUndone && placeOf(entryId).hasKept;
  if (terms.entryId !== history.rootId || skippedIds.size > 0 || !isAddedByOthers || ancestorIds.length !== 1) return;
  const isNewAtTop =
    top.isUndone && top.wanted === undefined && top.oldest?.after.get(ancestorIds[0] ?? 0)?.parentId === history.rootId;
  if (isNewAtTop)
    check(after.get(entryId)?.isVisible === true, () => `entry ${entryId} is later work, but is still in the trash`);
}

/** Lets other people work between the steps. The rewind must end, and must never remove or change what they save. */
function checkConcurrentWork(history: History, terms: Terms): void {
  const { world, random } = history;
  const rewindId = start(history, { kind: "startRewind", terms });
  const firstCount = history.changes.length;
  for (let isRunning = true, count = 0; isRunning; count++) {
    check(count < 5000, () => "the rewind does not end");
    const cursor = readRewind(world.tables, rewindId)?.cursors.at(-1);
    const isRisky = cursor !== undefined && cursor.checkedId !== 0;
    if (count < 80 && random.chance(isRisky ? 0.7 : 0.1)) history.play(1, { folderId: cursor?.folderId });
    const before = history.snapshot();
    isRunning = stepRewind(world, { costMax: random.pick([1, 12]) });
    const after = history.snapshot();
    for (const change of history.changes.slice(firstCount))
      for (const [entryId, { content }] of change.after) {
        if (content === change.before.get(entryId)?.content || before.get(entryId)?.isVisible !== true) continue;
        const isKept =
          after.get(entryId)?.isVisible === true && after.get(entryId)?.content === before.get(entryId)?.content;
        check(isKept, () => `entry ${entryId} lost work that was done during the rewind`);
      }
  }
}
