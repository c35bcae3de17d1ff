import { contentDisposition, inlinePolicyOf, parseRange } from "@holdfast/base";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { evaluateConditions } from "./headers/conditional.ts";
import { contentTypeOf } from "./headers/content-type.ts";
import { sessionCookies } from "./headers/cookies.ts";
import { mayChangeState } from "./same-origin.ts";

describe("ranges", () => {
  test("a parsed range is always within the file", () => {
    fc.assert(
      fc.property(
        fc.nat(1000),
        fc.oneof(fc.nat(2000), fc.constant("")),
        fc.oneof(fc.nat(2000), fc.constant("")),
        (size, first, last) => {
          const requested = parseRange(`bytes=${first}-${last}`, size);
          if (requested.kind !== "part") return;
          expect(requested.range.lengthBytes).toBeGreaterThan(0);
          expect(requested.range.offsetBytes).toBeGreaterThanOrEqual(0);
          expect(requested.range.offsetBytes + requested.range.lengthBytes).toBeLessThanOrEqual(size);
        },
      ),
    );
  });
  test("an empty file has no satisfiable range", () => {
    expect(["bytes=0-", "bytes=-1", "bytes=0-0"].map((header) => parseRange(header, 0).kind)).toEqual([
      "unsatisfiable",
      "unsatisfiable",
      "unsatisfiable",
    ]);
    expect(parseRange(undefined, 0)).toEqual({ kind: "whole" });
  });
  test("very large numbers are handled", () => {
    expect(parseRange("bytes=0-99999999999999999999999", 10)).toEqual({
      kind: "part",
      range: { offsetBytes: 0, lengthBytes: 10 },
    });
    expect(parseRange("bytes=99999999999999999999999-", 10)).toEqual({ kind: "unsatisfiable" });
  });
});

test("any name is encoded in printable ASCII and can be decoded", () => {
  fc.assert(
    fc.property(fc.string({ unit: "grapheme", minLength: 1, maxLength: 100 }), (name) => {
      const value = contentDisposition("attachment", name);
      expect(value).toMatch(/^[ -~]+$/);
      const extended = value.slice(value.indexOf("UTF-8''") + 7);
      expect(decodeURIComponent(extended)).toBe(name.toWellFormed());
      expect(value).toMatch(/^attachment; filename="[^"\\]*"; filename\*=UTF-8''[A-Za-z0-9!#$&+.^_`|~%-]*$/);
    }),
  );
});

test("content types depend only on the file extension", () => {
  expect(
    ["a.PDF", "b.html", "noextension", ".html", "x.constructor", "photo.JPEG", "a.ts", "b.epub"].map(contentTypeOf),
  ).toEqual([
    "application/pdf",
    "text/html; charset=utf-8",
    "application/octet-stream",
    "application/octet-stream",
    "application/octet-stream",
    "image/jpeg",
    "text/plain; charset=utf-8",
    "application/epub+zip",
  ]);
  expect(
    ["image/svg+xml", "text/html; charset=utf-8", "application/octet-stream"].every((type) =>
      inlinePolicyOf(type).startsWith("sandbox"),
    ),
  ).toBe(true);
});

test("conditional headers are evaluated against the ETag", () => {
  const none = { ifMatch: undefined, ifNoneMatch: undefined, ifRange: undefined };
  expect(evaluateConditions(none, `"v1"`)).toBe("go");
  expect(evaluateConditions({ ...none, ifNoneMatch: "*" }, `"v1"`)).toBe("notModified");
  expect(evaluateConditions({ ...none, ifMatch: `W/"v1"` }, `"v1"`)).toBe("failed");
  expect(evaluateConditions({ ...none, ifMatch: `"v0", "v1"` }, `"v1"`)).toBe("go");
});

test("the cookie is found among others, and only under its own name", () => {
  const anyWay = sessionCookies({ basePath: "/", isAlwaysSecure: false });
  const secure = sessionCookies({ basePath: "/", isAlwaysSecure: true });
  expect(anyWay.read("a=1; holdfast-sid=token; b=2")).toEqual({ token: "token", isSecure: false });
  expect(anyWay.read("xholdfast-sid=token")).toBeUndefined();
  expect(anyWay.read("holdfast-sid=old; __Host-sid=token")).toEqual({ token: "token", isSecure: true });
  expect(secure.read("holdfast-sid=token")).toBeUndefined();
  expect(secure.read("__Host-sid=token")?.token).toBe("token");
  const below = sessionCookies({ basePath: "/drive/", isAlwaysSecure: true });
  expect(below.storeSession({ token: "t", isSecure: true }, 1000)).toBe(
    "__Secure-sid=t; Max-Age=1; Path=/drive/; HttpOnly; SameSite=Strict; Secure",
  );
});

test("another host in the same domain cannot inject the single sign-on cookie", () => {
  const secure = sessionCookies({ basePath: "/", isAlwaysSecure: true });
  const given = secure.storeJourney({ token: "t", isSecure: true });
  expect(given).toBe("__Host-sign-in=t; Max-Age=600; Path=/; HttpOnly; SameSite=Lax; Secure");
  expect([given, "holdfast-sign-in=planted"].map((header) => secure.readJourney(header))).toEqual(["t", undefined]);
});

test("only same-origin requests and requests without cookies may change data", () => {
  const page = { method: "POST", origin: undefined, secFetchSite: undefined, isMarked: false, hasCookie: true };
  const verdict = (claims: Partial<Parameters<typeof mayChangeState>[0]>): boolean =>
    mayChangeState({ ...page, ...claims }, ["http://drive:8080"]);
  expect(verdict({ secFetchSite: "same-origin", origin: "http://anything" })).toBe(true);
  expect(verdict({ secFetchSite: "none" })).toBe(false);
  expect(verdict({ origin: "http://drive:8080" })).toBe(true);
  expect(verdict({ origin: "https://drive:8080" })).toBe(false);
  expect(verdict({ origin: "http://drive:8080.evil" })).toBe(false);
  expect(verdict({ origin: "http://drive.lan", isMarked: true })).toBe(true);
  expect(verdict({ secFetchSite: "cross-site", isMarked: true })).toBe(false);
  expect(verdict({})).toBe(false);
  expect(verdict({ hasCookie: false })).toBe(true);
  expect(verdict({ method: "GET", secFetchSite: "cross-site" })).toBe(true);
});
