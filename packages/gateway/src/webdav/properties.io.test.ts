/** PROPFIND and PROPPATCH. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { HoldfastError } from "@holdfast/base";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { DavClient, listedIn } from "../testing/dav-client.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

let edge: HttpGateway;
let dav: DavClient;

beforeAll(async () => void (edge = await startHttpGateway()));
beforeEach(async () => void (dav = await DavClient.create(edge)));
afterEach(() => void vi.restoreAllMocks());
afterAll(() => edge.stop());

const put = (path: string, text = "") => dav.send("PUT", path, {}, text);
const hrefsAt = async (path: string, headers = {}) =>
  (await dav.list(path, undefined, headers)).map(({ href }) => href);
const patch = async (path: string, inner: string) =>
  listedIn(
    await dav.send("PROPPATCH", path, {}, `<propertyupdate xmlns="DAV:" xmlns:z="Z">${inner}</propertyupdate>`),
  )[0];

test("a listing has the exact type, paths as hrefs, and the ETags of PUT and GET", async () => {
  const { etag } = (await put("/dav/a.txt", "text")).headers;
  const answer = await dav.send("PROPFIND", "/dav", { Depth: "1", "Content-Type": "application/octet-stream" });
  expect(answer.headers["content-type"]).toBe("application/xml; charset=utf-8");
  const { headers } = await dav.send("GET", "/dav/a.txt");
  const values = { getetag: etag, getcontentlength: "4", getlastmodified: headers["last-modified"], resourcetype: "" };
  expect(listedIn(answer)).toMatchObject([{ href: "/dav/" }, { href: "/dav/a.txt", values }]);
  expect([headers.etag, await hrefsAt("/dav/a.txt")]).toEqual([etag, ["/dav/a.txt"]]);
});

test("a listing without Depth covers the whole tree", async () => {
  for (const path of ["/dav/a", "/dav/a/b"]) await dav.send("MKCOL", path);
  await put("/dav/a/b/c");
  const whole = listedIn(await dav.send("PROPFIND", "/dav/a")).map(({ href }) => href);
  expect([whole, await hrefsAt("/dav/a", { Depth: "0" })]).toEqual([
    ["/dav/a/", "/dav/a/b/", "/dav/a/b/c"],
    ["/dav/a/"],
  ]);
  expect([await dav.status("PROPFIND", "/dav/a", { Depth: "2" }), await dav.status("PROPFIND", "/dav/z")]).toEqual([
    400, 404,
  ]);
});

test("every name is listed, and its href leads to its file", async () => {
  const names = ["a&b<c>'\"", "100% #1?", "back\\slash", " space ", "no XML \uffff", "日本😀"];
  for (const name of names) await put(`/dav/${encodeURIComponent(name)}`, name);
  const contents = await Promise.all((await hrefsAt("/dav/")).slice(1).map((href) => dav.read(href)));
  expect(new Set(contents)).toEqual(new Set(names));
});

test("missing properties follow the found properties with status 404, unless the client prefers a minimal response", async () => {
  const asked = '<prop><getcontentlength/><resourcetype/><other xmlns="Z"/></prop>';
  const [folder] = await dav.list("/dav/", asked);
  expect(Object.entries(folder?.statuses ?? {}).join()).toBe("resourcetype,200,getcontentlength,404,other,404");
  expect((await dav.list("/dav/", asked, { Prefer: "return=minimal" }))[0]?.statuses).toEqual({ resourcetype: 200 });
});

test("allprop has the dead properties, and the quota only with include; propname has no values", async () => {
  await put("/dav/a", "12345");
  await patch("/dav/", '<set><prop xml:lang="de"><z:colour>grün</z:colour></prop></set>');
  const [all] = await dav.list("/dav/", "<allprop/>");
  expect(all?.values).toMatchObject({ colour: "grün", supportedlock: expect.stringContaining("shared") });
  expect(all?.values).not.toHaveProperty("quota-used-bytes");
  const [more] = await dav.list("/dav/", "<allprop/><include><quota-used-bytes/></include>");
  expect(more?.values).toMatchObject({ colour: "grün", "quota-used-bytes": "5" });
  const [names] = await dav.list("/dav/", "<propname/>");
  expect(names?.values).toMatchObject({ colour: "", getetag: "", "quota-available-bytes": "" });
  expect((await dav.send("PROPFIND", "/dav/", { Depth: "0" })).text).toContain('xml:lang="de">grün<');
});

test("PROPPATCH sets all or nothing, and leaves the ETag alone", async () => {
  const { etag } = (await put("/dav/a")).headers;
  const [set, tooLong] = ["<z:colour>red</z:colour>", `<z:text>${"a".repeat(40_000)}</z:text>`];
  const statusesWith = async (other: string) =>
    (await patch("/dav/a", `<set><prop>${set}${other}</prop></set>`))?.statuses;
  expect(await statusesWith("<getetag>1</getetag>")).toEqual({ colour: 424, getetag: 403 });
  expect(await statusesWith("<lastmodified>soon</lastmodified>")).toEqual({ colour: 424, lastmodified: 409 });
  expect(await statusesWith(tooLong)).toEqual({ colour: 507, text: 507 });
  expect((await dav.list("/dav/a"))[0]?.values).not.toHaveProperty("colour");
  expect(await statusesWith("<lastmodified>1000000000</lastmodified>")).toEqual({ colour: 200, lastmodified: 200 });
  const values = { colour: "red", getetag: etag, getlastmodified: "Sun, 09 Sep 2001 01:46:40 GMT" };
  expect((await dav.list("/dav/"))[1]).toMatchObject({ values });
});

test.each(["PROPFIND", "PROPPATCH", "LOCK"])(
  "%s refuses XML that is malformed, too large or of the wrong type",
  async (method) => {
    const bodies = {
      "<propfind": 400,
      '<!DOCTYPE a><a xmlns="DAV:"/>': 400,
      '<a xmlns="DAV:"/>': 400,
      [" ".repeat(300_000)]: 413,
    };
    for (const [body, status] of Object.entries(bodies))
      expect(await dav.status(method, "/dav/a", {}, body)).toBe(status);
    expect(await hrefsAt("/dav/")).toEqual(["/dav/"]);
  },
);

/** Asks for properties that make the answer for each entry 100 kB long. */
const wide = `<propfind xmlns="DAV:"><prop>${Array.from({ length: 250 }, (_, number) => `<n${number}${"n".repeat(400)}/>`).join("")}</prop></propfind>`;

/** Runs `instead` when the second folder would be listed. */
function atSecondListing(instead: () => Promise<void>): void {
  const { listFolder } = edge.masters.queries;
  let count = 0;
  vi.spyOn(edge.masters.queries, "listFolder").mockImplementation(async (request, scope) => {
    if (++count === 2) await instead();
    return listFolder(request, scope);
  });
}

test("a listing that fails returns an error or, if it has already begun, is cut off without closing its XML", async () => {
  await dav.send("MKCOL", "/dav/box");
  await put("/dav/box/a");
  const fail = () => Promise.reject(new HoldfastError("unavailable", "No leader."));
  atSecondListing(fail);
  expect(await dav.status("PROPFIND", "/dav/")).toBe(503);
  vi.restoreAllMocks();
  const begun = Promise.withResolvers<void>();
  atSecondListing(() => begun.promise.then(fail));
  const [response] = (await once(dav.open("PROPFIND", "/dav/").end(wide), "response")) as [IncomingMessage];
  begun.resolve();
  let text = "";
  await expect(
    once(
      response.on("data", (piece) => (text += piece)),
      "end",
    ),
  ).rejects.toThrow("aborted");
  expect([response.statusCode, text.includes("</d:multistatus>")]).toEqual([207, false]);
});

test("a file that moves while a tree is being listed is not skipped", async () => {
  await dav.send("MKCOL", "/dav/box");
  await put("/dav/box/a");
  atSecondListing(async () => void (await dav.files().move({ path: "/box/a" }, { parent: { path: "/" } })));
  expect(await hrefsAt("/dav/", { Depth: "infinity" })).toEqual(["/dav/", "/dav/box/", "/dav/a"]);
});

test("a listing waits for a client that does not read", async () => {
  await Promise.all(
    Array.from({ length: 400 }, (_, name) => dav.files().mkdir({ parent: { id: 0n }, name: `${name}` })),
  );
  const [response] = (await once(dav.open("PROPFIND", "/dav/").end(wide), "response")) as [IncomingMessage];
  const [{ socket } = expect.unreachable()] = edge.requests;
  await expect.poll(() => socket.writableLength).toBeGreaterThan(250_000);
  expect(socket.writableLength).toBeLessThan(1_000_000);
  let sizeBytes = 0;
  await once(
    response.on("data", (piece: Buffer) => (sizeBytes += piece.length)),
    "end",
  );
  expect(sizeBytes).toBeGreaterThan(40_000_000);
});
