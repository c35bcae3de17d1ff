/**
 * Tests the letters that tell a sync client what it may do with an item. A wrong letter makes the client delete or
 * overwrite its user's files.
 */
import { Role } from "@holdfast/proto/model/v1/model";
import { TeamAdminService } from "@holdfast/proto/sharing/v1/teams";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf } from "../testing/connect-clients.ts";
import { ada, startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

const shared = "/Shared with me";

let edge: HttpGateway;
let ann: SyncAccount;
let bob: SyncAccount;
beforeAll(async () => {
  edge = await startHttpGateway();
  [ann, bob] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  await ann.store("/own/file", "a");
  for (const [name, role] of [
    ["viewer", Role.VIEWER],
    ["editor", Role.EDITOR],
    ["manager", Role.MANAGER],
  ] as const) {
    await bob.store(`/${name}/sub/file`, "b");
    await bob.share(`/${name}`, ann, role);
  }
  await bob.store("/viewer/open/file", "b");
  await bob.share("/viewer/open", ann, Role.EDITOR);
  await bob.store("/alone", "b");
  await bob.share("/alone", ann, Role.EDITOR);
  const teams = clientOf(edge, TeamAdminService, edge.bearer.Authorization.slice("Bearer ".length));
  await teams.createTeamFolder({ name: "team", managerName: ann.caller.email });
  await ann.store(`${shared}/team/file`, "t");
});
afterAll(() => edge.stop());

const letters = {
  "/": "GCK",
  "/own/": "RGDNVCK",
  "/own/file": "RGDNVW",
  [`${shared}/`]: "G",
  [`${shared}/alone`]: "SGW",
  [`${shared}/viewer/`]: "SG",
  [`${shared}/viewer/sub/`]: "SG",
  [`${shared}/viewer/sub/file`]: "SG",
  [`${shared}/viewer/open/`]: "SGCK",
  [`${shared}/viewer/open/file`]: "SGDNVW",
  [`${shared}/editor/`]: "SGCK",
  [`${shared}/editor/sub/`]: "SGDNVCK",
  [`${shared}/editor/sub/file`]: "SGDNVW",
  [`${shared}/manager/`]: "SRGCK",
  [`${shared}/manager/sub/`]: "SRGDNVCK",
  [`${shared}/manager/sub/file`]: "SRGDNVW",
  "/Team folders/": "G",
  "/Team folders/team/": "SRGCK",
  "/Team folders/team/file": "SRGDNVW",
};

test("an item's permission letters are the same in a listing and when it is requested alone", async () => {
  expect(await ann.property("oc:permissions")).toEqual(letters);
  for (const [path, expected] of Object.entries(letters))
    expect(await ann.property("oc:permissions", path, { Depth: "0" })).toEqual({ [path]: expected });
});

test("the permission letters reflect the limits of an app password", async () => {
  const reader = await (await ann.withPassword({ isReadOnly: true })).property("oc:permissions");
  expect(new Set(Object.values(reader))).toEqual(new Set(["G", "SG"]));
  const limitedTo = async (path: string) =>
    (await ann.withPassword({ folderId: (await ann.files.stat({ path })).entry.entryId })).property("oc:permissions");
  expect(await limitedTo("/own")).toEqual({ "/": "GCK", "/file": "GDNVW" });
  expect(await limitedTo(`${shared}/editor/sub`)).toEqual({ "/": "SGCK", "/file": "SGDNVW" });
});

test.each([
  ["Mozilla/5.0 (Linux) mirall/3.16.7 (Nextcloud)", "SGCK"],
  ["Mozilla/5.0 (Linux) mirall/33.0.0 (A brand)", "SGCK"],
  ["Mozilla/5.0 (Linux) mirall/3.7.3 (Nextcloud)", "SG"],
  ["Mozilla/5.0 (Linux) mirall/5.3.2 (ownCloud)", "SG"],
])("%s is shown a folder that it may only view as %s", async (client, expected) => {
  const shown = await ann.property("oc:permissions", `${shared}/viewer/sub`, { "User-Agent": client });
  expect(Object.values(shown)).toEqual([expected, "SG"]);
});

const nextcloud = { "User-Agent": "Mozilla/5.0 (Linux) mirall/3.7.3 (Nextcloud)" };
const owncloud = { "User-Agent": "Mozilla/5.0 (Linux) mirall/2.11.0 (ownCloud)" };

test.each([
  [nextcloud, "SGVCK", 403],
  [owncloud, "SGDVCK", 404],
])(
  "%j is made to move or delete an editable share in one request, which is refused",
  async (headers, shown, status) => {
    const all = await ann.property("oc:permissions", "", headers);
    expect(all).toMatchObject({ "/": "GCK", [`${shared}/editor/`]: shown, [`${shared}/viewer/open/`]: shown });
    const move = { headers: { ...headers, Destination: `${ann.root}/own/editor` } };
    expect(await ann.status("MOVE", `${ann.root}${shared}/editor`, move)).toBe(403);
    expect(await ann.status("DELETE", `${ann.root}${shared}/viewer/open`, { headers })).toBe(status);
    expect([await bob.read("/editor/sub/file"), await bob.read("/viewer/open/file")]).toEqual(["b", "b"]);
  },
);

test("a MOVE keeps the id in a team folder, and in a person's share only with a password that may delete", async () => {
  const keepsId = async (account: SyncAccount, folder: string) => {
    const name = crypto.randomUUID();
    await account.store(`/${name}`, "moved");
    const [before] = Object.values(await account.property("oc:id", `/${name}`));
    const headers = { Destination: `${ann.root}${encodeURI(shared)}/${folder}/${name}` };
    const answer = await account.send("MOVE", `${ann.root}/${name}`, { headers });
    expect(await account.status("DELETE", headers.Destination)).toBe(204);
    return answer.headers.get("oc-fileid") === before;
  };
  const unrestricted = await ann.withPassword({ mayDeletePermanently: true });
  const kept = [await keepsId(ann, "team"), await keepsId(ann, "editor"), await keepsId(unrestricted, "editor")];
  expect(kept).toEqual([true, false, true]);
});

test("only desktop clients are still shown Shared with me after the last share has ended", async () => {
  const cy = await SyncAccount.create(edge);
  const listed = async (headers = {}) => Object.keys(await cy.property("d:getetag", "", { ...headers, Depth: "1" }));
  expect(await listed(owncloud)).toEqual(["/"]);
  await bob.share("/alone", cy);
  const { entryId } = (await bob.files.stat({ path: "/alone" })).entry;
  await bob.api.removeShare({ entryId, granteeId: cy.caller.userId });
  expect([await listed(owncloud), await listed()]).toEqual([["/", `${shared}/`], ["/"]]);
});

test("a change of content or of a role changes the ETag of the root and of all folders down to it", async () => {
  const way = ["/", `${shared}/`, `${shared}/viewer/`, `${shared}/viewer/sub/`];
  for (const change of [
    () => bob.store("/viewer/sub/file", "changed"),
    () => bob.share("/viewer/sub", ann, Role.EDITOR),
    () => bob.share("/viewer/sub", ann, Role.VIEWER),
    () => bob.share("/viewer", ann, Role.MANAGER),
    () => bob.share("/viewer", ann, Role.VIEWER),
  ]) {
    const before = await ann.property("d:getetag");
    await change();
    const after = await ann.property("d:getetag");
    expect(way.filter((path) => after[path] === before[path])).toEqual([]);
    expect(after["/own/"]).toBe(before["/own/"]);
  }
});

test.each(Object.entries(letters))("the operations allowed at %s match the letters %s", async (path, expected) => {
  const address = ann.root + encodeURI(path).replace(/\/$/, "");
  const uploadTo = async (Destination: string): Promise<boolean> => {
    const folder = `/remote.php/dav/uploads/${ann.id}/${crypto.randomUUID()}`;
    await ann.status("MKCOL", folder);
    await ann.status("PUT", `${folder}/1`, { body: "chunk" });
    return (await ann.status("MOVE", `${folder}/.file`, { headers: { Destination } })) < 300;
  };
  const file = path.endsWith("/") ? `${address}/new` : address;
  const mayStore = /[CW]/.test(expected);
  const isPut = (await ann.status("PUT", file, { body: "new" })) < 300;
  expect([isPut, await uploadTo(file)]).toEqual([mayStore, mayStore]);
  if (path.endsWith("/"))
    expect(await ann.status("MKCOL", `${address}/folder`)).toBe(expected.includes("K") ? 201 : 403);
  if (path === "/") return;
  const rename = (from: string, Destination: string) => ann.status("MOVE", from, { headers: { Destination } });
  expect(await rename(address, `${address}2`)).toBe(expected.includes("N") ? 201 : 403);
  await rename(`${address}2`, address);
});

test("a form on another site shares nothing with an app password that the browser remembers", async () => {
  const address = "/ocs/v2.php/apps/files_sharing/api/v1/shares?path=/own&shareType=3";
  for (const Origin of ["https://elsewhere.example", "null"])
    expect(await ann.status("POST", address, { headers: { Origin } })).toBe(403);
  expect((await ann.files.stat({ path: "/own" })).entry.hasLink).toBeUndefined();
  expect(await ann.status("POST", address, { headers: { Origin: "null", "OCS-APIRequest": "true" } })).toBe(200);
});

test("every route requires an app password, and a read-only app password changes nothing", async () => {
  const [file, upload] = [`${ann.root}/own/file`, `/remote.php/dav/uploads/${ann.id}/open`];
  await ann.status("MKCOL", upload);
  const changes = [
    ...["PUT", "DELETE", "MKCOL", "COPY", "MOVE"].flatMap((method) => [
      `${method} ${file}`,
      `${method} /remote.php/webdav/own`,
    ]),
    ...[`MKCOL ${upload}2`, `PUT ${upload}/1`, `MOVE ${upload}/.file`, `DELETE ${upload}`],
  ];
  const reads = [`GET ${file}`, `PATCH ${file}`, `PROPFIND ${upload}`, "GET /ocs/v2.php/cloud/user"];
  const statusesOf = async (account: SyncAccount, lines: readonly string[], more: Record<string, string> = {}) => {
    const headers = { Destination: `${ann.root}/taken`, ...more };
    const sent = lines
      .map((line) => line.split(" "))
      .map(([method = "", path = ""]) => account.status(method, path, { headers }));
    return [...new Set(await Promise.all(sent))];
  };
  const { token } = await edge.signIn({ email: ann.caller.email, password: ada.password });
  for (const Authorization of ["", `Bearer ${token}`, `Basic ${btoa(`${ann.caller.email}:${ada.password}`)}`])
    expect(await statusesOf(ann, [...changes, ...reads], { Authorization })).toEqual([401]);
  expect(await statusesOf(await ann.withPassword({ isReadOnly: true }), changes)).toEqual([403]);
});

test("only ownCloud's client sees a placeholder for a removed share, and is told to ignore its path", async () => {
  const [owner, collaborator] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  await owner.store("/Plans (v1.2)/file", "a");
  await owner.share("/Plans (v1.2)", collaborator);
  const { entryId } = (await owner.files.stat({ path: "/Plans (v1.2)" })).entry;
  await owner.api.removeShare({ entryId, granteeId: collaborator.caller.userId });
  const seenBy = async (account: SyncAccount, agent: string) => {
    const headers = { "User-Agent": agent, Depth: "1" };
    const answer = await account.send("GET", "/ocs/v1.php/cloud/capabilities?format=json", { headers });
    const { ocs } = (await answer.json()) as { ocs: { data: { capabilities: { dav: Record<string, string> } } } };
    const paths = Object.keys(await account.property("oc:id", shared, headers));
    return [paths.slice(1), ocs.data.capabilities.dav["invalidFilenameRegex"]];
  };
  const owncloud = "mirall/2.11.0 (ownCloud)";
  expect(await seenBy(collaborator, owncloud)).toEqual([
    [`${shared}/Plans (v1.2)/`],
    String.raw`^Shared with me/(Plans \(v1\.2\))$`,
  ]);
  expect(await collaborator.status("PROPFIND", `${collaborator.root}${shared}/Plans (v1.2)`)).toBe(404);
  expect(await seenBy(collaborator, "mirall/3.7.3 (Nextcloud)")).toEqual([[], undefined]);
  expect(await seenBy(owner, owncloud)).toEqual([[], undefined]);
});
