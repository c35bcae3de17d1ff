/** Reads a snapshot through WebDAV, S3 and the API, after all of its files have been changed. */
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { TransferService } from "@holdfast/proto/drive/v1/transfers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf, outcomeOf } from "../testing/connect-clients.ts";
import { DavClient } from "../testing/dav-client.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { connectS3, type S3Client } from "../testing/s3-client.ts";
import { servedMethods } from "./connect-routes.ts";

let http: HttpGateway;
let dav: DavClient;
let s3: S3Client;
let etag: string;
let fileId: bigint;

const tags = (value: string) => `<Tagging><TagSet><Tag><Key>k</Key><Value>${value}</Value></Tag></TagSet></Tagging>`;

beforeAll(async () => {
  http = await startHttpGateway();
  const s3Origin = await http.serveS3();
  const writer = await DavClient.create(http, http.caller);
  const s3Writer = await connectS3(http, s3Origin);
  for (const path of ["data", "data/sub", "data/sub/deep"]) await writer.send("MKCOL", `/dav/${path}`);
  for (const path of ["a.txt", "sub/deep/b.txt", "gone.txt"])
    await writer.send("PUT", `/dav/data/${path}`, {}, `old ${path}`);
  await s3Writer.send("PUT", "/data/object", { body: "old object" });
  await s3Writer.send("PUT", "/data/object?tagging", { body: tags("old") });
  etag = (await writer.send("GET", "/dav/data/a.txt")).headers.etag ?? "";
  const idOf = async (path: string) => (await writer.files().stat({ path })).entry.entryId;
  fileId = await idOf("/data/a.txt");

  const limits = { isReadOnly: true, pinnedAtMs: 0n };
  dav = await DavClient.create(http, http.caller, limits);
  s3 = await connectS3(http, s3Origin, { ...limits, name: "snapshot", folderId: await idOf("/data") });

  for (const name of ["a.txt", "canary.txt"]) await writer.send("PUT", `/dav/data/${name}`, {}, "canary");
  await writer.send("MOVE", "/dav/data/sub", { Destination: "/dav/canary" });
  await writer.send("DELETE", "/dav/data/gone.txt");
  await s3Writer.send("PUT", "/data/object", { body: "canary", headers: { "x-amz-tagging": "k=canary" } });
});
afterAll(() => http.stop());

const paths = ["", "a.txt", "gone.txt", "object", "sub/", "sub/deep/", "sub/deep/b.txt"];

test.each(["/dav", "/remote.php/webdav"])("WebDAV at %s shows the files as they were", async (top) => {
  const hrefs = async (depth: string, body?: string) => {
    const { text } = await dav.send("PROPFIND", `${top}/data/`, { Depth: depth }, body);
    expect(text).not.toContain("canary");
    return Array.from(text.matchAll(/href>[^<]*\/data\/([^<]*)</g), ([, path = ""]) => path).sort();
  };
  const oc = ["id", "favorite", "permissions", "size", "share-types", "checksums"]
    .map((name) => `<oc:${name}/>`)
    .join("");
  const named = `<propfind xmlns="DAV:" xmlns:oc="http://owncloud.org/ns"><prop><quota-used-bytes/><lockdiscovery/>${oc}</prop></propfind>`;
  expect([await hrefs("0"), await hrefs("1", named), await hrefs("infinity")]).toEqual([
    [""],
    paths.slice(0, 5),
    paths,
  ]);

  const get = (path: string, headers = {}) => dav.send("GET", `${top}/data/${path}`, headers);
  expect(await get("a.txt")).toMatchObject({ text: "old a.txt", headers: { etag } });
  expect(await get("gone.txt", { Range: "bytes=4-7" })).toMatchObject({ status: 206, text: "gone" });
  expect((await get("a.txt", { "If-None-Match": etag })).status).toBe(304);
  expect((await get("canary.txt")).status).toBe(404);
  expect((await dav.send("PUT", `${top}/data/a.txt`, {}, "x")).status).toBe(403);
});

test("S3 shows the objects as they were", async () => {
  expect((await s3.send("GET", "/")).all("Name")).toEqual(["data", "sub"]);
  for (const query of ["", "list-type=2", "versions"])
    expect((await s3.send("GET", `/data?${query}`)).all("Key")).toEqual(paths.slice(1));
  expect((await s3.send("GET", "/sub/deep/b.txt")).text).toBe("old sub/deep/b.txt");
  const object = await s3.send("GET", "/data/object", { headers: { range: "bytes=0-2" } });
  expect(object).toMatchObject({ status: 206, text: "old" });
  const unchanged = { headers: { "if-none-match": object.headers.etag ?? "" } };
  expect((await s3.send("HEAD", "/data/object", unchanged)).status).toBe(304);
  expect((await s3.send("GET", "/data/object?tagging")).all("Value")).toEqual(["old"]);
  const refused = [
    s3.send("GET", "/data/canary.txt"),
    s3.send("GET", "/canary"),
    s3.send("DELETE", "/data/a.txt"),
    s3.send("GET", "/data?uploads"),
  ];
  expect((await Promise.all(refused)).map(({ outcome }) => outcome)).toEqual([
    "404 NoSuchKey",
    "404 NoSuchBucket",
    "403 AccessDenied",
    "403 AccessDenied",
  ]);
});

test.each(["Mozilla/5.0 (Linux) mirall/3.16.7 (Nextcloud)", "Mozilla/5.0 (Android) Nextcloud-android/3.30.0"])(
  "the sync app %s is refused",
  async (userAgent) => {
    const answer = await dav.send("PROPFIND", "/remote.php/webdav/", { "User-Agent": userAgent, Depth: "1" });
    expect([answer.status, answer.text]).toEqual([403, expect.stringContaining("cannot be used to sync")]);
  },
);

test("the API refuses everything that would show the present", async () => {
  const allowed: string[] = [];
  for (const { method, requires } of servedMethods) {
    if (requires === "nobody") continue;
    const fields = { entryId: fileId, text: "canary" };
    const outcome = await outcomeOf(clientOf(http, method.parent, dav.password), method.localName, fields);
    if (outcome === "done") allowed.push(method.name);
  }
  // None of these methods reads anything but the snapshot.
  const contentMethods = ["GetFileBlocks", "GetFileHashes", "GetFileSha256", "GetFiles"];
  expect(allowed.sort()).toEqual(["GetEntry", ...contentMethods, "GetUsage", "ListFolder", "WhoAmI"]);
  const transfers = clientOf(http, TransferService, dav.password);
  const files = [{ entryId: fileId }];
  expect(Buffer.from((await transfers.getFiles({ files })).results[0]?.content ?? []).toString()).toBe("old a.txt");
  expect(await outcomeOf(transfers, "getFiles", { files, atMs: BigInt(Date.now()) })).toBe("denied");
  // The present content has only six bytes.
  expect((await transfers.getFileBlocks({ entryId: fileId, lengthBytes: 9 })).blocks).toHaveLength(1);
  const drive = clientOf(http, DriveService, dav.password);
  expect(await outcomeOf(drive, "getEntry", { entryId: fileId, atMs: BigInt(Date.now()) })).toBe("denied");
  expect(await drive.getUsage({})).toMatchObject({ usedBytes: 0n, freeBytes: 0n });
});

test("a snapshot must be read-only, and within the history", async () => {
  const create = (limits: object) => DavClient.create(http, http.caller, limits);
  await expect(create({ pinnedAtMs: 0n })).rejects.toThrow(/must be read-only/);
  await expect(create({ pinnedAtMs: 1n, isReadOnly: true })).rejects.toThrow(/History goes back only to/);
});
