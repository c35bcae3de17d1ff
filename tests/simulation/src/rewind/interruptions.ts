/** Scenarios in which something happens between the steps of a rewind. */
import { dayMs } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { type Rewind, RewindState } from "@holdfast/proto/rewind/v1/model";
import type { Scenario, Scene } from "./scene.ts";
import { checkEqual, type Mark, readSnapshot, type Snapshot, Violation } from "./snapshot.ts";
import { SyncModel } from "./sync-model.ts";

/** A folder that the laptop has damaged, with the tree that a rewind of the laptop must produce. */
interface Damage {
  readonly mark: Mark;
  readonly damaged: Snapshot;
  readonly expected: Snapshot;
}

const bulkCount = 240;

/** Makes enough changes for several steps of a rewind, and a few random ones beside the colleague's. */
async function damage({ office, random }: Scene): Promise<Damage> {
  const { laptop } = office.people;
  const bulkId = await laptop.createFolder("bulk", office.folderId);
  const putMany = (suffix: string) => {
    const file = { parentId: bulkId, content: random.bytes(8), conflict: ConflictPolicy.REPLACE };
    const files = Array.from({ length: bulkCount }, (_, number) => ({ ...file, name: `${number}${suffix}` }));
    return laptop.call((api) => api.putFiles({ files }));
  };
  await putMany("");
  const mark = await office.mark();
  await putMany("");
  await putMany(".locked");
  const expected = await office.editTogether(mark.snapshot, 8);
  return { mark, expected, damaged: await office.read() };
}

/** Rewinds the laptop and undoes the rewind, while `strike` is called around every step of both. */
async function strikeAtEachStep(scene: Scene, strike: (leader: Scene["cluster"]["masters"][number]) => void) {
  const { world, cluster, office, random } = scene;
  const { mark, expected, damaged } = await damage(scene);
  let [lastIndex, strikeCount] = [0, 0];
  cluster.onApplied(({ index, events }, master) => {
    const leader = cluster.masters.find(({ name }) => name === master);
    if (index <= lastIndex || leader === undefined || !events.some(({ kind }) => kind.startsWith("rewind"))) return;
    [lastIndex, strikeCount] = [index, strikeCount + 1];
    // After the delay, the next step is being planned, written or replicated.
    world.scheduler.schedule(random.between(0, 4), "strike", () => strike(leader));
  });
  const rewindId = await office.startRewind(mark, office.people.laptop.changer);
  await office.checkRewind("an interrupted rewind", rewindId, expected);
  await office.checkRewind("an interrupted undo", await office.people.owner.startUndo(rewindId), damaged);
  await office.checkPast(mark);
  if (strikeCount < 8) throw new Error(`The scenario needs more steps than ${strikeCount}.`);
}

export const leaderChanges: Scenario = (scene) =>
  strikeAtEachStep(scene, (leader) => {
    leader.powerCut();
    scene.world.scheduler.schedule(400, `restart ${leader.name}`, () => leader.start());
  });

export const disksFill: Scenario = (scene) =>
  strikeAtEachStep(scene, (leader) => {
    for (const { machine } of scene.random.chance(0.5) ? [leader] : scene.cluster.masters) {
      machine.disk.foreignBytes += machine.disk.freeBytes();
      scene.world.scheduler.schedule(400, "free the disk", () => void (machine.disk.foreignBytes = 0));
    }
  });

/** Starts a rewind of the laptop on slow disks, and returns once it has made its first changes. */
async function startSlowRewind({ cluster, office }: Scene, { mark }: Damage, syncStallMs = 100): Promise<bigint> {
  for (const { machine } of cluster.masters) machine.disk.syncStallMs = syncStallMs;
  const rewindId = await office.startRewind(mark, office.people.laptop.changer);
  const hasBegun = ({ counts }: Rewind) =>
    counts !== undefined && counts.moved + counts.restored + counts.reverted + counts.trashed > 0;
  const { state } = await office.people.owner.awaitRewind(rewindId, hasBegun);
  if (state !== RewindState.RUNNING) throw new Error("The scenario needs a longer rewind.");
  return rewindId;
}

export const folderMoves: Scenario = async (scene) => {
  const { office } = scene;
  const damaged = await damage(scene);
  const targetParentId = await office.people.owner.createFolder("Archive");
  const rewindId = await startSlowRewind(scene, damaged);
  await office.people.owner.call((api) => api.moveEntry({ entryId: office.folderId, targetParentId }));
  await office.checkRewind("a rewind of a folder that has moved", rewindId, damaged.expected);
  const { entry } = await office.people.owner.call((api) => api.getEntry({ entryId: office.folderId }));
  if (entry?.parentId !== targetParentId) throw new Violation("the rewind has moved its folder back");
};

export const folderIsTransferred: Scenario = async (scene) => {
  const { office } = scene;
  const { owner, colleague } = office.people;
  const damaged = await damage(scene);
  await owner.call((api) => api.offerTransfer({ entryId: office.folderId, receiverName: colleague.caller.email }));
  const rewindId = await startSlowRewind(scene, damaged);
  await colleague.call((api) => api.acceptTransfer({ entryId: office.folderId }));
  const transferred = await readSnapshot(colleague, office.folderId);
  await office.checkEnd(rewindId, "FOLDER_GONE");
  checkEqual("the former owner's rewind went on", await readSnapshot(colleague, office.folderId), transferred);
};

export const folderIsPurged: Scenario = async (scene) => {
  const { office } = scene;
  const { owner } = office.people;
  const rewindId = await startSlowRewind(scene, await damage(scene));
  const atMs = await owner.takeDate();
  await owner.call((api) => api.purgeEntry({ entryId: office.folderId }));
  await office.checkEnd(rewindId, "FOLDER_GONE");
  for (const options of [{}, { atMs }]) {
    const left = [...(await readSnapshot(owner, 0n, options)).values()].filter(
      ({ name }) => !/^marker|^Shared/.test(name),
    );
    if (left.length > 0) throw new Violation(`"${left[0]?.name}" is left of a folder that was deleted permanently`);
  }
  await office.checkEnd(await owner.startRewind({ fromMs: atMs }), "DONE");
};

export const windowPasses: Scenario = async (scene) => {
  const { office } = scene;
  const damaged = await damage(scene);
  // A jump of more than three days would count as an outage, and would not move the window.
  for (let day = 0; day < 28; day += 2) {
    await scene.moveClocks(2 * dayMs);
    // The leader records the date within a second. Until then, the next jump would be added to this one.
    await scene.sleep(1200);
  }
  // The rewind would also stop if its session expired.
  await office.people.owner.signInAgain();
  await scene.moveClocks(2 * dayMs - 60_000);
  // The leader needs up to 1.2 seconds to accept the new date, so this rewind has to last longer than the others.
  const rewindId = await startSlowRewind(scene, damaged, 250);
  await scene.moveClocks(120_000);
  await office.checkEnd(rewindId, "EXPIRED");
  const left = await office.read();
  for (const [entryId, { content }] of damaged.damaged) {
    const [wanted, found] = [damaged.expected.get(entryId), left.get(entryId)];
    if (wanted !== undefined && (found === undefined || ![content, wanted.content].includes(found.content)))
      throw new Violation(`an expired rewind has lost entry ${entryId}`);
  }
};

/** A client that follows ETags syncs as often as it can during a rewind and its undo. */
export const clientSyncsMeanwhile: Scenario = async (scene) => {
  const { office } = scene;
  const { owner, colleague } = office.people;
  const damaged = await damage(scene);
  const client = new SyncModel(colleague, office.folderId);
  await client.sync();
  const follow = async (what: string, rewindId: bigint, expected: Snapshot): Promise<void> => {
    const states = new Set<string>();
    while ((await owner.awaitRewind(rewindId, () => true)).state === RewindState.RUNNING) {
      states.add(await client.sync());
      await scene.sleep(50);
    }
    if (states.size < 2) throw new Error("The scenario needs a longer rewind.");
    await office.checkRewind(what, rewindId, expected);
    await client.sync();
    checkEqual(`a sync client after ${what}`, client.snapshot(), expected);
  };
  const rewindId = await startSlowRewind(scene, damaged);
  await follow("a rewind", rewindId, damaged.expected);
  await follow("an undo", await owner.startUndo(rewindId), damaged.damaged);
};
