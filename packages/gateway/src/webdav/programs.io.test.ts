/**
 * Replays the requests that clients are known to send, because Finder, Explorer, Office and KeePass cannot run in these
 * tests.
 */
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { apiOf } from "../testing/calls.ts";
import { DavClient, listedIn } from "../testing/dav-client.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

let edge: HttpGateway;
let dav: DavClient;

beforeAll(async () => void (edge = await startHttpGateway()));
beforeEach(async () => void (dav = await DavClient.create(edge)));
afterAll(() => edge.stop());

const explorer = "Microsoft-WebDAV-MiniRedir/10.0.26100";
const api = () => apiOf(edge.gateway, dav.caller, edge.scope());
const entryAt = async (path: string) => (await dav.files().stat({ path })).entry;
const versionCountOf = async (path: string) =>
  (await api().listVersions({ entryId: (await entryAt(path)).entryId })).versions.length;
const trashedNames = async () => (await api().listTrash({})).entries.map(({ name }) => name);

const modified = "Wed, 01 Jan 2025 10:00:00 GMT";
const windowsTimes = `<?xml version="1.0" encoding="utf-8" ?>
<D:propertyupdate xmlns:D="DAV:" xmlns:Z="urn:schemas-microsoft-com:"><D:set><D:prop>
<Z:Win32CreationTime>Mon, 01 Jan 2024 10:00:00 GMT</Z:Win32CreationTime><Z:Win32LastAccessTime>${modified}</Z:Win32LastAccessTime>
<Z:Win32LastModifiedTime>${modified}</Z:Win32LastModifiedTime><Z:Win32FileAttributes>00000020</Z:Win32FileAttributes>
</D:prop></D:set></D:propertyupdate>`;
const patchTimes = async (client: DavClient, path: string, headers = {}) =>
  Object.values(listedIn(await client.send("PROPPATCH", path, headers, windowsTimes))[0]?.statuses ?? {});

test("Finder copies a file: empty first, locked, without a length, in decomposed letters, with its own files", async () => {
  dav.headers["User-Agent"] = "WebDAVFS/3.0.0 (03008000) Darwin/24.6.0 (arm64)";
  expect((await dav.send("OPTIONS", "/dav/")).headers).toMatchObject({ dav: "1, 2, 3" });
  const [folder, path] = ["/dav/Bu%CC%88ro", "/dav/Bu%CC%88ro/Gru%CC%88n.txt"];
  await dav.send("MKCOL", folder);
  for (const name of [path, `${folder}/._Gru%CC%88n.txt`, `${folder}/.DS_Store`]) {
    expect(await dav.status("PUT", name)).toBe(201);
    const { If, token } = await dav.lock(name, { Depth: "0", Timeout: "Second-600" });
    const headers = { If, "Transfer-Encoding": "chunked", "X-Expected-Entity-Length": "7" };
    expect(await dav.status("PUT", name, headers, "content")).toBe(204);
    expect(await dav.status("UNLOCK", name, { "Lock-Token": token })).toBe(204);
    if (name !== path) await dav.send("DELETE", name);
  }
  expect((await dav.list(folder)).map(({ href }) => href)).toEqual([`${folder}/`, `${folder}/Gr%C3%BCn.txt`]);
  expect([await dav.read(path), await versionCountOf("/Büro/Grün.txt"), await trashedNames()]).toEqual([
    "content",
    1,
    ["._Grün.txt"],
  ]);
});

test("Explorer copies a file, which keeps its times", async () => {
  Object.assign(dav.headers, { "User-Agent": explorer, Translate: "f" });
  expect((await dav.send("OPTIONS", "/dav")).headers).toMatchObject({ "ms-author-via": "DAV" });
  expect(await dav.status("PUT", "/dav/a.txt")).toBe(201);
  const { If, token } = await dav.lock("/dav/a.txt", { Timeout: "Second-3600" });
  expect(await patchTimes(dav, "/dav/a.txt", { If })).toEqual([200, 200, 200, 200]);
  expect([await dav.status("HEAD", "/dav/a.txt"), await dav.status("PUT", "/dav/a.txt", { If }, "a")]).toEqual([
    200, 204,
  ]);
  await patchTimes(dav, "/dav/a.txt", { If });
  expect(await dav.status("UNLOCK", "/dav/a.txt", { "Lock-Token": token })).toBe(204);
  expect((await dav.list("/dav"))[1]?.values).toMatchObject({
    getlastmodified: modified,
    creationdate: "2024-01-01T10:00:00Z",
  });
  // Explorer accepts at most 1,000,000 bytes for a folder listing.
  expect((await dav.send("PROPFIND", "/dav/a.txt")).text.split("\n")[2]?.length).toBeLessThan(400);
});

test("Explorer can open a name that Windows forbids, and others see it as it is", async () => {
  await dav.send("PUT", "/dav/why%3F.", {}, "because");
  const [, { href } = expect.unreachable()] = await dav.list("/dav", undefined, { "User-Agent": explorer });
  expect(decodeURIComponent(href)).toBe("/dav/why\uf03f\uf02e");
  expect(await dav.status("PUT", href, { "User-Agent": explorer }, "saved")).toBe(204);
  expect(await dav.read("/dav/why%3F.")).toBe("saved");
});

test("Explorer can lock and patch a read-only file, and nothing is changed", async () => {
  await dav.send("PUT", "/dav/a", {}, "a");
  const reader = await DavClient.create(edge, dav.caller, { isReadOnly: true });
  const { status, If, token } = await reader.lock("/dav/a");
  expect([status, await reader.status("GET", "/dav/a", { If }), await reader.status("PUT", "/dav/a", { If })]).toEqual([
    200, 200, 403,
  ]);
  expect(await patchTimes(reader, "/dav/a", { If })).toEqual([403, 403, 403, 403]);
  expect(await reader.status("PROPPATCH", "/dav/a", {}, windowsTimes.replaceAll("urn:", "other:"))).toBe(403);
  expect((await dav.list("/dav/a"))[0]?.values).not.toHaveProperty("Win32FileAttributes");
  expect([await dav.status("PUT", "/dav/a"), await reader.status("UNLOCK", "/dav/a", { "Lock-Token": token })]).toEqual(
    [204, 204],
  );
});

test("Office sets the times without its token, and a colleague is told who has the document", async () => {
  await dav.send("PUT", "/dav/a.docx", {}, "a");
  const colleague = await DavClient.create(edge);
  const { entryId } = await entryAt("/a.docx");
  await api().setShares({ entryId, granteeIds: [colleague.caller.userId], role: Role.EDITOR });
  const shared = "/dav/Shared%20with%20me/a.docx";
  const { If } = await dav.lock("/dav/a.docx");
  expect(await patchTimes(dav, "/dav/a.docx")).toEqual([200, 200, 200, 200]);
  expect((await colleague.lock(shared)).status).toBe(423);
  expect((await colleague.list(shared))[0]?.values["lockdiscovery"]).toContain(dav.caller.email);
  expect(await colleague.send("PUT", shared, { If }, "b")).toMatchObject({
    status: 423,
    text: expect.stringContaining(`<d:lock-token-submitted><d:href>${shared}<`),
  });
});

const put = (name: string) => ["PUT", name] as const;
const move = (from: string, to: string) => ["MOVE", from, to] as const;
const remove = (name: string) => ["DELETE", name] as const;

test.each([
  ["KeePass", [put("a.tmp"), remove("a"), move("a.tmp", "a")]],
  ["Word on a mapped drive", [put("~WRD1.tmp"), move("a", "~WRL2.tmp"), move("~WRD1.tmp", "a"), remove("~WRL2.tmp")]],
  ["an editor that renames over the file", [put("a.new"), move("a.new", "a")]],
  ["rclone after a failed upload", [remove("a"), put("a")]],
])("%s saves, and the file keeps its id and its versions", async (_name, steps) => {
  await dav.send("PUT", "/dav/a", {}, "old");
  const { entryId } = await entryAt("/a");
  for (const [method, name, to] of steps) {
    const headers = to === undefined ? {} : { Destination: `${edge.origin}/dav/${to}` };
    expect(await dav.status(method, `/dav/${name}`, headers, method === "PUT" ? "new" : "")).toBeLessThan(300);
  }
  expect([(await entryAt("/a")).entryId, await dav.read("/dav/a"), await versionCountOf("/a")]).toEqual([
    entryId,
    "new",
    2,
  ]);
  expect([(await dav.list("/dav/")).length, await trashedNames()]).toEqual([2, []]);
});

test("a move onto a locked file needs its token, tagged, and the lock stays", async () => {
  for (const name of ["a", "b"]) await dav.send("PUT", `/dav/${name}`, {}, name);
  const { If } = await dav.lock("/dav/a");
  const moveWith = (headers: object) => dav.status("MOVE", "/dav/b", { Destination: "/dav/a", ...headers });
  expect([await moveWith({}), await moveWith({ If }), await moveWith({ If: `<${edge.origin}/dav/a> ${If}` })]).toEqual([
    423, 412, 204,
  ]);
  expect([await dav.read("/dav/a"), await dav.status("PUT", "/dav/a")]).toEqual(["b", 423]);
});

test("davfs2 creates a file with LOCK, the ETag stays until the PUT, and the token may lack its brackets", async () => {
  const { status, If, token } = await dav.lock("/dav/a");
  const { etag = "" } = (await dav.send("HEAD", "/dav/a")).headers;
  await dav.send("LOCK", "/dav/a", { If });
  expect([
    status,
    await dav.status("PUT", "/dav/a", { "If-Match": etag, If: `<${edge.origin}/dav/a> ${If}` }, "a"),
  ]).toEqual([201, 204]);
  const unlock = () => dav.status("UNLOCK", "/dav/a", { "Lock-Token": token.slice(1, -1) });
  expect([await unlock(), await unlock(), (await dav.lock("/dav/none/a")).status]).toEqual([204, 409, 409]);
});

test("items in a locked folder report the folder as their lock root", async () => {
  await dav.send("MKCOL", "/dav/box");
  const { If } = await dav.lock("/dav/box/");
  expect([await dav.status("PUT", "/dav/box/a"), await dav.status("PUT", "/dav/box/a", { If })]).toEqual([423, 201]);
  const answers = [dav.send("PROPFIND", "/dav/box/a"), dav.send("LOCK", "/dav/box/a", { If })];
  for (const { text } of await Promise.all(answers)) expect(text).toContain("<d:lockroot><d:href>/dav/box/</d:href>");
});

test("the npm package webdav refreshes a lock with a body and a bare token", async () => {
  const token = (await dav.lock("/dav/a")).token.slice(1, -1);
  expect(await dav.lock("/dav/a", { If: token })).toMatchObject({ status: 200, text: expect.stringContaining(token) });
  expect((await dav.lock("/dav/a", { If: "opaquelocktoken:0" })).status).toBe(412);
});

test("LibreOffice saves after it has missed a refresh, unless somebody else has saved since", async () => {
  for (const name of ["a", "b"]) await dav.send("PUT", `/dav/${name}`, {}, name);
  const [a, b] = [
    await dav.lock("/dav/a", { Timeout: "Second-180" }),
    await dav.lock("/dav/b", { Timeout: "Second-180" }),
  ];
  expect(Number(/Second-(\d+)/.exec(a.text)?.[1])).toBeGreaterThan(180);
  for (const machine of edge.world.machines()) machine.wallOffsetMs += 600_000;
  await expect.poll(() => dav.status("PUT", "/dav/b", {}, "other")).toBe(204);
  expect([await dav.status("PUT", "/dav/a", { If: a.If }), await dav.status("PUT", "/dav/b", { If: b.If })]).toEqual([
    204, 412,
  ]);
});
