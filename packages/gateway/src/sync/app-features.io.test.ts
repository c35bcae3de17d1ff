import { AdminService } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import { LinkAdminService } from "@holdfast/proto/sharing/v1/links";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { TeamAdminService } from "@holdfast/proto/sharing/v1/teams";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { callOcs, listAsPhone, namespaces, phoneProperties, readAsPhone } from "../testing/app-replay.ts";
import { clientOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

let edge: HttpGateway;
let ann: SyncAccount;
let bob: SyncAccount;
beforeAll(async () => {
  edge = await startHttpGateway();
  bob = await SyncAccount.create(edge);
});
beforeEach(async () => {
  ann = await SyncAccount.create(edge);
});
afterAll(() => edge.stop());

const idOf = async (path: string, { files } = ann) => (await files.stat({ path })).entry.entryId;

async function pathsIn(response: Promise<Response>): Promise<readonly string[]> {
  return (await readAsPhone(await response)).map(({ href }) => decodeURIComponent(href.replace(/^(\/[^/]*){4}/, "")));
}

const compare = (operator: string, property: string, literal: string | number) =>
  `<d:${operator}><d:prop><${property}/></d:prop><d:literal>${literal}</d:literal></d:${operator}>`;

function search(where: string, { rest = "", below = "", account = ann } = {}): Promise<Response> {
  const from = `<d:from><d:scope><d:href>/files/${account.id}${below}</d:href><d:depth>infinity</d:depth></d:scope></d:from>`;
  const query = `<d:select>${phoneProperties}</d:select>${from}<d:where>${where}</d:where>${rest}`;
  const body = `<d:searchrequest ${namespaces}><d:basicsearch>${query}</d:basicsearch></d:searchrequest>`;
  return account.send("SEARCH", "/remote.php/dav/", { body });
}

describe("search", () => {
  const orderBy = (property: string, count: number, direction = "descending") =>
    `<d:orderby><d:order><d:prop><${property}/></d:prop><d:${direction}/></d:order></d:orderby>` +
    `<d:limit><d:nresults>${count}</d:nresults></d:limit>`;
  const media = `<d:or>${["image/%", "video/%"].map((type) => compare("like", "d:getcontenttype", type)).join("")}</d:or>`;
  const between = (from: string | number, before: string | number) =>
    `<d:and>${compare("lt", "d:getlastmodified", before)}${compare("gt", "d:getlastmodified", from)}${media}</d:and>`;

  test("the photo view gets the newest first, between two dates, without gaps", async () => {
    const files = ["/c.jpg", "/My trip/b.mp4", "/100%.png", "/My trip/x.txt", "/My trip/a.heic", "/1.cr3", "/2.cr3"];
    for (const [position, path] of files.entries()) {
      const headers = { "X-OC-Mtime": String(1_700_000_000 + position), "X-NC-WebDAV-Auto-Mkcol": "1" };
      await ann.status("PUT", ann.root + encodeURI(path), { body: path, headers });
    }
    expect((await ann.send("OPTIONS", "/remote.php/dav")).headers.get("allow")).toContain("SEARCH");
    const rest = orderBy("d:getlastmodified", 2);
    // The leader also returns the raw files as candidates, but they have no media type.
    expect(await pathsIn(search(between(0, 1_800_000_000), { rest }))).toEqual(["/My trip/a.heic", "/100%.png"]);
    expect(await pathsIn(search(between(1_700_000_000, 1_700_000_002), { rest }))).toEqual(["/My trip/b.mp4"]);
    const always = between("0001-01-01T00:00:00Z", "4001-01-01T01:00:00+01:00");
    expect(await pathsIn(search(always, { below: "/My trip" }))).toEqual(["/My trip/a.heic", "/My trip/b.mp4"]);
    expect(await pathsIn(search(media, { rest: orderBy("d:displayname", 1, "ascending") }))).toEqual(["/100%.png"]);
    const named = (pattern: string) => pathsIn(search(compare("like", "d:displayname", pattern)));
    expect([await named("%Y TR%"), await named("_.j%"), await named("%\\%%"), await named("trip")]).toEqual([
      ["/My trip/"],
      ["/c.jpg"],
      ["/100%.png"],
      [],
    ]);
    const byId = compare("eq", "oc:fileid", `00${await idOf("/My trip/x.txt")}ocholdfast`);
    expect(await pathsIn(search(byId))).toEqual(["/My trip/x.txt"]);
    for (const wrong of [compare("eq", "oc:colour", 1), compare("gt", "d:getlastmodified", "soon"), "<d:near/>"])
      expect((await search(wrong)).status).toBe(400);

    type Page = { entries: { attributes: { path: string } }[]; cursor: number | null };
    const pageAt = async (cursor: number) =>
      (await callOcs<Page>(ann, `GET search/providers/files/search?term=cr3&limit=1&cursor=${cursor}`)).data;
    expect((await callOcs(ann, "GET search/providers")).data).toMatchObject([{ id: "files", name: "Files", order: 0 }]);
    expect([await pageAt(0), await pageAt(1)]).toMatchObject([
      { entries: [{ title: "2.cr3", subline: "", rounded: false, attributes: { path: "/2.cr3" } }], cursor: 1 },
      { entries: [{ title: "1.cr3" }], cursor: null },
    ]);
  });

  test("a second sort key orders the files of one second before the limit applies", async () => {
    const headers = { "X-OC-Mtime": "1700000000" };
    for (const path of ["/b.jpg", "/a.jpg", "/c.jpg"])
      await ann.status("PUT", ann.root + path, { body: path, headers });
    const byName = "<d:order><d:prop><d:displayname/></d:prop><d:ascending/></d:order>";
    const rest = orderBy("d:getlastmodified", 1).replace("</d:orderby>", `${byName}</d:orderby>`);
    expect(await pathsIn(search(media, { rest }))).toEqual(["/a.jpg"]);
  });

  test("favourites are the same as stars in the web app", async () => {
    for (const path of ["/a/1", "/2"]) await ann.store(path, "x");
    const patch = (path: string, change: string, account = ann) =>
      account.status("PROPPATCH", ann.root + path, {
        body: `<d:propertyupdate ${namespaces}>${change}</d:propertyupdate>`,
      });
    const set = (value: number) => `<d:set><d:prop><oc:favorite>${value}</oc:favorite></d:prop></d:set>`;
    const starred = async () => (await ann.api.listStarred({})).entries?.map(({ entry }) => entry?.name);
    expect([await patch("/a/1", set(1)), await patch("/2", set(1)), await starred()]).toEqual([207, 207, ["2", "1"]]);
    expect(await ann.property("oc:favorite")).toEqual({ "/": "0", "/a/": "0", "/a/1": "1", "/2": "1" });
    const rules = "<oc:filter-rules><oc:favorite>1</oc:favorite></oc:filter-rules>";
    const body = `<oc:filter-files ${namespaces}>${phoneProperties}${rules}</oc:filter-files>`;
    expect(await pathsIn(ann.send("REPORT", `${ann.root}/a`, { body }))).toEqual(["/a/1"]);
    expect(await pathsIn(search(compare("eq", "oc:favorite", "yes")))).toEqual(["/2", "/a/1"]);
    await patch("/2", set(0));
    await patch("/a/1", "<d:remove><d:prop><oc:favorite/></d:prop></d:remove>");
    expect(await starred()).toEqual([]);
  });
});

test("the trash is listed, restored, and deleted only with that permission", async () => {
  const trash = `/remote.php/dav/trashbin/${ann.id}/trash`;
  for (const path of ["/Old/a b", "/Old/c", "/d"]) await ann.store(path, "x");
  const aliveId = await idOf("/d");
  await ann.status("DELETE", `${ann.root}/Old`);
  const [self, folder, ...rest] = await listAsPhone(ann, `${trash}/`);
  expect([self?.href, rest]).toEqual([`${trash}/`, []]);
  expect(folder).toMatchObject({
    "nc:trashbin-filename": "Old",
    "nc:trashbin-original-location": "Old",
    "oc:size": "2",
  });
  const [, first, other] = await listAsPhone(ann, folder?.href ?? "");
  expect(first?.["nc:trashbin-original-location"]).toBe("Old/a b");
  const restore = (path = "", to = `${edge.origin}/remote.php/dav/trashbin/${ann.id}/restore/any name`) =>
    ann.status("MOVE", path, { headers: { Destination: to } });
  expect([await restore(first?.href, `${ann.root}/x`), await restore(first?.href)]).toEqual([400, 201]);
  expect(await ann.read("/Old/a b")).toBe("x");
  expect([await ann.status("DELETE", other?.href ?? ""), await ann.status("DELETE", trash)]).toEqual([403, 403]);
  const trusted = await ann.withPassword({ mayDeletePermanently: true });
  const remove = (path = "") => trusted.status("DELETE", path);
  expect([await remove(`${trash}/d.d${aliveId}`), await remove(other?.href), await remove(trash)]).toEqual([
    404, 204, 204,
  ]);
  expect(await listAsPhone(ann, trash)).toHaveLength(1);
});

test("versions are named by their dates as Android needs, also when they were stored within a second", async () => {
  for (const text of ["one", "two", "three"]) await ann.store("/a.txt", text);
  const versions = `/remote.php/dav/versions/${ann.id}/versions/${await idOf("/a.txt")}`;
  const [, ...older] = await listAsPhone(ann, versions);
  const paths = older.map((version) => `${versions}/${Date.parse(version["d:getlastmodified"] ?? "") / 1000}`);
  expect(older.map(({ href }) => href)).toEqual(paths);
  expect(await Promise.all(paths.map(async (path) => (await ann.send("GET", path)).text()))).toEqual(["one", "two"]);
  const headers = { Destination: `/remote.php/dav/versions/${ann.id}/restore/target` };
  expect(await ann.status("MOVE", `${versions}/1`, { headers })).toBe(404);
  expect([await ann.status("MOVE", paths[0] ?? "", { headers }), await ann.read("/a.txt")]).toEqual([204, "one"]);
});

test("the size of the root folder includes what is shared with the account, whose owners are named", async () => {
  const cy = await SyncAccount.create(edge);
  await ann.store("/own", "12");
  await cy.store("/Trip/a", "12345");
  await cy.share("/Trip", ann);
  for (const Depth of ["0", "1"]) expect(await ann.property("oc:size", "", { Depth })).toMatchObject({ "/": "7" });
  const path = "/Shared with me/Trip/a";
  expect(await ann.property("oc:owner-display-name", path)).toEqual({ [path]: cy.caller.email });
});

test("links open the item itself, and the URL of a page leads an app to the server", async () => {
  await ann.store("/Trip/a", "x");
  const id = await idOf("/Trip/a");
  expect(await ann.property("oc:privatelink", "/Trip/a")).toEqual({ "/Trip/a": `${edge.origin}/open/${id}` });
  const redirectOf = async (path: string) => {
    const { status, headers } = await fetch(edge.origin + path, { redirect: "manual" });
    return [status, new URL(headers.get("location") ?? "", `https://proxy/drive${path}`).pathname];
  };
  expect(await redirectOf(`/index.php/f/${id}`)).toEqual([302, `/drive/open/${id}`]);
  for (const page of ["/f/12", "/open/3", "/trash", "/trash/team/4", "/admin/people", "/signin", "/help/how-to/a"])
    expect(await redirectOf(`${page}/status.php`)).toEqual([301, "/drive/status.php"]);
  expect((await redirectOf("/owncloud/status.php"))[0]).not.toBe(301);
});

test("activity is listed for a file and for the account with its shares, in pages", async () => {
  type Line = { activity_id: number; subject: string };
  const list = (query: string, account = ann) => callOcs<Line[]>(account, `GET apps/activity/api/v2/activity${query}`);
  const subjectsOf = async (query: string, account = ann) =>
    (await list(query, account)).data.map(({ subject }) => subject.replace(cy.caller.email, "Cy"));
  const cy = await SyncAccount.create(edge);
  await ann.store("/own.txt", "x");
  for (const path of ["/Trip/a.txt", "/secret.txt"]) await cy.store(path, "x");
  await cy.share("/Trip", ann);
  await edge.advanceDate(2000);
  await cy.store("/Trip/a.txt", "newer");
  const entryId = await idOf("/Trip/a.txt", cy);
  const ofFile = `/filter?sort=asc&object_type=files&object_id=${entryId}`;
  expect((await list(ofFile, cy)).data).toMatchObject([
    { type: "file_changed", user: cy.id, object_id: Number(entryId), link: `${edge.origin}/open/${entryId}` },
    { type: "file_created", datetime: expect.stringMatching(/^\d{4}-.*:\d\d\+00:00$/) as string },
  ]);
  const all = await subjectsOf("?since=0");
  expect(all).toEqual([
    "Cy saved a new version of “a.txt”",
    "Cy shared “Trip” with you as editor",
    expect.stringMatching(/^You added “own.txt” using “\w+”$/),
  ]);
  const [first, , last] = (await list("")).data;
  expect(await subjectsOf(`?since=${first?.activity_id}&limit=1`)).toEqual([all[1]]);
  expect(await subjectsOf(`?since=${last?.activity_id}`)).toEqual([]);
  expect((await list(ofFile, bob)).meta.statuscode).toBe(404);
  const limited = await cy.withPassword({ folderId: await idOf("/Trip", cy) });
  expect((await subjectsOf("", limited)).join()).toMatch(/^(?!.*secret).*a\.txt/);
  expect((await callOcs(ann, "GET cloud/capabilities")).data).toHaveProperty("capabilities.activity");
});

describe("sharing", () => {
  const shares = "apps/files_sharing/api/v1/shares";
  type Share = { id: string; url: string; password: string; permissions: number };
  const share = (form: Record<string, string>, account = ann) => callOcs<Share>(account, `POST ${shares}`, form);
  const change = ({ id }: Share, form: Record<string, string>) => callOcs<Share>(ann, `PUT ${shares}/${id}`, form);
  const listed = async (query = "", account = ann) => (await callOcs<Share[]>(account, `GET ${shares}${query}`)).data;

  test("a public link is created, listed, changed and revoked, in XML and JSON", async () => {
    await ann.store("/Trip/a.txt", "text");
    const body = "path=%2FTrip%2Fa.txt&shareType=3&shareWith=";
    const xml = await (await ann.send("POST", `/ocs/v2.php/${shares}`, { body })).text();
    const [, id = "", url = ""] = /<data><id>(\d+)<\/id>.*<url>(.*)<\/url>/.exec(xml) ?? [];
    expect(Number(id)).toBeLessThan(2 ** 31);
    expect(await (await fetch(`${url}/download`)).text()).toBe("text");
    expect(await ann.property("oc:share-types")).toMatchObject({ "/Trip/a.txt": "<oc:share-type>3</oc:share-type>" });
    const asAndroid = {
      body: JSON.stringify({ password: "secret", expireDate: "2099-01-17", hideDownload: "false", note: "" }),
      headers: { "Content-Type": "application/json" },
    };
    expect(await ann.status("PUT", `/ocs/v2.php/${shares}/${id}`, asAndroid)).toBe(200);
    const [link] = await listed("?path=/Trip/&subfiles=true");
    expect(link).toMatchObject({ id, url, path: "/Trip/a.txt", permissions: 1, expiration: "2099-01-17 00:00:00" });
    const visit = async (password: string) =>
      (await fetch(`${url}/visit`, { method: "POST", body: JSON.stringify({ password }) })).status;
    // The iOS app sends every setting, including those that have not changed.
    await change(link as Share, { permissions: "17", password: link?.password ?? "", expireDate: "" });
    expect([await visit("secret"), await listed()]).toMatchObject([200, [{ expiration: null }]]);
    for (const form of [
      { permissions: "3" },
      { permissions: "4" },
      { hideDownload: "true" },
      { expireDate: "2099-02-30" },
    ])
      expect((await change(link as Share, form)).meta.statuscode).toBe(400);
    expect((await callOcs(ann, `DELETE ${shares}/${id}`)).meta.statuscode).toBe(200);
    expect([await visit("secret"), await listed()]).toEqual([404, []]);
  });

  test("a link keeps its id and URL when it becomes upload-only, and cannot be changed back", async () => {
    await ann.store("/Inbox/a.txt", "text");
    const { data: link } = await share({ path: "Inbox", shareType: "3" });
    const download = async () => (await fetch(`${link.url}/download`, { method: "HEAD" })).ok;
    expect(await download()).toBe(true);
    expect((await change(link, { permissions: "4" })).data).toMatchObject({
      id: link.id,
      url: link.url,
      permissions: 4,
    });
    expect([await download(), (await change(link, { permissions: "1" })).meta.statuscode]).toEqual([false, 400]);
    expect((await share({ path: "Inbox", shareType: "3", permissions: "4" })).data.permissions).toBe(4);
    expect((await share({ path: "Inbox", shareType: "3", permissions: "15" })).meta.statuscode).toBe(400);
  });

  test("the link policy is announced and enforced", async () => {
    const admin = clientOf(edge, LinkAdminService, (await edge.signIn()).token);
    const setPolicy = (policy: object) => admin.setLinkPolicy({ policy });
    onTestFinished(async () => void (await setPolicy({})));
    await setPolicy({ requiresPassword: true, requiresExpiry: true, expiryDaysMax: 7 });
    await ann.store("/a", "x");
    const announced = { password: { enforced: true }, expire_date: { enforced: true, days: 7 } };
    const { data } = await callOcs(ann, "GET cloud/capabilities");
    expect(data).toMatchObject({ capabilities: { files_sharing: { public: announced } } });
    expect((await share({ path: "/a", shareType: "3" })).meta.message).toMatch(/requires a password/);
  });

  test("people and groups are suggested as in the web app, and other people's guests only by their address", async () => {
    const find = async (text: string, account = ann) =>
      (await callOcs(account, `GET apps/files_sharing/api/v1/sharees?search=${encodeURIComponent(text)}`)).data;
    const nobody = { users: [], groups: [], remotes: [], remote_groups: [], emails: [] };
    const { token } = await edge.signIn();
    await clientOf(edge, AdminService, token).changeUser({ userId: bob.caller.userId, name: "Bob Quill" });
    await clientOf(edge, TeamAdminService, token).createGroup({ name: "Quilters" });
    const shareWith = bob.caller.email;
    expect(await find("quil")).toMatchObject({
      users: [{ label: "Bob Quill", value: { shareType: 0, shareWith, shareWithAdditionalInfo: shareWith } }],
      groups: [{ label: "Quilters", value: { shareType: 1, shareWith: "Quilters" } }],
      exact: nobody,
    });
    expect(await find(shareWith)).toMatchObject({ ...nobody, exact: { users: [{ value: { shareWith } }] } });
    expect(await find("")).toMatchObject({ ...nobody, exact: nobody });
    await ann.store("/a", "x");
    const guestEmails = ["zoe@guest.example"];
    await clientOf(edge, ShareService, ann.password).setShares({ entryId: await idOf("/a"), guestEmails, role: 1 });
    expect(await find("zoe")).toMatchObject({ users: [{ label: "zoe@guest.example (Guest)" }] });
    expect(await find("zoe", bob)).toMatchObject({ ...nobody, exact: nobody });
    expect(await find("quil", await ann.withPassword({ isReadOnly: true }))).toEqual([]);
  });

  test("the expiry date of a share is set, shown to both sides, kept and removed", async () => {
    await ann.store("/a", "x");
    const cy = await SyncAccount.create(edge);
    const { data } = await share({ path: "/a", shareType: "0", shareWith: cy.caller.email, expireDate: "2099-01-17" });
    expect(data).toMatchObject({ expiration: "2099-01-17 00:00:00" });
    await change(data, { permissions: "3" });
    await change(data, { expireDate: "2099-01-18" });
    const expected = [{ permissions: 3, expiration: "2099-01-18 00:00:00" }];
    expect([await listed(), await listed("?shared_with_me=true", cy)]).toMatchObject([expected, expected]);
    const [stored] = (await ann.api.listShares({ entryId: await idOf("/a") })).shares;
    expect(stored?.expiresAtMs).toBe(BigInt(Date.parse("2099-01-19")));
    for (const form of [{ permissions: "19" }, { expireDate: "2001-01-01" }])
      expect((await change(data, form)).meta.statuscode).toBe(400);
    expect((await change(data, { expireDate: "" })).data).toMatchObject({ permissions: 3, expiration: null });
  });

  test("users get no more access than was requested", async () => {
    await ann.store("/Plans/a", "x");
    const shareWith = bob.caller.email;
    expect((await share({ path: "/Plans", shareType: "0", shareWith: bob.id })).meta.statuscode).toBe(404);
    const { data } = await share({ path: "/Plans", shareType: "0", shareWith });
    expect(data).toMatchObject({ share_type: 0, share_with: bob.id, permissions: 1, item_type: "folder" });
    expect((await change(data, { permissions: "5" })).meta.statuscode).toBe(400);
    await ann.share("/Plans", bob, Role.COMMENTER);
    await change(data, { permissions: "1" });
    expect((await ann.api.listShares({ entryId: await idOf("/Plans") })).shares[0]?.role).toBe(Role.COMMENTER);
    const plans = "/Shared with me/Plans";
    const reshare = () => share({ path: plans, shareType: "3" }, bob);
    expect([(await change(data, { permissions: "15" })).data.permissions, (await reshare()).meta.statuscode]).toEqual([
      15, 403,
    ]);
    expect(await listed("?shared_with_me=true", bob)).toMatchObject([{ path: plans, permissions: 15 }]);
    await change(data, { permissions: "31" });
    const { data: link } = await reshare();
    expect((await callOcs(bob, `GET ${shares}/${link.id}`)).data).toMatchObject([{ path: plans, uid_owner: bob.id }]);
    await callOcs(ann, `DELETE ${shares}/${data.id}`);
    expect((await callOcs(bob, `DELETE ${shares}/${link.id}`)).meta.statuscode).toBe(404);
  });

  test("an editor of a team folder manages their own links if the team folder allows it", async () => {
    const admin = clientOf(edge, TeamAdminService, (await edge.signIn()).token);
    const { teamId } = await admin.createTeamFolder({ name: "Studio", managerName: ann.caller.email });
    const path = "/Team folders/Studio/logo";
    await ann.store(path, "x");
    await ann.share("/Team folders/Studio", bob, Role.EDITOR);
    const { data: annsLink } = await share({ path, shareType: "3" });
    const letters = async () => (await bob.property("oc:permissions", "/Team folders/Studio", { Depth: "1" }))[path];
    const refusal = (await share({ path, shareType: "3" }, bob)).meta.statuscode;
    expect([refusal, await letters(), await listed(`?path=${encodeURIComponent(path)}`, bob)]).toEqual([
      403,
      "SGDNVW",
      [],
    ]);
    await admin.changeTeamFolder({ teamId, editorsMayLink: true });
    const { data: link } = await share({ path, shareType: "3" }, bob);
    expect([await letters(), await listed(`?path=${encodeURIComponent(path)}`, bob)]).toMatchObject([
      "SRGDNVW",
      [{ id: link.id, path }],
    ]);
    expect((await share({ path, shareType: "0", shareWith: ann.caller.email }, bob)).meta.statuscode).toBe(403);
    expect((await callOcs(bob, `DELETE ${shares}/${annsLink.id}`)).meta.statuscode).toBe(404);
    await callOcs(bob, `DELETE ${shares}/${link.id}`);
    expect(await listed(`?path=${encodeURIComponent(path)}`)).toMatchObject([{ id: annsLink.id }]);
  });

  test("no route gives another account or a restricted app password more access than it has", async () => {
    for (const path of ["/Frame/a", "/canary.jpg", "/canary.jpg", "/canary-gone"])
      await ann.store(path, path + Math.random());
    const [fileId, goneId, folderId] = [await idOf("/canary.jpg"), await idOf("/canary-gone"), await idOf("/Frame")];
    await ann.status("DELETE", `${ann.root}/canary-gone`);
    await ann.api.setStar({ entryId: fileId, isStarred: true });
    await ann.share("/Frame", bob, Role.VIEWER);
    const { data: link } = await share({ path: "/canary.jpg", shareType: "3" });
    const [, version] = await listAsPhone(ann, `/remote.php/dav/versions/${ann.id}/versions/${fileId}`);
    const readOnly = await ann.withPassword({ isReadOnly: true });
    const limited = await ann.withPassword({ folderId, mayDeletePermanently: true });
    for (const account of [await bob.withPassword({ mayDeletePermanently: true }), limited, readOnly]) {
      const trashed = `/remote.php/dav/trashbin/${account.id}/trash/canary-gone.d${goneId}`;
      const older = version?.href.replace(ann.id, account.id) ?? "";
      const to = (kind: string) => ({ headers: { Destination: `/remote.php/dav/${kind}/${account.id}/restore/x` } });
      const changes = [
        account.status("MOVE", trashed, to("trashbin")),
        account.status("DELETE", trashed),
        account.status("MOVE", older, to("versions")),
        ...["GET", "PUT", "DELETE"].map((method) => account.status(method, `/ocs/v2.php/${shares}/${link.id}`)),
        ...["/a", "/Shared with me/Frame"].map(
          async (path) => (await share({ path, shareType: "3" }, account)).meta.statuscode,
        ),
      ];
      const reads = [trashed, older].map((path) => account.status("PROPFIND", path));
      for (const status of await Promise.all(account === readOnly ? changes : [...changes, ...reads]))
        expect([403, 404]).toContain(status);
      if (account === readOnly) continue;
      expect(await account.status("GET", older)).toBe(404);
      const conditions = ["", compare("eq", "oc:fileid", String(fileId)), compare("eq", "oc:favorite", 1)];
      for (const where of conditions)
        expect((await pathsIn(search(where, { account }))).join()).not.toContain("canary");
    }
    const announced = { files: { undelete: false }, files_sharing: { api_enabled: false } };
    expect((await callOcs(limited, "GET cloud/capabilities")).data).toMatchObject({ capabilities: announced });
  });
});
