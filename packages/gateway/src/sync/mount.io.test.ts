import { hash } from "node:crypto";
import { HoldfastError } from "@holdfast/base";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { SyncAccount } from "../testing/sync-account.ts";

let edge: HttpGateway;
let ann: SyncAccount;
beforeAll(async () => {
  edge = await startHttpGateway({ gateway: { segmentBytes: 65_536 } });
});
beforeEach(async () => {
  ann = await SyncAccount.create(edge);
});
afterAll(() => edge.stop());

const sha1 = (text: string) => `SHA1:${hash("sha1", text)}`;

describe("before the first listing", () => {
  test("the status and the check for a connection need no password", async () => {
    const status = await (await fetch(`${edge.origin}/status.php`)).json();
    expect(status).toMatchObject({ installed: true, maintenance: false, version: "32.0.0.0", productname: "Holdfast" });
    const check = await fetch(`${edge.origin}/index.php/204`, { redirect: "manual" });
    expect([check.status, await check.text()]).toEqual([204, ""]);
  });

  test.each(["/remote.php/dav", "/remote.php/dav/files/", "/remote.php/webdav/"])("%s asks for Basic", async (path) => {
    for (const method of ["HEAD", "PROPFIND"]) {
      const { status, headers } = await fetch(edge.origin + path, { method });
      expect([status, headers.get("www-authenticate")]).toEqual([401, expect.stringMatching(/^Basic /)]);
    }
    expect([await ann.status("HEAD", path), await ann.status("PROPFIND", path)]).toEqual([200, 207]);
  });

  test("OCS answers in the version and the format that is asked for", async () => {
    await ann.setQuota(1000);
    await ann.store("/a", "x".repeat(127));
    const quota = { free: 873, used: 127, total: 1000, relative: 12, quota: 1000 };
    const first = await ann.send("GET", "/ocs/v1.php/cloud/user?format=json");
    expect(await first.json()).toMatchObject({ ocs: { meta: { statuscode: 100 }, data: { id: ann.id, quota } } });
    const headers = { Accept: "application/json" };
    const second = await ann.send("GET", `/ocs/v2.php/cloud/users/${ann.id}`, { headers });
    expect(await second.json()).toMatchObject({ ocs: { meta: { statuscode: 200 }, data: { id: ann.id } } });
    const xml = await (await ann.send("GET", "/ocs/v2.php/cloud/capabilities")).text();
    expect(xml).toContain("<ocs><meta><status>ok</status><statuscode>200</statuscode>");
    expect(xml).toContain("<supportedTypes><element>SHA1</element>");
    expect((await fetch(`${edge.origin}/ocs/v1.php/cloud/user`)).status).toBe(401);
  });

  test.each([
    "/ocs/v2.php/apps/terms_of_service/terms",
    "/ocs/v1.php/apps/notifications/api/v2/notifications",
    "/index.php/core/wipe/check",
    "/index.php",
    "/remote.php/dav/calendars/",
    "/.well-known/openid-configuration",
    "/graph/v1.0/me/drives",
  ])("%s is a plain 404, also for what takes HTML", async (path) => {
    for (const method of ["GET", "POST"]) {
      const { status, headers } = await ann.send(method, path, { headers: { Accept: "text/html" } });
      expect([status, headers.get("content-type")]).toEqual([404, "application/xml; charset=utf-8"]);
    }
  });

  test("the account's own id and e-mail address are accepted, but another account's are not", async () => {
    const bob = await SyncAccount.create(edge);
    const { email } = ann.caller;
    const as = (name: string) => ({ headers: { Authorization: `Basic ${btoa(`${name}:${ann.password}`)}` } });
    for (const name of [ann.id, email, encodeURIComponent(email)])
      expect(await ann.status("PROPFIND", `/remote.php/dav/files/${name}`, as(email))).toBe(207);
    for (const name of [bob.id, bob.caller.email]) {
      expect(await ann.status("PROPFIND", ann.root, as(name))).toBe(401);
      expect(await ann.status("PUT", `/remote.php/dav/files/${name}/a`, { body: "a" })).toBe(403);
      expect(await ann.status("MKCOL", `/remote.php/dav/uploads/${name}/a`)).toBe(403);
      expect(await ann.status("GET", `/ocs/v2.php/cloud/users/${name}`)).toBe(403);
    }
    await ann.store("/a", "a");
    expect(await ann.status("MOVE", `${ann.root}/a`, { headers: { Destination: `${bob.root}/a` } })).toBe(403);
  });
});

describe("files", () => {
  test("id, ETag, times and checksum are the same in every answer, also after a rename", async () => {
    const headers = { "X-OC-Mtime": "1700000000.999", "X-OC-Ctime": "1600000000.5", "OC-Checksum": sha1("hello") };
    const put = await ann.send("PUT", `${ann.root}/a`, { body: "hello", headers });
    expect([put.status, put.headers.get("x-oc-mtime")]).toEqual([201, "accepted"]);
    const move = await ann.send("MOVE", "/remote.php/webdav/a", { headers: { Destination: `${ann.root}/b` } });
    const get = await ann.send("GET", `${ann.root}/b`);
    const listed = async (name: string) => (await ann.property(name))["/b"];
    const expected = [await listed("oc:id"), await listed("d:getetag")];
    expect(expected).toEqual([expect.stringMatching(/^[0-9]{8,}oc\w+$/), expect.stringMatching(/^"v\d+-c\w+"$/)]);
    for (const one of [put, move, get])
      expect([one.headers.get("oc-fileid"), one.headers.get("oc-etag")]).toEqual(expected);
    expect(get.headers.get("oc-checksum")).toBe(sha1("hello"));
    expect(await listed("oc:checksums")).toBe(`<oc:checksum>${sha1("hello")}</oc:checksum>`);
    expect(await listed("d:getlastmodified")).toBe("Tue, 14 Nov 2023 22:13:20 GMT");
    expect(await listed("nc:creation_time")).toBe("1600000000");
    expect(await ann.property("oc:size")).toEqual({ "/": "5", "/b": "5" });
    await ann.send("COPY", `${ann.root}/b`, { headers: { Destination: `${ann.root}/c`, "X-OC-Mtime": "86400" } });
    expect((await ann.property("d:getlastmodified"))["/c"]).toBe("Fri, 02 Jan 1970 00:00:00 GMT");
  });

  test.each([
    { "OC-Checksum": sha1("other") },
    { "OC-Checksum": `SHA256:${hash("sha256", "other")}` },
    { "OC-Checksum": "SHA256:1234" },
    { "OC-Checksum": `md5:${hash("md5", "other")}` },
    { "X-OC-Mtime": "yesterday" },
    { "OC-Chunked": "1" },
  ])("a file with %j is refused", async (headers) => {
    for (const body of ["small", "large".repeat(30_000)])
      expect(await ann.status("PUT", `${ann.root}/a`, { body, headers })).toBe(400);
    expect(await ann.read("/a")).toBeUndefined();
  });

  test.each([
    "Mozilla/5.0 (Linux) mirall/3.16.7 (Nextcloud)",
    "Mozilla/5.0 (Android) Nextcloud-android/3.34.1",
    "Mozilla/5.0 (iOS) Nextcloud-iOS/7.2.0",
  ])("a file that %s deletes stays in the trash, whatever its name is and whatever request follows", async (client) => {
    const headers = { "User-Agent": client };
    for (const name of ["notes.tmp", "plan"]) {
      await ann.send("PUT", `${ann.root}/${name}`, { body: "old", headers });
      await ann.send("DELETE", `${ann.root}/${name}`, { headers });
    }
    await ann.store("/plan", "another");
    const { entries } = await ann.api.listTrash({});
    expect(entries.map(({ name }) => name).toSorted()).toEqual(["notes.tmp", "plan"]);
  });

  test.each([
    { way: "one request", length: 5 },
    { way: "one long request", length: 150_000 },
    { way: "chunks", length: 5000 },
  ])("a desktop client's new file, sent in $way, does not replace another computer's", async ({ way, length }) => {
    const headers = { "User-Agent": "Mozilla/5.0 (Linux) mirall/3.7.3 (Nextcloud)" };
    const upload = async (body: string) => {
      if (way !== "chunks") return ann.status("PUT", `${ann.root}/minutes.txt`, { body, headers });
      const folder = `/remote.php/dav/uploads/${ann.id}/${body[0]}${body.length}`;
      await ann.status("MKCOL", folder, { headers });
      await ann.status("PUT", `${folder}/1`, { body, headers });
      return ann.status("MOVE", `${folder}/.file`, { headers: { ...headers, Destination: `${ann.root}/minutes.txt` } });
    };
    const first = "a".repeat(length);
    expect(await upload(first)).toBe(201);
    expect([await upload("b".repeat(length)), await upload("c".repeat(length + 1))]).toEqual([412, 412]);
    expect(await upload(first)).toBe(204);
    expect(await ann.read("/minutes.txt")).toBe(first);
  });

  test.each([
    ["Thu, 01 Jan 1970 00:00:00 GMT", "Thu, 01 Jan 1970 00:00:01 GMT"],
    ["Wed, 01 Jan 2200 00:00:00 GMT", "Sun, 07 Feb 2106 06:28:14 GMT"],
  ])("a file from %s is shown to desktop clients with a time that they can sync", async (stored, shown) => {
    const time = { "X-Modified-At-Ms": String(Date.parse(stored)), Authorization: `Bearer ${ann.password}` };
    await fetch(`${edge.origin}/api/v1/files?name=a`, { method: "PUT", body: "a", headers: time });
    const headers = { "User-Agent": "Mozilla/5.0 (Linux) mirall/3.7.3 (Nextcloud)" };
    expect(await (await ann.send("PROPFIND", `${ann.root}/a`, { headers })).text()).toContain(`modified>${shown}<`);
    expect((await ann.send("GET", `${ann.root}/a`, { headers })).headers.get("last-modified")).toBe(shown);
    expect((await ann.property("d:getlastmodified"))["/a"]).toBe(stored);
  });

  test.each([
    ["application/zip", 200, "application/zip"],
    ["application/x-tar, Application/ZIP;q=0.5", 200, "application/zip"],
    ["application/x-tar", 406, "application/xml"],
    ["application/tar", 406, "application/xml"],
    ["application/zip;q=0, */*", 200, "text/plain"],
    ["application/xml", 200, "text/plain"],
  ])("a GET of a folder that accepts %s gets %i and %s", async (accept, status, type) => {
    await ann.status("MKCOL", `${ann.root}/trip`);
    await ann.store("/trip/plan.txt", "By ferry");
    const answer = await ann.send("GET", `${ann.root}/trip`, { headers: { Accept: accept } });
    expect([answer.status, answer.headers.get("content-type")?.split(";")[0]]).toEqual([status, type]);
    expect(/^PK.*trip\/plan\.txt.*By ferry/s.test(await answer.text())).toBe(type === "application/zip");
  });

  test("the zip of the top folder contains only what a restricted app password may read", async () => {
    await ann.status("MKCOL", `${ann.root}/trip`);
    await Promise.all([ann.store("/trip/plan.txt", "By ferry"), ann.store("/wages.txt", "Secret")]);
    const zipOf = async (account: SyncAccount) =>
      (await account.send("GET", `${ann.root}/`, { headers: { Accept: "application/zip" } })).text();
    const folderId = (await ann.files.stat({ path: "/trip" })).entry.entryId;
    const [whole, restricted] = [await zipOf(ann), await zipOf(await ann.withPassword({ folderId }))];
    expect([whole, restricted].map((zip) => zip.match(/By ferry|Secret/g))).toEqual([
      ["By ferry", "Secret"],
      ["By ferry"],
    ]);
  });

  test("folders have a fingerprint before any restore, so that clients notice the first restore", async () => {
    expect((await ann.property("oc:data-fingerprint"))["/"]).toBe("0-c555555555555");
  });

  test("a checksum that can't be verified is not kept, and PATCH computes one", async () => {
    await ann.send("PUT", `${ann.root}/a`, { body: "hello", headers: { "OC-Checksum": "ADLER32:1" } });
    expect((await ann.property("oc:checksums"))["/a"]).toBe(
      `<oc:checksum>SHA256:${hash("sha256", "hello")}</oc:checksum>`,
    );
    const { status, headers } = await ann.send("PATCH", `${ann.root}/a`, { headers: { "X-Recalculate-Hash": "sha1" } });
    expect([status, headers.get("oc-checksum")]).toEqual([204, sha1("hello")]);
    expect(await ann.status("PATCH", `${ann.root}/a`, { body: "x" })).toBe(400);
  });

  test.each([
    ["Mozilla/5.0 (Linux) mirall/3.16.7 (Nextcloud)", "unavailable", 423],
    ["Mozilla/5.0 (Linux) mirall/5.3.2 (ownCloud)", "tooBusy", 423],
    ["Mozilla/5.0 (Android) Nextcloud-android/3.34.1", "tooBusy", 503],
    ["Mozilla/5.0 (Android) Nextcloud-android/3.34.1", "dataLoss", 503],
    ["rclone/v1.75.2", "unavailable", 503],
  ] as const)("%s gets trouble of the kind %s as %i", async (client, kind, status) => {
    const { sessions } = edge.gateway;
    const authorise = sessions.authorise.bind(sessions);
    onTestFinished(() => void Object.assign(sessions, { authorise }));
    Object.assign(sessions, { authorise: () => Promise.reject(new HoldfastError(kind, "Trouble.")) });
    expect(await ann.status("PUT", `${ann.root}/a`, { body: "a", headers: { "User-Agent": client } })).toBe(status);
  });
});

describe("chunked uploads", () => {
  const folder = () => `/remote.php/dav/uploads/${ann.id}/transfer-1`;
  const finish = (headers: Record<string, string> = {}, to = `${ann.root}/big`) =>
    ann.send("MOVE", `${folder()}/.file`, { headers: { Destination: to, ...headers } });
  async function upload(chunks: Record<string, string>, headers: Record<string, string> = {}): Promise<void> {
    expect(await ann.status("MKCOL", folder(), { headers })).toBe(201);
    const sent = Object.entries(chunks).map(([name, body]) => ann.status("PUT", `${folder()}/${name}`, { body }));
    expect(new Set(await Promise.all(sent))).toEqual(new Set([201]));
  }
  const long = "L".repeat(150_000);

  test.each([
    ["numbers without zeros", Object.fromEntries(Array.from("abcdefghijk", (letter, at) => [at + 1, letter]))],
    ["numbers from 0 with an empty last chunk", { 0: "a", 1: long, 2: "" }],
    ["offsets", { "0000000000000000": "abc", "0000000000000003": long, "0000000000150003": "z" }],
    ["ranges", { "000000000000000-000000000149999": long, "000000000150000-000000000150001": "yz" }],
  ])("chunks named by %s become one file", async (_kind, chunks) => {
    await upload(chunks);
    const whole = Object.values(chunks).join("");
    const { status, headers } = await finish({ "OC-Checksum": sha1(whole), "X-OC-Ctime": "1600000000" });
    expect((await ann.property("nc:creation_time"))["/big"]).toBe("1600000000");
    expect([status, headers.get("oc-fileid")]).toEqual([201, (await ann.property("oc:id"))["/big"]]);
    expect(headers.get("etag")).toBe((await ann.property("d:getetag"))["/big"]);
    expect(sha1((await ann.read("/big")) ?? "")).toBe(sha1(whole));
    expect(await ann.status("PROPFIND", folder())).toBe(404);
  });

  test("an upload without chunks stores an empty file, unless a size was announced", async () => {
    await upload({ 1: "a" }, { "OC-Total-Length": "1" });
    await ann.status("DELETE", `${folder()}/1`);
    expect([(await finish()).status, await ann.read("/big")]).toEqual([400, undefined]);
    await ann.status("DELETE", folder());
    await ann.status("MKCOL", folder());
    expect([(await finish()).status, await ann.read("/big")]).toEqual([201, ""]);
  });

  test("a missing chunk prevents the file, and another gateway lists the stored chunks and accepts the rest", async () => {
    await upload({ "00001": "aa", "00003": "c" });
    expect([(await finish()).status, (await finish({ "OC-Total-Length": "5" })).status]).toEqual([400, 400]);
    expect(await ann.read("/big")).toBeUndefined();
    const origin = await edge.serveSecond();
    expect(await ann.status("MKCOL", folder(), { origin })).toBe(405);
    const listing = await (await ann.send("PROPFIND", folder(), { origin, headers: { Depth: "1" } })).text();
    const lengths = [...listing.matchAll(/transfer-1\/(\w+)<.*?getcontentlength>(\d+)/g)].map((one) => one.slice(1));
    expect(lengths.join(" ")).toBe("00001,2 00003,1");
    expect(await ann.status("DELETE", `${folder()}/00003`, { origin })).toBe(204);
    expect(await ann.status("PUT", `${folder()}/00002`, { origin, body: "bbb" })).toBe(201);
    expect((await finish({ "OC-Total-Length": "5" })).status).toBe(201);
    expect(await ann.read("/big")).toBe("aabbb");
  });

  test("conditions refer to the destination, and a repeated MOVE creates no second version", async () => {
    await ann.store("/big", "first");
    const stale = (await ann.property("d:getetag"))["/big"] ?? "";
    await upload({ 1: "third" });
    await ann.store("/big", "second");
    for (const headers of [{ "If-Match": stale }, { If: `<${ann.root}/big> ([${stale}])` }, { Overwrite: "F" }])
      expect((await finish(headers)).status).toBe(412);
    const headers = { "If-Match": (await ann.property("d:getetag"))["/big"] ?? "", "OC-Checksum": sha1("third") };
    const [first, again] = [await finish(headers), await finish(headers)];
    expect([first.status, again.status, again.headers.get("etag")]).toEqual([204, 204, first.headers.get("etag")]);
    expect((await finish({ "OC-Checksum": sha1("fourth") })).status).toBe(404);
  });

  test("a lock on the destination blocks the MOVE, unless the request has the token", async () => {
    await ann.store("/big", "first");
    const { lock } = await ann.files.locks.lock({ path: "/big" });
    await upload({ 1: "second" });
    expect((await finish()).status).toBe(423);
    expect((await finish({ If: `<${ann.root}/big> (<${lock.token}>)` })).status).toBe(204);
  });

  test("a missing folder gets 409 unless it is to be created, and a wrong checksum deletes the upload", async () => {
    await upload({ 1: "a" }, { Destination: `${ann.root}/new/big` });
    expect((await finish({}, `${ann.root}/new/big`)).status).toBe(409);
    expect((await finish({ "X-NC-WebDAV-Auto-Mkcol": "1" }, `${ann.root}/new/big`)).status).toBe(201);
    await upload({ 1: "a" });
    expect((await finish({ "OC-Checksum": sha1("b") })).status).toBe(400);
    expect([await ann.status("PROPFIND", folder()), await ann.read("/big")]).toEqual([404, undefined]);
  });

  test("the same upload name is a separate upload for another account or another restricted app password", async () => {
    await upload({ 1: "a" });
    const bob = await SyncAccount.create(edge);
    expect(await bob.status("PROPFIND", folder().replace(ann.id, bob.id))).toBe(404);
    expect(await (await ann.withPassword({})).status("DELETE", folder())).toBe(404);
    expect(await (await ann.withPassword({ isReadOnly: true })).status("MKCOL", `${folder()}b`)).toBe(403);
    expect(await (await ann.send("PROPFIND", folder().replace("transfer-1", ""))).text()).toContain("/transfer-1/");
  });

  test("the destination's quota applies, and an upload is refused as early as possible", async () => {
    await ann.setQuota(10);
    await ann.store("/a", "123456");
    const toOwn = { Destination: `${ann.root}/big`, "OC-Total-Length": "5" };
    expect(await ann.status("MKCOL", folder(), { headers: toOwn })).toBe(507);
    expect(await ann.status("MKCOL", folder(), { headers: { "OC-Total-Length": "11" } })).toBe(507);
    await upload({ 1: "12345" });
    expect(await ann.status("PUT", `${folder()}/2`, { body: long })).toBe(507);
    expect((await finish()).status).toBe(507);
    const bob = await SyncAccount.create(edge);
    await bob.store("/Roomy/a", "a");
    await bob.share("/Roomy", ann);
    expect(await ann.status("PUT", `${folder()}/2`, { body: long })).toBe(201);
    expect((await finish({}, `${ann.root}/Shared%20with%20me/Roomy/big`)).status).toBe(201);
  });
});
