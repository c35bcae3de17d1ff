/** What visitors can and cannot do with a link that allows uploads, and when they save a copy. */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { AdminService, DriveService } from "@holdfast/proto/drive/v1/drive";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { LinkService, type CreateLinkRequestSchema } from "@holdfast/proto/sharing/v1/links";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { clientOf, makeAppPassword, outcomeOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";

let edge: HttpGateway;
let count = 0;
beforeAll(async () => void (edge = await startHttpGateway({ http: { trustedProxies: ["127.0.0.1"] } })));
afterAll(() => edge.stop());

const ownToken = () => edge.bearer.Authorization.slice("Bearer ".length);
const drive = (token = ownToken()) => clientOf(edge, DriveService, token);
const links = () => clientOf(edge, LinkService, ownToken());
const mkdir = async (name: string, parentId = 0n) =>
  must((await drive().createFolder({ name, parentId })).entry, "made").entryId;
const restrict = (entryId: bigint) => clientOf(edge, ShareService, ownToken()).setRestriction({ entryId, isOn: true });

async function store(parentId: bigint, name: string): Promise<bigint> {
  const response = await edge.put(name, Buffer.from("original"), { parent: String(parentId) });
  return BigInt(((await response.json()) as { entryId: string }).entryId);
}

async function namesIn(path: string, token = ownToken()): Promise<string[]> {
  const folderId = must((await drive(token).getEntry({ path })).entry, "found").entryId;
  return (await drive(token).listFolder({ folderId })).entries.map(({ name }) => name);
}

/** Links a folder that contains "a.txt", the folder "Open" and the restricted folder "Closed". */
async function linked(settings: MessageInitShape<typeof CreateLinkRequestSchema> = {}) {
  const name = `Trip ${++count}`;
  const folderId = await mkdir(name);
  const [fileId, openId, closedId] = [
    await store(folderId, "a.txt"),
    await mkdir("Open", folderId),
    await mkdir("Closed", folderId),
  ];
  const secretId = await store(closedId, "secret.txt");
  await restrict(closedId);
  const link = must((await links().createLink({ ...settings, entryId: folderId })).link, "made");
  const visitor = visitorOf(link);
  await visitor.begin();
  return { path: `/${name}`, folderId, fileId, openId, closedId, secretId, link, linkId: link.linkId, visitor };
}

/** Creates an account, and returns a function with which it saves a copy as a visitor. */
async function newAccount(quotaBytes = 0n) {
  const account = { email: `user${++count}@example.org`, password: "a long enough password" };
  const admin = clientOf(edge, AdminService, ownToken());
  await admin.createUser(account);
  const { token, caller } = await edge.signIn(account);
  if (quotaBytes > 0n) await admin.changeUser({ userId: caller.userId, quotaBytes });
  const save = async (visitor: ReturnType<typeof visitorOf>, id?: bigint, credential = token, headers = {}) => {
    const init = { method: "POST", headers: { Authorization: `Bearer ${credential}`, ...headers } };
    return (await visitor.send(id === undefined ? "/save" : `/save/${id}`, init)).status;
  };
  return { token, save };
}

test("visitors of a link that allows uploads see and add files, but never replace, rename or delete", async () => {
  const { path, folderId, fileId, openId, visitor } = await linked({ allowsUploads: true });
  const { versionId } = must((await drive().getEntry({ entryId: fileId })).entry, "found");
  expect((await visitor.put("b.txt", "new", `&parent=${openId}`)).status).toBe(201);
  expect((await visitor.put("a.txt", "evil", "&conflict=replace")).json).toMatchObject({ name: "a (2).txt" });
  await visitor.put("a.txt", "evil", `&conflict=replace&ifVersion=${versionId}`);
  const replacing = { parentId: String(folderId), name: "a.txt", conflict: ConflictPolicy.REPLACE };
  await visitor.call("PutFiles", { files: [{ ...replacing, content: btoa("evil"), ifVersionId: String(versionId) }] });
  const change = { entryId: String(fileId), targetName: "b.txt" };
  for (const method of ["MoveEntry", "CopyEntry", "TrashEntry", "PurgeEntry", "ListVersions"])
    expect((await visitor.call(method, change)).status, method).toBe(404);
  expect((await visitor.send(`/api/v1/files/${fileId}/content`)).text).toBe("original");
  expect((await drive().getEntry({ entryId: fileId })).entry).toMatchObject({ name: "a.txt", versionId });
  expect(await namesIn(`${path}/Open`)).toEqual(["b.txt"]);
});

test("visitors cannot add outside the link, to a restricted folder, or beyond the size limit", async () => {
  const { path, closedId, visitor } = await linked({ allowsUploads: true, uploadBytesMax: 10n });
  for (const parentId of [closedId, await mkdir("Elsewhere"), edge.caller.rootEntryId]) {
    expect((await visitor.put("x", "x", `&parent=${parentId}`)).status).toBe(404);
    expect((await visitor.call("CreateFolder", { parentId: String(parentId), name: "x" })).status).toBe(404);
  }
  const { json } = await visitor.call("CreateFolder", { name: "Closed", keepExisting: true });
  expect(json).toMatchObject({ entry: { name: "Closed (2)" } });
  expect([(await visitor.put("x", "123456")).status, (await visitor.put("y", "123456")).status]).toEqual([201, 507]);
  expect(await namesIn(`${path}/Closed`)).toEqual(["secret.txt"]);
});

test("uploads need the password, and can be turned on and off, which cancels the unfinished ones", async () => {
  const { linkId, visitor } = await linked({ password: "sesame" });
  const put = async () => (await visitor.put("x", "x")).status;
  const { link } = await links().updateLink({ linkId, allowsUploads: true });
  expect([link?.uploadBytesMax, await put()]).toEqual([10_000_000_000n, 401]);
  await visitor.begin({ password: "sesame" });
  const upload = { uploadId: "a".repeat(32), name: "large", sizeBytes: "20000000" };
  expect([await put(), (await visitor.call("StartUpload", upload)).status]).toEqual([201, 200]);
  await links().updateLink({ linkId, allowsUploads: false });
  expect(await put()).toBe(403);
  await links().updateLink({ linkId, allowsUploads: true });
  expect((await visitor.call("GetUpload", { uploadId: upload.uploadId })).status).toBe(404);
});

test("neither an upload-only link nor a link to a file can allow both viewing and uploading", async () => {
  const { linkId, folderId, fileId } = await linked({ isUploadOnly: true });
  expect([
    await outcomeOf(links(), "updateLink", { linkId, allowsUploads: true }),
    await outcomeOf(links(), "createLink", { entryId: folderId, isUploadOnly: true, allowsUploads: true }),
    await outcomeOf(links(), "createLink", { entryId: fileId, allowsUploads: true }),
  ]).toEqual(Array(3).fill("invalidArgument"));
});

test("a saved copy has what the link shows, without restricted folders or dead properties", async () => {
  const { path, fileId, closedId, secretId, visitor } = await linked();
  const properties = [{ namespace: "x", name: "note", value: "internal" }];
  await edge.gateway.files(edge.caller, edge.scope()).setAttributes({ id: fileId }, { properties });
  const { token, save } = await newAccount();
  expect([await save(visitor), await save(visitor, fileId), await save(visitor, fileId)]).toEqual([201, 201, 201]);
  expect(await namesIn(path, token)).toEqual(["Open", "a.txt"]);
  for (const copy of [`${path}/a.txt`, "/a (2).txt"])
    expect((await drive(token).getEntry({ path: copy })).entry?.hasProperties).toBeUndefined();
  for (const id of [closedId, secretId, await store(0n, "private.txt"), edge.caller.rootEntryId])
    expect(await save(visitor, id)).toBe(404);
});

test("saving needs an account that may write, a request from the page, and room in the quota", async () => {
  const { fileId, visitor } = await linked();
  const { token, save } = await newAccount(5n);
  const offersSaving = async (headers = {}) =>
    (await visitor.send("/visit", { method: "POST", headers })).json["maySaveCopy"];
  expect([await offersSaving(), await offersSaving(edge.bearer)]).toEqual([undefined, true]);
  expect((await visitor.send("/save", { method: "POST" })).status).toBe(401);
  expect(await save(visitor, fileId, await makeAppPassword(edge, { isReadOnly: true }))).toBe(403);
  expect(
    await save(visitor, fileId, ownToken(), { Origin: "https://evil.example", "Sec-Fetch-Site": "cross-site" }),
  ).toBe(403);
  expect([await save(visitor), await save(visitor, fileId)]).toEqual([507, 507]);
  expect(await namesIn("/", token)).toEqual([]);
});

test("saving respects the link's kind, password, visitor limit and expiry date", async () => {
  const { save } = await newAccount();
  const inbox = await linked({ isUploadOnly: true });
  expect([await save(inbox.visitor), await save(inbox.visitor, inbox.fileId)]).toEqual([403, 403]);
  const { link, linkId, visitor } = await linked({ password: "sesame", visitorsMax: 1 });
  expect(await save(visitor)).toBe(401);
  const late = visitorOf(link);
  for (const one of [visitor, late]) await one.begin({ password: "sesame" });
  expect([await save(visitor), await save(late)]).toEqual([201, 404]);
  await links().updateLink({ linkId, expiresAtMs: BigInt(Date.now() + 1000) });
  await vi.waitUntil(async () => (await visitor.begin()).status === 404, { timeout: 10_000 });
  expect(await save(visitor)).toBe(404);
});
