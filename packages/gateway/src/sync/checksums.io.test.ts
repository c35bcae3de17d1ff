import { hash, randomBytes } from "node:crypto";
import { HoldfastError } from "@holdfast/base";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

const desktop = { "User-Agent": "Mozilla/5.0 (Linux) mirall/3.7.3" };
const content = new Uint8Array(randomBytes(150_000));
const checksum = `<oc:checksum>SHA256:${hash("sha256", content)}</oc:checksum>`;

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway();
});
afterAll(() => edge.stop());

/** Uploads `content` in two chunks, without stating a checksum. */
async function storeInChunks(account: SyncAccount, path: string): Promise<void> {
  const upload = `/remote.php/dav/uploads/${account.id}/transfer`;
  await account.status("MKCOL", upload);
  await account.status("PUT", `${upload}/1`, { body: content.slice(0, 70_000) });
  await account.status("PUT", `${upload}/2`, { body: content.slice(70_000) });
  await account.status("MOVE", `${upload}/.file`, { headers: { Destination: account.root + path } });
  expect((await account.files.stat({ path })).entry.sha256).toHaveLength(0);
}

const hashedCount = (): number => edge.commands.filter((kind) => kind === "saveVersionHash").length;

test("a file that was uploaded in parts gets its checksum in the first listing, once, and keeps its ETag", async () => {
  const [owner, viewer] = [await SyncAccount.create(edge), await SyncAccount.create(edge)];
  await storeInChunks(owner, "/big");
  await owner.files.copy({ path: "/big" }, { name: "copy" });
  await owner.share("/big", viewer);
  const [etags, countBefore] = [await owner.property("d:getetag"), hashedCount()];

  const shared = "/Shared with me/big";
  expect(await viewer.property("oc:checksums", shared, { Depth: "0" })).toEqual({ [shared]: checksum });
  expect(await owner.property("oc:checksums")).toEqual({ "/": undefined, "/big": checksum, "/copy": checksum });
  await owner.files.copy({ path: "/big" }, { name: "later" });
  expect((await owner.property("oc:checksums"))["/later"]).toBe(checksum);
  expect(hashedCount() - countBefore).toBe(2);
  expect((await owner.property("d:getetag"))["/big"]).toBe(etags["/big"]);
});

test("until the checksum is known, only desktop clients see a placeholder, and downloads never state it", async () => {
  const account = await SyncAccount.create(edge);
  await storeInChunks(account, "/big");
  const { read } = edge.bytes;
  edge.bytes.read = () => {
    throw new HoldfastError("unavailable", "The nodes are offline.");
  };
  const listed = [await account.property("oc:checksums", "", desktop), await account.property("oc:checksums")];
  edge.bytes.read = read;
  expect(listed.map((all) => all["/big"])).toEqual(["<oc:checksum>ADLER32:pending</oc:checksum>", undefined]);
  const { headers } = await account.send("HEAD", `${account.root}/big`, { headers: desktop });
  expect(headers.get("OC-Checksum")).toBeNull();
  expect((await account.property("oc:checksums", "", desktop))["/big"]).toBe(checksum);
});

test.each([
  new HoldfastError("dataLoss", "The content has been lost."),
  new HoldfastError("notFound", "A part of the upload is lost.", { reason: "NoSuchUpload" }),
])("an upload is deleted after the error $kind, so that the client sends its parts again", async (error) => {
  const account = await SyncAccount.create(edge);
  const upload = `/remote.php/dav/uploads/${account.id}/transfer`;
  await account.status("MKCOL", upload);
  await account.status("PUT", `${upload}/1`, { body: content });
  const { read } = edge.bytes;
  edge.bytes.read = () => {
    throw error;
  };
  const headers = { Destination: `${account.root}/big`, "OC-Checksum": `SHA256:${hash("sha256", content)}` };
  await account.status("MOVE", `${upload}/.file`, { headers });
  edge.bytes.read = read;
  expect(await account.status("PUT", `${upload}/2`, { body: content })).toBe(404);
});

test("a stated checksum that clients do not compare does not hide the SHA-256", async () => {
  const account = await SyncAccount.create(edge);
  await account.store("/file", content);
  await account.files.setAttributes({ path: "/file" }, { clientChecksums: "CRC32:1234" });
  expect((await account.property("oc:checksums"))["/file"]).toBe(checksum.replace("</", " CRC32:1234</"));
});

test("rclone gets a SHA-1, which is computed once and belongs to one version", async () => {
  const account = await SyncAccount.create(edge);
  const listed = async () => (await account.property("oc:checksums", "", { "User-Agent": "rclone/v1.60.1" }))["/file"];
  const countBefore = hashedCount();
  for (const text of ["pay 100", "pay 900"]) {
    await account.store("/file", text);
    const expected = `<oc:checksum>SHA1:${hash("sha1", text)}</oc:checksum>`;
    expect([await listed(), await listed()]).toEqual([expected, expected]);
  }
  expect(hashedCount() - countBefore).toBe(2);
});
