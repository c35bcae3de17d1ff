import { mkdir, mkdtemp, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { sendRaw } from "./testing/raw-http.ts";

let edge: HttpGateway;
let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "holdfast-page-"));
  await mkdir(join(directory, "page/assets/de"), { recursive: true });
  await writeFile(join(directory, "secret.txt"), "secret");
  await writeFile(join(directory, "page/index.html"), "<!doctype html>drive");
  await writeFile(join(directory, "page/link.html"), "<!doctype html>link");
  await writeFile(join(directory, "page/assets/app-1a2b.js"), "script()");
  await writeFile(join(directory, "page/assets/app-1a2b.js.gz"), gzipSync("script()"));
  await writeFile(join(directory, "page/assets/frame.html"), "<!doctype html>frame");
  await mkdir(join(directory, "page/help/how-to"), { recursive: true });
  await writeFile(join(directory, "page/help/index.html"), "contents");
  await writeFile(join(directory, "page/help/not-found.html"), "no such page");
  await writeFile(join(directory, "page/help/how-to/share.html"), '<a href="/help/">');
  await writeFile(join(directory, "page/index.de.html"), "<!doctype html>Datei");
  await writeFile(join(directory, "page/assets/text-3c4d.js"), "english()");
  await writeFile(join(directory, "page/assets/de/text-3c4d.js"), "german()");
  edge = await startHttpGateway({ http: { webDirectory: join(directory, "page") } });
});
afterAll(async () => {
  await edge.stop();
  await rm(directory, { recursive: true });
});

const get = async (path: string, headers: Record<string, string> = {}): Promise<Response> =>
  fetch(edge.origin + path, { headers });

test("the web app is served at each of its URLs, with a strict content security policy", async () => {
  for (const path of ["/", "/f/12", "/signin", "/setup?token=x", "/trash/", "/admin/machines/attic.lan"]) {
    const response = await get(path, { Accept: "text/html" });
    expect([response.status, await response.text()]).toEqual([200, "<!doctype html>drive"]);
    expect(response.headers.get("content-type")).toBe("text/html; charset=utf-8");
    expect(response.headers.get("cache-control")).toBe("no-cache");
    expect(response.headers.get("content-security-policy")).toMatch(/script-src 'self';.*frame-ancestors 'none'/);
    expect(response.headers.get("referrer-policy")).toBe("no-referrer");
    expect(response.headers.get("x-content-type-options")).toBe("nosniff");
    // This header is sent only to browsers that would obey it.
    expect(response.headers.get("cross-origin-opener-policy")).toBeNull();
    const secure = await get(path, { Accept: "text/html", "Sec-Fetch-Site": "none" });
    expect(secure.headers.get("cross-origin-opener-policy")).toBe("same-origin");
  }
});

test("the language of the request selects the HTML file, and languages share the files without messages", async () => {
  const english = await get("/", { "Accept-Language": "de", Cookie: "holdfast-language=en" });
  expect(await english.text()).toBe("<!doctype html>drive");
  const german = await get("/", { "Accept-Language": "de-AT", "If-None-Match": english.headers.get("etag") ?? "" });
  expect(await german.text()).toBe("<!doctype html>Datei");
  expect(german.headers.get("vary")).toBe("Accept-Language, Cookie");
  expect(await (await get("/assets/de/text-3c4d.js")).text()).toBe("german()");
  expect(await (await get("/assets/de/app-1a2b.js")).text()).toBe("script()");
});

test("a browser gets the page of an upgrade, even if that page has the same size and modification time", async () => {
  const file = join(directory, "page/link.html");
  // A release that is built without Git dates all of its files to 1970.
  const install = (script: string) => writeFile(file, `<script src="${script}">`).then(() => utimes(file, 0, 0));
  await install("1a2b.js");
  const cached = { "If-None-Match": (await get("/link.html")).headers.get("etag") ?? "" };
  expect((await get("/link.html", cached)).status).toBe(304);
  await install("3c4d.js");
  expect(await (await get("/link.html", cached)).text()).toBe('<script src="3c4d.js">');
});

test("the document frame is sandboxed even when it is opened directly, and may load nothing", async () => {
  const { headers } = await get("/assets/frame.html");
  const policy = headers.get("content-security-policy");
  expect(policy).toMatch(/^sandbox allow-scripts; default-src 'none';.*frame-ancestors 'self'$/);
  expect(policy).not.toMatch(/-src[^;]*('self'|http|\*)/);
  expect(headers.get("x-frame-options")).toBeNull();
});

test("an unknown URL returns 404, with the web app for browsers and with an error for other clients and below the API", async () => {
  const browser = { Accept: "text/html,*/*;q=0.8", "If-None-Match": "*" };
  for (const path of ["/nowhere", "/f", "/f/12/more", "/admin/nothing", "/report.pdf"]) {
    const response = await get(path, browser);
    expect([path, response.status, await response.text()]).toEqual([path, 404, "<!doctype html>drive"]);
  }
  for (const response of [await get("/nowhere"), await get("/api/v1/nowhere", { ...browser, ...edge.bearer })])
    expect([response.status, await response.json()]).toMatchObject([404, { kind: "notFound" }]);
});

test("serves the documentation without a sign-in, with links that work below any path", async () => {
  const redirect = await fetch(`${edge.origin}/help`, { redirect: "manual" });
  expect([redirect.status, redirect.headers.get("location")]).toEqual([308, "help/"]);
  expect(await (await get("/help/")).text()).toBe("contents");
  expect(await (await get("/help/how-to/share")).text()).toBe('<a href="../../help/">');
  expect((await get("/help/how-to/missing")).status).toBe(404);
});

test("a documentation URL may end in a slash, and an unknown one gets the documentation's own error page", async () => {
  expect((await get("/help/how-to/share/")).url).toBe(`${edge.origin}/help/how-to/share`);
  const unknown = await get("/help/how-to/missing", { Accept: "text/html" });
  expect([unknown.status, await unknown.text()]).toEqual([404, "no such page"]);
});

test("hashed assets are cached forever and sent compressed", async () => {
  const plain = await get("/assets/app-1a2b.js", { "Accept-Encoding": "identity" });
  expect({ text: await plain.text(), cache: plain.headers.get("cache-control") }).toEqual({
    text: "script()",
    cache: "public, max-age=31536000, immutable",
  });
  const raw = await sendRaw(
    edge.port,
    "GET /assets/app-1a2b.js HTTP/1.1\r\nHost: x\r\nAccept-Encoding: br, gzip\r\nConnection: close\r\n\r\n",
  );
  const [head = "", body = ""] = raw.split("\r\n\r\n");
  expect(head).toContain("Content-Encoding: gzip");
  expect(gunzipSync(Buffer.from(body, "latin1")).toString()).toBe("script()");
  const tag = plain.headers.get("etag") ?? "";
  expect((await get("/assets/app-1a2b.js", { "If-None-Match": tag })).status).toBe(304);
  expect(
    (
      await fetch(`${edge.origin}/assets/app-1a2b.js`, { method: "HEAD", headers: { "Accept-Encoding": "identity" } })
    ).headers.get("content-length"),
  ).toBe("8");
});

test.each([
  "/../secret.txt",
  "/..%2fsecret.txt",
  "/%2e%2e/secret.txt",
  "/assets/../../secret.txt",
  "/assets/..%5c..%5csecret.txt",
  "//etc/passwd.txt",
  "/%00.txt",
  "/%ff.txt",
  "/assets/missing.js",
])("%s is not found", async (path) => {
  const answer = await sendRaw(edge.port, `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`);
  expect(answer).toMatch(/^HTTP\/1.1 40[04]/);
  expect(answer).not.toContain("secret\n");
});

test("the web app returns an error until it is built, and is served afterwards", async () => {
  const target = join(directory, "later");
  const later = await startHttpGateway({ http: { webDirectory: target } });
  const before = await fetch(`${later.origin}/`);
  expect({ status: before.status, body: await before.json() }).toMatchObject({
    status: 503,
    body: { kind: "unavailable" },
  });
  await mkdir(target);
  await writeFile(join(target, "index.html"), "built");
  let text = "";
  while (text !== "built") text = await (await fetch(`${later.origin}/`)).text();
  await later.stop();
});

test.each([
  ["gzip;q=0.5", "gzip"],
  ["gzip;q=0", null],
  ["gzip; q=0.0, identity", null],
])("Accept-Encoding: %s gets the encoding %s", async (accepted, encoding) => {
  const { headers } = await get("/assets/app-1a2b.js", { "Accept-Encoding": accepted });
  expect(headers.get("content-encoding")).toBe(encoding);
});
