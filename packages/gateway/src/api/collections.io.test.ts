import { must } from "@holdfast/base";
import { AdminService, DriveService, SecurityService } from "@holdfast/proto/drive/v1/drive";
import { AccessConsent, Role } from "@holdfast/proto/model/v1/model";
import { CollectionService } from "@holdfast/proto/sharing/v1/collections";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf, makeAppPassword } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { visitorOf } from "../testing/link-visitor.ts";

const bob = { email: "bob@example.org", password: "a long enough password" };
let edge: HttpGateway;
let bobsToken: string;

beforeAll(async () => {
  edge = await startHttpGateway();
  await clientOf(edge, AdminService, token()).createUser(bob);
  bobsToken = (await edge.signIn(bob)).token;
});
afterAll(() => edge.stop());

const token = () => edge.bearer.Authorization.slice("Bearer ".length);
const drive = (credential = token()) => clientOf(edge, DriveService, credential);
const links = (credential = token()) => clientOf(edge, LinkService, credential);
const collections = (credential = token()) => clientOf(edge, CollectionService, credential);
const namesIn = async (folderId: bigint, credential?: string) =>
  (await drive(credential).listFolder({ folderId })).entries.map(({ name }) => name);

/** Creates a folder with files whose content names them, and returns the ids of the files. */
async function store(folder: string, ...names: string[]): Promise<bigint[]> {
  const { entryId } = must((await drive().createFolder({ name: folder })).entry, "made");
  const ids = [];
  for (const name of names) {
    const response = await edge.put(name, Buffer.from(`<${folder} ${name}>`), { parent: String(entryId) });
    ids.push(BigInt(((await response.json()) as { entryId: string }).entryId));
  }
  return ids;
}

test("the zip of a link to several items has their current content, also if their names are the same", async () => {
  const entryIds = [...(await store("Phone", "a.txt")), ...(await store("Camera", "a.txt"))];
  const visitor = visitorOf(must((await links().createLink({ entryIds })).link, "made"));
  expect((await visitor.begin()).json).toMatchObject({ entry: { name: "Shared items" } });
  const parent = String((await drive().getEntry({ path: "/Phone" })).entry?.entryId);
  await edge.put("a.txt", Buffer.from("<edited>"), { parent, conflict: "replace" });
  expect((await visitor.send("/download")).text).toMatch(/Shared items\/a\.txt.*<edited>.*a \(2\)\.txt.*<Camera a/s);
  expect(await namesIn(0n)).toEqual(["Camera", "Phone"]);
});

test("a visitor saves a copy of all items as one folder", async () => {
  const { link } = await links().createLink({ entryIds: await store("Papers", "a.txt", "b.txt"), name: "Pack" });
  const headers = { Authorization: `Bearer ${bobsToken}` };
  const { json } = await visitorOf(must(link, "made")).send("/save", { method: "POST", headers });
  expect([json["name"], await namesIn(BigInt(String(json["entryId"])), bobsToken)]).toEqual([
    "Pack",
    ["a.txt", "b.txt"],
  ]);
});

test("a link to an item that cannot be linked is refused by its name, and leaves nothing behind", async () => {
  const [entryId = 0n] = await store("Viewed", "theirs.txt");
  await clientOf(edge, ShareService, token()).setShares({ entryId, granteeNames: [bob.email], role: Role.VIEWER });
  const ownId = must((await drive(bobsToken).createFolder({ name: "Own" })).entry, "made").entryId;
  await expect(links(bobsToken).createLink({ entryIds: [ownId, entryId] })).rejects.toThrow(/theirs\.txt/);
  expect((await collections(bobsToken).listCollections({})).collections).toEqual([]);
  expect((await links(bobsToken).listLinks({ entryId: ownId })).inheritedLinks).toEqual([]);
});

test("an album that needs several steps is shared, linked, emptied and deleted as a whole", async () => {
  const entryIds = await store("Many", ...Array.from({ length: 70 }, (_, number) => `${number}.txt`));
  const { collectionId } = await collections().addToCollection({ name: "Summer", entryIds: entryIds.slice(0, 60) });
  await collections().shareAlbum({ collectionId, granteeNames: [bob.email] });
  const visitor = visitorOf(must((await links().createLink({ collectionId })).link, "made"));
  const counts = async () => [
    (await visitor.call("ListFolder")).json["totalCount"] ?? 0,
    (await namesIn(collectionId, bobsToken)).length,
  ];
  expect(await counts()).toEqual([60, 60]);
  const added = await collections().addToCollection({ collectionId, entryIds, consent: AccessConsent.PUBLIC });
  expect([added.addedCount, await counts()]).toEqual([10, [70, 70]]);
  await collections().removeFromCollection({ collectionId, entryIds: entryIds.slice(0, 40) });
  expect(await counts()).toEqual([30, 30]);
  await collections().deleteCollection({ collectionId });
  const { shares } = await clientOf(edge, ShareService, bobsToken).listSharedWithMe({});
  expect([await visitor.status(), shares.filter(({ entry }) => entryIds.includes(entry?.entryId ?? 0n))]).toEqual([
    404,
    [],
  ]);
});

test("the items that an app password has added leave the link when that password is revoked", async () => {
  const [ownId = 0n, addedId = 0n] = await store("Script", "own.txt", "added.txt");
  const { collectionId } = await collections().addToCollection({ name: "Feed", entryIds: [ownId] });
  const visitor = visitorOf(must((await links().createLink({ collectionId })).link, "made"));
  const script = collections(await makeAppPassword(edge, {}));
  await script.addToCollection({ collectionId, entryIds: [addedId], consent: AccessConsent.PUBLIC });
  expect((await visitor.call("ListFolder")).json).toMatchObject({ totalCount: 2 });
  const security = clientOf(edge, SecurityService, token());
  for (const { appPasswordId } of (await security.listAppPasswords({})).appPasswords)
    await security.endAppPassword({ appPasswordId });
  expect((await visitor.call("ListFolder")).json).toMatchObject({ entries: [{ name: "own.txt" }] });
});
