/** Revokes access at one gateway while the collaborator has transfers and watches in progress at another. */
import { randomBytes } from "node:crypto";
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newName, Scene, type Entrance } from "../testing/access-table/scene.ts";
import { Asker } from "../testing/access-table/ways.ts";
import { namesAsThumbnails } from "../testing/fake-thumbnails.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

const revocationMs = 1000;
/** This size spans several chunks, and exceeds the amount that a zip download reads ahead. */
const sizeBytes = 300_000;

/** The collaborator's gateway. */
let edge: HttpGateway;
let otherOrigin: string;
/** While a file's promise in this map is pending, the nodes send only the beginning of that file. */
const stalls = new Map<bigint, Promise<void>>();

beforeAll(async () => {
  edge = await startHttpGateway({ thumbnails: namesAsThumbnails });
  otherOrigin = await edge.serveSecond();
  const { read } = edge.bytes;
  edge.bytes.read = async function* (file, range, scope) {
    let sentBytes = 0;
    for await (const piece of read(file, range, scope)) {
      if (sentBytes > sizeBytes / 3) await stalls.get(file.layout.entry?.entryId ?? 0n);
      sentBytes += piece.length;
      yield piece;
    }
  };
});
afterAll(async () => edge.stop());

interface Access {
  readonly reader: Entrance;
  /** The caller who uploads. Defaults to the reader. */
  readonly uploader?: Entrance;
  /** Revokes the access. `owner` and `administrator` use the other gateway. */
  readonly end: (by: { readonly owner: Asker; readonly administrator: Asker }) => Promise<unknown>;
}

const cases: Readonly<Record<string, (scene: Scene, entryId: bigint, granteeId: bigint) => Promise<Access>>> = {
  async "a share is revoked"(scene, entryId, granteeId) {
    await scene.share(granteeId, Role.EDITOR);
    return { reader: scene.session(), end: ({ owner }) => owner.call("RemoveShare", { entryId, granteeId }, "share") };
  },
  async "a member leaves a group"(scene, _entryId, userId) {
    const groupId = await scene.group();
    await scene.share(groupId, Role.EDITOR);
    const leaving = { groupId, removedIds: [userId] };
    return {
      reader: scene.session(),
      end: ({ administrator }) => administrator.call("ChangeGroupMembers", leaving, "teamAdmin"),
    };
  },
  async "the folder leaves the shared one above it"(scene, entryId, granteeId) {
    await scene.api().setShares({ entryId: scene.place("above").entryId, granteeIds: [granteeId], role: Role.EDITOR });
    const targetParentId = scene.rootId;
    return { reader: scene.session(), end: ({ owner }) => owner.call("MoveEntry", { entryId, targetParentId }) };
  },
  async "the folder above goes to the trash"(scene, _entryId, granteeId) {
    await scene.share(granteeId, Role.EDITOR);
    const { entryId } = scene.place("above");
    return { reader: scene.session(), end: ({ owner }) => owner.call("TrashEntry", { entryId }) };
  },
  async "links are removed"(scene) {
    const [reader, uploader] = [await scene.link("folder"), await scene.link("folder", { isUploadOnly: true })];
    const end: Access["end"] = ({ owner }) =>
      Promise.all([reader, uploader].map(({ linkId }) => owner.call("RemoveLink", { linkId }, "link")));
    return { reader, uploader, end };
  },
};

// The cases run concurrently, so that they share the one-second wait.
test.concurrent.each(Object.entries(cases))("all transfers stop within a second after %s", async (_what, grant) => {
  const scene = await Scene.create(edge);
  const [{ entryId: folderId }, file] = [scene.place("folder"), scene.place("file")];
  const { versionId } = await scene.save(file, sizeBytes);
  const access = await grant(scene, folderId, scene.collaborator.caller.userId);
  const [reader, uploader] = [new Asker(access.reader), new Asker(access.uploader ?? access.reader)];

  const thumbnailPath = `/api/v1/files/${file.entryId}/thumbnail?version=${versionId}`;
  expect((await reader.send(thumbnailPath)).text).toContain('"cache-control":"private, no-cache"');
  const { address: zipPath = "" } = await reader.makeZip(folderId);
  const upload = await uploader.beginUpload({ parentId: folderId, name: "unfinished" });
  const folder = { requestId: randomBytes(16).toString("hex"), parentId: folderId, name: newName() };
  const madeId = BigInt(/"entryId":"(\d+)"/.exec((await uploader.call("CreateFolder", folder)).body)?.[1] ?? 0);
  const repeatable = {
    "a thumbnail": () => reader.send(thumbnailPath),
    "a thumbnail that the browser has": () =>
      reader.send(thumbnailPath, { headers: { "If-None-Match": `"v${versionId}-small"` } }),
    "the rest of a zip, which has only names": () => reader.send(zipPath, { headers: { Range: "bytes=-200" } }),
    "a part of an upload": upload.sendPart,
  };
  const working = async (requests: Readonly<Record<string, () => Promise<{ readonly body: string }>>>) => {
    const names: string[] = [];
    for (const [name, send] of Object.entries(requests)) if (!/not_?found/i.test((await send()).body)) names.push(name);
    return names;
  };
  expect(await working(repeatable)).toEqual(Object.keys(repeatable));
  const stall = Promise.withResolvers<void>();
  stalls.set(file.entryId, stall.promise);
  const downloads = await Promise.all(
    [`/api/v1/files/${file.entryId}/content`, zipPath].map((path) => begin(access.reader, path)),
  );
  const watch = access.reader.credential === undefined ? undefined : scene.watch(access.reader, 0n);
  await watch?.next();

  const atOther = (entrance: Entrance) => new Asker({ ...entrance, origin: otherOrigin });
  await access.end({
    owner: atOther(scene.session(scene.owner)),
    administrator: atOther(scene.session(await edge.signIn())),
  });
  const second = edge.process.timers.sleep(revocationMs);
  expect(await working({ ...repeatable, "the commit": upload.commit })).toEqual([]);

  // The owner continues to make changes. Neither a repeated request nor the watch may reveal them.
  await scene
    .files()
    .move({ id: madeId }, { name: "canarylater" })
    .catch(() => undefined);
  expect((await uploader.call("CreateFolder", folder)).text).not.toContain("canarylater");
  const last = (await scene.files(scene.collaborator).mkdir({ parent: { id: 0n }, name: newName() })).name;
  let told = "";
  for await (const message of watch ?? []) if ((told += message).includes(last)) break;
  expect(told).not.toContain("canarylater");

  await second;
  stall.resolve();
  for (const receivedBytes of await Promise.all(downloads.map(({ ended }) => ended))) {
    expect(receivedBytes).toBeGreaterThan(0);
    expect(receivedBytes).toBeLessThan(sizeBytes / 2);
  }
});

/** Waits until a download has begun. `ended` resolves with its length when it completes or fails. */
async function begin({ origin, credential, cookie = "" }: Entrance, path: string) {
  const headers = credential === undefined ? { Cookie: cookie } : { Authorization: `Bearer ${credential}` };
  const { status, body } = await fetch(origin + path, { headers });
  expect(status).toBe(200);
  let receivedBytes = 0;
  const counter = new WritableStream<Uint8Array>({ write: ({ length }) => void (receivedBytes += length) });
  // Start reading immediately, because Node cancels an unread body when its response is garbage collected.
  const reading = body?.pipeTo(counter).catch(() => undefined);
  return { ended: Promise.resolve(reading).then(() => receivedBytes) };
}
