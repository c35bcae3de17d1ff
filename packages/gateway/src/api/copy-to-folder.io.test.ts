import { must } from "@holdfast/base";
import { AdminService, DriveService } from "@holdfast/proto/drive/v1/drive";
import { AccessConsent } from "@holdfast/proto/model/v1/model";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf, outcomeOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

let edge: HttpGateway;
beforeAll(async () => void (edge = await startHttpGateway()));
afterAll(() => edge.stop());

const token = () => edge.bearer.Authorization.slice("Bearer ".length);
const drive = () => clientOf(edge, DriveService, token());
const shares = (credential = token()) => clientOf(edge, ShareService, credential);
const namesIn = async (folderId = 0n) => (await drive().listFolder({ folderId })).entries.map(({ name }) => name);

/** Creates a folder with files that all have different content. Returns the ids of the folder and of the files. */
async function store(folder: string, ...names: string[]): Promise<bigint[]> {
  const { entryId } = must((await drive().createFolder({ name: folder })).entry, "made");
  const ids = [entryId];
  for (const name of names) {
    const response = await edge.put(name, Buffer.from(folder + name), { parent: String(entryId) });
    ids.push(BigInt(((await response.json()) as { entryId: string }).entryId));
  }
  return ids;
}

test("every request creates a new folder with copies of its files and folders", async () => {
  const entryIds = (await store("Trip", "a.txt")).toReversed();
  const [first, second] = [await shares().copyToFolder({ entryIds }), await shares().copyToFolder({ entryIds })];
  expect([first.folder?.name, second.folder?.name]).toEqual(["a and 1 more", "a and 1 more (2)"]);
  expect([await namesIn(second.folder?.entryId), second.folder?.treeFileCount]).toEqual([["Trip", "a.txt"], 2n]);
});

test("an album gets each photo once, keeps pairs together, and asks before it publishes a photo", async () => {
  const album = { parentPath: "/Albums", name: "Summer", keepExisting: true };
  const [, ...single] = await store("Phone", "IMG_1.JPG");
  const [, ...pair] = await store("Camera", "IMG_1.JPG", "IMG_1.DNG");
  const { entryId } = must((await shares().copyToFolder({ ...album, entryIds: single })).folder, "made");
  await clientOf(edge, LinkService, token()).createLink({ entryId });
  const request = { ...album, entryIds: [...single, ...pair] };
  expect(await outcomeOf(shares(), "copyToFolder", request)).toBe("precondition");
  const add = async () => (await shares().copyToFolder({ ...request, consent: AccessConsent.PUBLIC })).copiedCount;
  expect([await add(), await add()]).toEqual([2, 0]);
  expect((await namesIn(entryId)).sort()).toEqual(["IMG_1 (2).DNG", "IMG_1 (2).JPG", "IMG_1.JPG"]);
});

test("nobody can copy what they cannot see, and a failure leaves no folder behind", async () => {
  const [, fileId = 0n, trashedId = 0n] = await store("Private", "a.txt", "b.txt");
  const stranger = { email: "bob@example.org", password: "a long enough password" };
  await clientOf(edge, AdminService, token()).createUser(stranger);
  const asStranger = shares((await edge.signIn(stranger)).token);
  expect(await outcomeOf(asStranger, "copyToFolder", { entryIds: [fileId] })).toBe("notFound");
  await drive().trashEntry({ entryId: trashedId });
  expect(await outcomeOf(shares(), "copyToFolder", { entryIds: [fileId, trashedId], name: "Half" })).toBe("notFound");
  expect(await namesIn()).not.toContain("Half");
});
