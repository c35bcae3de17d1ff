import { Readable } from "node:stream";
import { must } from "@holdfast/base";
import { noThumbnails, type Thumbnails } from "@holdfast/previews";
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { afterAll, beforeAll, expect, test } from "vitest";
import { callerAt } from "../fs/caller.ts";
import { Requester } from "../fs/requester.ts";
import { clientOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";

/** A fake whose preview is the content of the file. */
const thumbnails: Thumbnails = {
  ...noThumbnails,
  async get(source, _wanted, signal) {
    const pieces: Uint8Array[] = [];
    for await (const piece of source.read({ offsetBytes: 0, lengthBytes: source.sizeBytes }, signal))
      pieces.push(piece);
    return { kind: "made", bytes: Buffer.concat(pieces) };
  },
};

let edge: HttpGateway;
let atMs: number;
const ids = { folder: "", edited: "", deleted: "", earlier: "", missing: "" };
const token = () => edge.bearer.Authorization.slice("Bearer ".length);
const drive = () => clientOf(edge, DriveService, token());
const files = () => edge.gateway.files(edge.caller, edge.scope());
const get = (path: string, headers = {}) => fetch(`${edge.origin}${path}`, { headers: { ...edge.bearer, ...headers } });

async function save(name: string, text: string) {
  const response = await edge.put(name, Buffer.from(text), { parent: ids.folder, conflict: "replace" });
  return (await response.json()) as { entryId: string; versionId: string };
}

beforeAll(async () => {
  edge = await startHttpGateway({ thumbnails });
  ids.folder = String((await files().mkdir({ parent: { id: 0n }, name: "Work" })).entryId);
  ids.edited = (await save("edited.txt", "good text")).entryId;
  ids.deleted = (await save("deleted.txt", "deleted text")).entryId;
  ids.earlier = (await save("earlier.txt", "first draft")).entryId;
  const purged = [await save("earlier.txt", "second draft"), await save("missing.txt", "lost text")];
  await edge.process.timers.sleep(2);
  atMs = Math.floor(edge.process.clock.wallMs());
  await edge.process.timers.sleep(2);
  for (const name of ["edited.txt", "earlier.txt", "missing.txt", "new.txt"]) await save(name, "encrypted");
  for (const { entryId, versionId } of purged)
    await drive().purgeVersion({ entryId: BigInt(entryId), versionId: BigInt(versionId) });
  ids.missing = purged[1]?.entryId ?? "";
  await files().remove({ id: BigInt(ids.deleted) });
  await files().move({ id: BigInt(ids.edited) }, { name: "edited.locked" });
  await files().move({ id: BigInt(ids.folder) }, { name: "Renamed" });
});
afterAll(async () => edge.stop());

test.each([
  { name: "hashed.txt", skipsSha256: false },
  { name: "unhashed.txt", skipsSha256: true },
])("$name no longer counts as changed after its content has been restored", async ({ name, skipsSha256 }) => {
  const put = async (text: string) => {
    const body = { source: Readable.from([Buffer.alloc(200_000, text)]), skipsSha256 };
    const saved = await files().write({ parent: { id: 0n }, name }, body, { onConflict: ConflictPolicy.REPLACE });
    return { entryId: saved.entryId, versionId: saved.versionId };
  };
  const good = await put("good text");
  await edge.process.timers.sleep(2);
  const request = { entryId: good.entryId, atMs: BigInt(Math.floor(edge.process.clock.wallMs())) };
  await edge.process.timers.sleep(2);
  await put("encrypted");
  expect((await drive().getEntry(request)).entry?.past?.hasChanged).toBe(true);
  await drive().restoreVersion(good);
  expect((await drive().getEntry(request)).entry?.past?.hasChanged).toBe(false);
});

test("the API lists a folder and resolves a path as they were", async () => {
  const { entries } = await drive().listFolder({ folderId: BigInt(ids.folder), atMs: BigInt(atMs) });
  expect(entries).toMatchObject([
    { name: "deleted.txt", past: { isDeleted: true, hasChanged: false, hasMoved: false } },
    { name: "earlier.txt", sizeBytes: 11n, past: { isEarlierVersion: true } },
    { name: "edited.txt", sizeBytes: 9n, past: { hasChanged: true, hasMoved: true, isEarlierVersion: false } },
    { name: "missing.txt", versionId: 0n, past: { isContentMissing: true } },
  ]);
  const { ancestors } = await drive().getEntry({ path: "/Work/edited.txt", atMs: BigInt(atMs) });
  expect(ancestors.map(({ name }) => name)).toEqual(["", "Work"]);
  await expect(drive().getEntry({ path: "/Renamed", atMs: BigInt(atMs) })).rejects.toThrow(
    "did not exist at that time",
  );
  await expect(drive().getEntry({ path: "/", atMs: 1n })).rejects.toThrow("History goes back only to");
  await expect(drive().getEntry({ path: "/", atMs: 2n ** 63n })).rejects.toThrow("in the future");
});

test("downloads, ranges and previews have the former name and content, and never match a present ETag", async () => {
  const present = await get(`/api/v1/files/${ids.edited}/content`);
  const cached = { "If-None-Match": must(present.headers.get("etag") ?? undefined, "a file has an ETag") };
  const past = await get(`/api/v1/files/${ids.edited}/content?at=${atMs}`, cached);
  expect([await present.text(), await past.text()]).toEqual(["encrypted", "good text"]);
  expect(past.headers.get("content-disposition")).toContain("edited.txt");
  const range = await get(`/api/v1/content?path=/Work/deleted.txt&at=${atMs}`, { Range: "bytes=8-" });
  expect(await range.text()).toBe("text");
  for (const resource of ["thumbnail", "tags", "text", "pages", "contents"]) {
    const url = `/api/v1/files/${ids.edited}/${resource}`;
    const known = { "If-None-Match": (await get(url)).headers.get("etag") ?? "" };
    expect(await (await get(`${url}?at=${atMs}`, known)).text()).toBe("good text");
  }
  expect(await (await get(`/api/v1/files/${ids.missing}/content?at=${atMs}`)).text()).toContain("no longer stored");
  expect((await get(`/api/v1/files/${ids.edited}/content?at=yesterday`)).status).toBe(400);
});

test("a zip has the former files, and its response names the files that differ", async () => {
  const request = { method: "POST", headers: edge.bearer, body: JSON.stringify({ entryIds: [ids.folder] }) };
  const made = (await (await fetch(`${edge.origin}/api/v1/archives?at=${atMs}`, request)).json()) as {
    address: string;
  };
  expect(made).toMatchObject({
    name: "Work.zip",
    missing: ["Work/missing.txt"],
    earlierVersions: ["Work/earlier.txt"],
  });
  const zip = await (await fetch((await edge.serveSecond()) + made.address, { headers: edge.bearer })).text();
  for (const text of ["Work/edited.txt", "good text", "deleted text", "first draft"]) expect(zip).toContain(text);
  for (const text of ["encrypted", "new.txt", "missing.txt"]) expect(zip).not.toContain(text);

  const present = await edge.gateway.archives.make(
    edge.caller,
    { entryIds: [BigInt(ids.folder)], name: "" },
    edge.scope(),
  );
  const opened = edge.gateway.archives.open(callerAt(edge.caller, atMs), present.archiveId, edge.scope());
  await expect(opened).rejects.toMatchObject({ kind: "notFound" });
});

test("a caller in the past can neither change nor search files, nor choose another time", async () => {
  const caller = callerAt(edge.caller, atMs);
  const { execute, query } = new Requester(edge.masters, caller, edge.scope());
  const denied = { kind: "denied" };
  await expect(execute("trashEntry", { entryId: BigInt(ids.edited) })).rejects.toMatchObject(denied);
  await expect(query("listVersions", { entryId: BigInt(ids.edited) })).rejects.toMatchObject(denied);
  await expect(query("search", {})).rejects.toMatchObject(denied);
  expect(() => edge.gateway.files(caller, edge.scope()).watch(0n)).toThrow("earlier time");
  expect(() => callerAt(caller, atMs + 1)).toThrow("pinned");
});

test("a link visitor never sees the past", async () => {
  const { link } = await clientOf(edge, LinkService, token()).createLink({ entryId: BigInt(ids.folder) });
  const visitor = visitorOf(must(link, "a link was made"));
  for (const resource of ["content", "thumbnail"]) {
    const url = `/api/v1/files/${ids.edited}/${resource}`;
    expect([await visitor.status(url), await visitor.status(`${url}?at=${atMs}`)]).toEqual([200, 403]);
  }
});
