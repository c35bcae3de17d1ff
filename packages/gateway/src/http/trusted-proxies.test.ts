import { describe, expect, test } from "vitest";
import { linkTo, parsePublicUrl, pathInside } from "./public-address.ts";
import { TrustedProxies, type ForwardingClaims } from "./trusted-proxies.ts";

const silent = { xForwardedFor: undefined, xForwardedProto: undefined, forwarded: undefined };

describe("the client's address", () => {
  const proxies = new TrustedProxies(["127.0.0.1", "10.0.0.0/8", "fd00::/8"]);
  const clientOf = (claims: Partial<ForwardingClaims> & { readonly peerAddress: string }): string | undefined =>
    proxies.originOf({ ...silent, ...claims }).clientAddress;

  test.each([
    ["nobody's word but a trusted proxy's", "192.0.2.1", "203.0.113.9", "192.0.2.1"],
    ["the one before the proxy", "127.0.0.1", "203.0.113.9", "203.0.113.9"],
    ["what the client itself made up does not count", "127.0.0.1", "1.1.1.1, 203.0.113.9", "203.0.113.9"],
    ["a chain of proxies is followed", "::ffff:10.0.0.1", "1.1.1.1, 203.0.113.9, 10.2.3.4", "203.0.113.9"],
    ["IPv6 with a port", "fd00::1", "[2001:db8::7]:4711", "2001:db8::7"],
    ["a proxy that says nothing hides all behind it", "127.0.0.1", undefined, undefined],
    ["a proxy on another machine at least has an address", "10.0.0.1", undefined, "10.0.0.1"],
  ])("%s", (_case, peerAddress, xForwardedFor, expected) => {
    expect(clientOf({ peerAddress, xForwardedFor })).toBe(expected);
  });

  test("Forwarded is supported, but X-Forwarded-For has priority", () => {
    const forwarded = 'for=1.1.1.1;proto=http, for="[2001:db8::7]:4711";proto=https;by=10.0.0.1';
    expect(proxies.originOf({ ...silent, peerAddress: "10.0.0.1", forwarded })).toEqual({
      clientAddress: "2001:db8::7",
      isSecure: true,
      isFromUntrustedProxy: false,
    });
    expect(clientOf({ peerAddress: "10.0.0.1", forwarded, xForwardedFor: "203.0.113.9" })).toBe("203.0.113.9");
  });

  test("only trusted proxies can state that TLS is used", () => {
    const isSecure = (peerAddress: string): boolean =>
      proxies.originOf({ ...silent, peerAddress, xForwardedProto: "https" }).isSecure;
    expect([isSecure("10.0.0.1"), isSecure("192.0.2.1")]).toEqual([true, false]);
  });

  test.each(["loopback", "10.0.0.0/33", "10.0.0.0/8/8", "10.0.0.0/x", "10.0.0.0/", ""])(
    "%j is refused as a proxy address",
    (text) => {
      expect(() => new TrustedProxies([text])).toThrow("--trusted-proxies");
    },
  );
});

describe("the public address", () => {
  test("a path is kept, with or without its trailing slash", () => {
    for (const text of ["https://Example.org/drive", "https://example.org/drive/"]) {
      const address = parsePublicUrl(text);
      expect(address).toEqual({ origin: "https://example.org", basePath: "/drive/", isSecure: true });
      expect(address === undefined ? "" : linkTo(address)).toBe("https://example.org/drive");
    }
    expect(parsePublicUrl("http://drive.lan:8080")).toMatchObject({ basePath: "/", isSecure: false });
    expect(parsePublicUrl("")).toBeUndefined();
  });

  test.each([
    "drive.example.org",
    "ftp://example.org",
    "https://example.org/?x",
    "https://example.org/api",
    "https://example.org/help",
    "https://example.org/approve",
  ])("%j is refused before anything starts", (text) =>
    expect(() => parsePublicUrl(text)).toThrow("Nothing was started"),
  );

  test("a proxy may remove the path or keep it", () => {
    expect(["/drive/f/1", "/f/1", "/drivers"].map((path) => pathInside(path, "/drive/"))).toEqual([
      "/f/1",
      "/f/1",
      "/drivers",
    ]);
  });
});
