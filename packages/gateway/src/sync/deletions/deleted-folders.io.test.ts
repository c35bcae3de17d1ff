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

test.each(["mirall/99.0.0 (Nextcloud)", "mirall/3.16.7 (Nextcloud)", "mirall/5.3.0 (ownCloud)"])(
  "%s uploads the unsent files of a deleted restricted folder to a restricted one",
  async (userAgent) => {
    const account = await SyncAccount.create(edge);
    const entryAt = async (path: string) => (await account.files.stat({ path })).entry;
    await account.store("/outer/closed/file", "a");
    await account.api.setRestriction({ entryId: (await entryAt("/outer/closed")).entryId, isOn: true });
    const headers = { ...(await beginRun(account)), "User-Agent": userAgent };
    await account.files.remove({ path: "/outer" });
    for (const path of ["/outer", "/outer/closed"]) await account.status("MKCOL", account.root + path, { headers });
    expect(await account.status("PUT", `${account.root}/outer/closed/unsent`, { headers, body: "b" })).toBe(201);
    expect([await entryAt("/outer"), await entryAt("/outer/closed")].map((one) => one.isRestricted === true)).toEqual([
      false,
      true,
    ]);
  },
);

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
