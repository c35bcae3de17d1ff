/** Tests what the real clients of `tests/conformance` cannot show: who sees a deleted folder, and races. */
import { listedBucketCount } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { SyncAccount } from "../../testing/sync-account.ts";

let edge: HttpGateway;
beforeAll(async () => void (edge = await startHttpGateway()));
afterAll(() => edge.stop());

const agent = { "User-Agent": "mirall/99.0.0 (Nextcloud)" };

/** Begins a run, and returns the headers for its other requests. */
async function beginRun(account: SyncAccount, path = ""): Promise<Record<string, string>> {
  const body = '<propfind xmlns="DAV:"><prop><data-fingerprint xmlns="http://owncloud.org/ns"/></prop></propfind>';
  const answer = await account.send("PROPFIND", account.root + path, { headers: { ...agent, Depth: "1" }, body });
  await answer.text();
  const cookies = answer.headers.getSetCookie().map((cookie) => cookie.split(";")[0]);
  return { ...agent, Cookie: cookies.join("; ") };
}

async function foldersIn(account: SyncAccount, path: string, headers: Record<string, string>): Promise<string[]> {
  const paths = Object.keys(await account.property("oc:id", path, { ...headers, Depth: "1" })).slice(1);
  return paths.filter((one) => one.endsWith("/")).map((one) => one.slice(path.length + 1, -1));
}

test("a client sees only the deleted folders that its user could open", async () => {
  const [owner, viewer] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  const run = await beginRun(viewer);
  for (const path of ["earlier", "gone/open", "gone/closed/secret", "moved"]) await owner.store(`/P/${path}/file`, "a");
  const trash = (path: string) => owner.files.remove({ path });
  await trash("/P/earlier");
  await owner.store("/private/file", "a");
  await owner.share("/P", viewer, Role.VIEWER);
  const { entryId } = (await owner.files.stat({ path: "/P/gone/closed" })).entry;
  await owner.api.setRestriction({ entryId, isOn: true });
  await trash("/P/gone");
  await owner.files.move({ path: "/P/moved" }, { parent: { path: "/private" }, name: "moved" }, {});
  await owner.store("/private/moved/secret/file", "a");
  await trash("/private/moved");
  const shared = "/Shared with me/P";
  expect(await foldersIn(viewer, shared, run)).toEqual(["moved", "gone"]);
  expect(await foldersIn(viewer, `${shared}/gone`, run)).toEqual(["closed", "open"]);
  for (const path of ["moved", "gone/closed", "earlier"])
    expect(
      await viewer.status("PROPFIND", `${viewer.root}${shared}/${path}`, { headers: { ...run, Depth: "1" } }),
    ).toBe(404);
  for (const other of ["mirall/3.16.7 (Nextcloud)", "rclone/v1.73.3"])
    expect(await foldersIn(viewer, shared, { "User-Agent": other })).toEqual([]);
});

test("a folder that has been moved counts as deleted only for a client that does not sync its new place", async () => {
  const account = await SyncAccount.create(edge);
  for (const path of ["/Work/P/out/deep", "/Work/P/within", "/Archive"]) await account.store(`${path}/file`, "a");
  const [whole, part] = [await beginRun(account), await beginRun(account, "/Work")];
  await account.files.move({ path: "/Work/P/out" }, { parent: { path: "/Archive" }, name: "out" }, {});
  await account.files.move({ path: "/Work/P/within" }, { parent: { path: "/Work" }, name: "within" }, {});
  expect(await foldersIn(account, "/Work/P", whole)).toEqual([]);
  expect(await foldersIn(account, "/Work/P", part)).toEqual(["out"]);
  expect(await foldersIn(account, "/Work/P/out", part)).toEqual(["deep"]);
});

test("so does a folder that another device has renamed to a name that the client may still be using", async () => {
  const mover = await SyncAccount.create(edge);
  const laptop = await mover.withPassword({});
  for (const path of ["Final", "Draft/deep", "Plain"]) await mover.store(`/P/${path}/file`, "a");
  const [moverRun, laptopRun] = [await beginRun(mover), await beginRun(laptop)];
  for (const [from, to] of Object.entries({ Final: "Old", Draft: "Final", Plain: "Free" }))
    await mover.status("MOVE", `${mover.root}/P/${from}`, { headers: { Destination: `${mover.root}/P/${to}` } });
  expect(await foldersIn(mover, "/P", moverRun)).toEqual(["Final", "Free", "Old"]);
  expect(await foldersIn(laptop, "/P", laptopRun)).toEqual(["Draft", "Final", "Free", "Old"]);
  expect(await foldersIn(laptop, "/P/Draft", laptopRun)).toEqual(["deep"]);
});

test("a client that syncs all of its user's shares follows a move from one to another", async () => {
  const [owner, viewer] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  for (const path of ["/P/moved/file", "/Q/file"]) await owner.store(path, "a");
  for (const path of ["/P", "/Q"]) await owner.share(path, viewer, Role.VIEWER);
  const [all, one] = [await beginRun(viewer, "/Shared with me"), await beginRun(viewer, "/Shared with me/P")];
  await owner.files.move({ path: "/P/moved" }, { parent: { path: "/Q" }, name: "moved" }, {});
  expect(await foldersIn(viewer, "/Shared with me/P", all)).toEqual([]);
  expect(await foldersIn(viewer, "/Shared with me/P", one)).toEqual(["moved"]);
});

test("a client that keeps unsent files itself cannot create a deleted restricted folder again as an open one", async () => {
  const account = await SyncAccount.create(edge);
  const headers = { ...(await beginRun(account)), "User-Agent": "mirall/3.16.7 (Nextcloud)" };
  for (const path of ["/closed", "/outer/closed", "/open"]) await account.store(`${path}/file`, "a");
  for (const path of ["/closed", "/outer/closed"])
    await account.api.setRestriction({ entryId: (await account.files.stat({ path })).entry.entryId, isOn: true });
  const statuses = [];
  for (const path of ["/closed", "/outer", "/open"]) {
    await account.files.remove({ path });
    statuses.push(await account.status("MKCOL", `${account.root}${path}`, { headers }));
  }
  expect(statuses).toEqual([403, 403, 201]);
});

test("such a client cannot create a restricted folder again that has moved out of its user's reach", async () => {
  const [owner, editor] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  const names = ["closed", "outer", "open"];
  for (const path of ["/private", "/P/closed", "/P/outer/closed", "/P/open"]) await owner.store(`${path}/file`, "a");
  await owner.share("/P", editor, Role.EDITOR);
  for (const path of ["/P/closed", "/P/outer/closed"])
    await owner.api.setRestriction({ entryId: (await owner.files.stat({ path })).entry.entryId, isOn: true });
  const headers = { ...(await beginRun(editor)), "User-Agent": "mirall/3.16.7 (Nextcloud)" };
  const statuses = [];
  for (const name of names) {
    await owner.files.move({ path: `/P/${name}` }, { parent: { path: "/private" }, name }, {});
    statuses.push(await editor.status("MKCOL", `${editor.root}/Shared with me/P/${name}`, { headers }));
  }
  expect(statuses).toEqual([403, 403, 201]);
});

/** Stores a file in the restricted folder at `path`, and returns an app password for another of the owner's devices. */
async function withRestricted(account: SyncAccount, path: string): Promise<SyncAccount> {
  await account.store(`${path}/file`, "a");
  await account.api.setRestriction({ entryId: (await account.files.stat({ path })).entry.entryId, isOn: true });
  return account.withPassword({});
}

/** Lists a folder, and returns the run's headers with the cookies that the listing has set. */
async function listInRun(account: SyncAccount, folder: string, run: Record<string, string>) {
  const listing = await account.send("PROPFIND", `${account.root}${folder}`, { headers: { ...run, Depth: "1" } });
  const Cookie = [run["Cookie"], ...listing.headers.getSetCookie().map((cookie) => cookie.split(";")[0])].join("; ");
  return { ...run, Cookie };
}

/** Begins a run, lists a folder, and returns the status of an upload to a path in it. */
async function uploadStatus(account: SyncAccount, folder: string, name = "file"): Promise<number> {
  const headers = await listInRun(account, folder, await beginRun(account));
  return account.status("PUT", `${account.root}${folder}/${name}`, { headers, body: "secret" });
}

test("such a client cannot create a restricted folder again that its user has moved on another device", async () => {
  const mover = await SyncAccount.create(edge);
  await withRestricted(mover, "/closed");
  const other = await withRestricted(mover, "/outer/closed");
  const headers = { ...(await beginRun(other)), "User-Agent": "mirall/3.16.7 (Nextcloud)" };
  for (const name of ["closed", "outer"])
    await mover.files.move({ path: `/${name}` }, { parent: { path: "/" }, name: `${name} 2026` }, {});
  const statuses = [];
  for (const path of ["/closed", "/outer", "/outer/closed"])
    statuses.push(await other.status("MKCOL", `${other.root}${path}`, { headers }));
  expect(statuses).toEqual([403, 201, 403]);
});

test.each(["renamed", "deleted", "deleted permanently"])(
  "no client uploads to an open folder that has replaced a restricted one that was %s",
  async (change) => {
    const [owner, editor] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
    const laptop = await withRestricted(owner, "/P/closed");
    await owner.share("/P", editor, Role.EDITOR);
    for (const account of [laptop, editor]) await beginRun(account);
    const closed = { path: "/P/closed" };
    const headers = { Destination: `${owner.root}/P/old` };
    await owner.status(change === "renamed" ? "MOVE" : "DELETE", `${owner.root}/P/closed`, { headers });
    if (change === "deleted permanently") await owner.api.emptyTrash({});
    await editor.store("/Shared with me/P/closed/sub/other", "a");
    for (const name of ["file", "sub/file"]) expect(await uploadStatus(laptop, "/P/closed", name)).toBe(403);
    // These two cannot have a copy of the restricted folder at this path.
    expect(await uploadStatus(editor, "/Shared with me/P/closed", "editor's")).toBe(201);
    expect(await uploadStatus(owner, "/P/closed", "owner's")).toBe(201);
    await owner.api.setRestriction({ entryId: (await owner.files.stat(closed)).entry.entryId, isOn: true });
    expect(await uploadStatus(laptop, "/P/closed")).toBe(201);
  },
);

test.each([true, false])("that holds for whole files and for chunks (with cookies: %s)", async (hasCookies) => {
  const owner = await SyncAccount.create(edge);
  const laptop = await withRestricted(owner, "/closed");
  const run = await beginRun(laptop);
  await owner.status("MOVE", `${owner.root}/closed`, { headers: { Destination: `${owner.root}/old` } });
  for (const path of ["/closed/other", "/open/other"]) await owner.store(path, "a");
  const headers = hasCookies ? await listInRun(laptop, "/closed", run) : agent;
  const statuses = [];
  for (const folder of ["closed", "open"]) {
    const upload = `/remote.php/dav/uploads/${laptop.id}/${folder}`;
    await laptop.status("MKCOL", upload, { headers });
    await laptop.status("PUT", `${upload}/1`, { headers, body: "secret" });
    const Destination = `${laptop.root}/${folder}/large`;
    statuses.push(await laptop.status("MOVE", `${upload}/.file`, { headers: { ...headers, Destination } }));
    statuses.push(await laptop.status("PUT", `${laptop.root}/${folder}/small`, { headers, body: "secret" }));
  }
  expect(statuses).toEqual([403, 403, 201, 201]);
});

test("it also holds if the restricted folder's parent was deleted permanently", async () => {
  const owner = await SyncAccount.create(edge);
  const laptop = await withRestricted(owner, "/outer/closed");
  await beginRun(laptop);
  await owner.files.remove({ path: "/outer" });
  await owner.api.emptyTrash({});
  await owner.store("/outer/closed/other", "a");
  expect([await uploadStatus(laptop, "/outer/closed"), await uploadStatus(laptop, "/outer")]).toEqual([403, 201]);
});

test("a client can create the subfolders again once the new folder is restricted, except restricted ones", async () => {
  const owner = await SyncAccount.create(edge);
  await owner.store("/closed/plain/file", "a");
  await withRestricted(owner, "/closed/inner");
  const laptop = await withRestricted(owner, "/closed");
  const headers = { ...(await beginRun(laptop)), "User-Agent": "mirall/3.16.7 (Nextcloud)" };
  const create = (name: string) => laptop.status("MKCOL", `${laptop.root}/closed/${name}`, { headers });
  await owner.files.remove({ path: "/closed" });
  await owner.store("/closed/other", "a");
  expect(await create("plain")).toBe(403);
  await withRestricted(owner, "/closed");
  expect([await create("plain"), await create("inner")]).toEqual([201, 403]);
});

test.each(["MOVE", "DELETE"])("a client keeps its refused files after a %s of the open folder", async (method) => {
  const owner = await SyncAccount.create(edge);
  const laptop = await withRestricted(owner, "/P/closed");
  const run = await beginRun(laptop);
  const send = (sent: string, to = "") =>
    owner.status(sent, `${owner.root}/P/closed`, { headers: { Destination: `${owner.root}/P/${to}` } });
  await send("MOVE", "old");
  expect(await foldersIn(laptop, "/P", run)).toEqual(["old"]);
  await send("MKCOL");
  await send(method, "other");
  expect((await foldersIn(laptop, "/P", run)).filter((name) => name !== "other").sort()).toEqual(["closed", "old"]);
  // A client leaves a folder alone that it cannot open.
  expect(await laptop.status("PROPFIND", `${laptop.root}/P/closed`, { headers: { ...run, Depth: "1" } })).toBe(404);
});

test("a deletion is not held back by a listed folder that merely has a similar id", async () => {
  const account = await SyncAccount.create(edge);
  await (await account.withPassword({})).store("/A/never downloaded", "a");
  const { entryId } = (await account.files.stat({ path: "/A" })).entry;
  let other = account.caller.rootEntryId;
  for (let count = 0; count === 0 || (other - entryId) % BigInt(listedBucketCount) !== 0n; count++)
    other = (await account.files.mkdir({ parent: { path: "/" }, name: `other${count}` })).entryId;
  const { name } = (await account.files.stat({ id: other })).entry;
  const run = await beginRun(account);
  const listing = await account.send("PROPFIND", `${account.root}/${name}`, { headers: { ...run, Depth: "1" } });
  const Cookie = [run["Cookie"], ...listing.headers.getSetCookie().map((cookie) => cookie.split(";")[0])].join("; ");
  await listing.text();
  await account.status("DELETE", `${account.root}/A`, { headers: { ...run, Cookie } });
  expect(await account.read("/A/never downloaded")).toBeUndefined();
});

test("a client whose cookies are removed gets a placeholder for a deleted folder", async () => {
  const account = await SyncAccount.create(edge);
  await account.store("/top/gone/file", "a");
  await beginRun(account);
  await account.files.remove({ path: "/top/gone" });
  expect(await account.status("PROPFIND", `${account.root}/top/gone`, { headers: { ...agent, Depth: "1" } })).toBe(404);
  expect(await foldersIn(account, "/top", agent)).toEqual(["gone"]);
});

test("an upload that fails beside deleted folders is noted in the run's cookies", async () => {
  const account = await SyncAccount.create(edge);
  const headers = { ...agent, Cookie: "sync-shown=1", "If-Match": '"other"' };
  const answer = await account.send("PUT", `${account.root}/file`, { headers, body: "a" });
  await answer.text();
  expect([answer.status, answer.headers.getSetCookie()]).toEqual([412, ["sync-failed=1; Path=/"]]);
});

test("a deletion keeps what was changed after the run had begun", async () => {
  const account = await SyncAccount.create(edge);
  const other = await account.withPassword({});
  for (const path of ["/file", "/A/old"]) await other.store(path, "old");
  const headers = await beginRun(account);
  for (const path of ["/file", "/A/new"]) await other.store(path, "new");
  for (const path of ["/file", "/A"])
    expect(await account.status("DELETE", account.root + path, { headers })).toBe(204);
  expect(await Promise.all(["/file", "/A/new", "/A/old"].map((path) => other.read(path)))).toEqual([
    "new",
    "new",
    undefined,
  ]);
});
