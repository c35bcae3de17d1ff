import { RewindAction, RewindState } from "@holdfast/proto/rewind/v1/model";
import { RewindService } from "@holdfast/proto/rewind/v1/rewind";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Scene } from "../testing/access-table/scene.ts";
import { clientOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

let edge: HttpGateway;

beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(async () => edge.stop());

test("a folder is previewed, rewound, listed and brought forward again through the API", async () => {
  const scene = await Scene.create(edge);
  const rewinds = clientOf(edge, RewindService, scene.owner.token);
  const [above, file, alone, beside] = [
    scene.place("above"),
    scene.place("file"),
    scene.place("alone"),
    scene.place("beside"),
  ];
  const names = async () =>
    (await scene.api().listFolder({ folderId: above.entryId })).entries?.map(({ name }) => name);
  const sizeOfFile = async () => (await scene.files().stat({ id: file.entryId })).entry?.sizeBytes;
  const ended = async (rewindId: bigint) => {
    await expect
      .poll(async () => (await rewinds.getRewind({ rewindId })).rewind?.state, { timeout: 20_000 })
      .toBe(RewindState.DONE);
    return (await rewinds.getRewind({ rewindId })).rewind;
  };
  const before = [await names(), await sizeOfFile()];
  // The mark must have a later simulated millisecond than the changes that built the scene.
  await edge.process.timers.sleep(1);
  const { entry } = await scene
    .files()
    .stat({ id: (await scene.files().mkdir({ parent: { id: 0n }, name: "mark" })).entryId });
  const terms = { entryId: above.entryId, fromMs: entry?.createdAtMs ?? 0n };
  await scene.save(file, 100);
  await scene.save({ parentId: above.entryId, name: "ransom note" });
  await scene.api().moveEntry({ entryId: alone.entryId, targetName: "locked" });
  await scene.api().trashEntry({ entryId: beside.entryId });
  const after = [await names(), await sizeOfFile()];

  const preview = await rewinds.previewRewind({ terms });
  expect(preview.changes.map(({ action, path, targetPath }) => [action, path, targetPath])).toEqual([
    [RewindAction.MOVE, "/canaryabove/locked", "/canaryabove/canaryalone"],
    [RewindAction.RESTORE, "/canaryabove/canarybeside", "/canaryabove/canarybeside"],
    [RewindAction.REVERT, "/canaryabove/canaryfolder/canarysubfolder/canaryfile", ""],
    [RewindAction.TRASH, "/canaryabove/ransom note", ""],
  ]);
  const { rewindId } = await rewinds.startRewind({ terms });
  expect(await ended(rewindId)).toMatchObject({
    counts: preview.counts,
    path: "/canaryabove",
    progress: 1,
    canUndo: true,
  });
  expect([await names(), await sizeOfFile()]).toEqual(before);
  await expect(rewinds.cancelRewind({ rewindId })).rejects.toThrow("has already ended");

  const undo = await rewinds.undoRewind({});
  expect(await ended(undo.rewindId)).toMatchObject({ undoesRewindId: rewindId });
  expect([await names(), await sizeOfFile()]).toEqual(after);
  const listed = (await rewinds.listRewinds({})).rewinds;
  expect(listed.map((one) => [one.rewindId, one.canUndo])).toEqual([
    [undo.rewindId, true],
    [rewindId, false],
  ]);

  const stranger = clientOf(edge, RewindService, scene.bystander.token);
  await expect(stranger.getRewind({ rewindId })).rejects.toThrow("does not exist");
  await expect(stranger.undoRewind({ rewindId })).rejects.toThrow("does not exist");
  expect((await stranger.listRewinds({})).rewinds).toEqual([]);
});
