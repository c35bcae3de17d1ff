import { expect, test } from "vitest";
import { cacheName, isOtherSite, isSandboxed, kindOfRequest, sliceFor, storedPageOf } from "./worker-rules.ts";

const appUrl = "https://example.org/drive/";

test.each([
  ["GET", "", "document", "page"],
  ["GET", "f/2?preview=7", "document", "page"],
  ["GET", "assets/de/abc.js", "script", "asset"],
  ["GET", "stored/files/7/9", "video", "keptFile"],
  ["GET", "stored/decrypted/0a1b", "iframe", "decrypted"],
  ["GET", "stored/assets/frame-1/frame.html", "iframe", "storedAsset"],
  ["POST", "share-target", "document", "share"],
  ["POST", "share-target", "iframe", undefined],
  ["POST", "share-target", "", undefined],
  ["GET", "s/token", "document", undefined],
  ["GET", "help/", "document", undefined],
  ["GET", "other-app/", "document", undefined],
  ["GET", "../assets/abc.js", "script", undefined],
  ["GET", "api/v1/files/7/content", "document", undefined],
  ["PUT", "api/v1/files?name=a", "", undefined],
  ["PROPFIND", "", "", undefined],
])("%s %s for the destination '%s' is answered as %s", (method, path, destination, kind) => {
  expect(kindOfRequest({ url: new URL(path, appUrl).href, method, destination }, appUrl)).toBe(kind);
});

test("the stored page has absolute URLs, and loads nothing that is not stored", () => {
  const html = '<html><script src="./theme.js" data-admin-files="a.js"></script><link href="./assets/a.css">';
  expect(storedPageOf(html, "/drive/")).toBe(
    '<html data-stored><script src="/drive/stored/theme.js"></script><link href="/drive/assets/a.css">',
  );
});

test.each([
  [null, 200, 0, 10, undefined],
  ["bytes=2-4", 206, 2, 5, "bytes 2-4/10"],
  ["bytes=8-99", 206, 8, 10, "bytes 8-9/10"],
  ["bytes=10-", 416, 0, 0, "bytes */10"],
])("the range %s of ten bytes gets the status %i", (header, status, start, end, contentRange) => {
  expect(sliceFor(header, 10)).toEqual({ status, start, end, contentRange });
});

test("only a policy with the frame's exact sandbox counts as isolation", () => {
  const policies = ["sandbox allow-scripts; default-src 'none'", "sandbox allow-scripts allow-same-origin", "", null];
  expect(policies.map(isSandboxed)).toEqual([true, false, false, false]);
});

test("a share from another app or from the web app itself does not come from another site", () => {
  const sources = ["https://evil.example/", "https://example.org", "android-app://photos/", "null", "", null];
  expect(sources.filter((source) => isOtherSite(source, appUrl))).toEqual(["https://evil.example/"]);
});

test("the caches of an app at the root do not include those of an app below it", () => {
  expect(cacheName("/drive/", "files").startsWith(cacheName("/", ""))).toBe(false);
});
