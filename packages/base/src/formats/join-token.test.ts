import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeJoinToken, encodeJoinToken, joinTokenPrefix, isOnLoopback } from "./join-token.ts";

const token = {
  clusterId: "01234567",
  masterAddresses: ["127.0.0.1:4100", "master-2.example.org:4100", "[fd00::3]:4100"],
  secret: "f".repeat(32),
};

/** Builds a token with a correct checksum from arbitrary bytes or version 1 fields, as an attacker could. */
function forged(fields: unknown): string {
  const body = (fields instanceof Buffer ? fields : Buffer.from(JSON.stringify(fields))).toString("base64url");
  let hash = 0x811c9dc5;
  for (const character of body) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return joinTokenPrefix + (hash >>> 0).toString(36).padStart(7, "0") + body;
}

describe("a join token", () => {
  it("is one word that decodes to the same fields, even with spaces around it", () => {
    const text = encodeJoinToken(token);
    expect(text).toMatch(/^hfj_[A-Za-z0-9_-]+$/);
    expect(decodeJoinToken(` ${text}\n`)).toEqual({ ok: true, value: token });
  });

  it("can be decoded for any cluster, masters and secret", () => {
    const hex = (length: number): fc.Arbitrary<string> =>
      fc
        .array(fc.constantFrom(...Array.from("0123456789abcdef")), { minLength: length, maxLength: length })
        .map((digits) => digits.join(""));
    const anyHost = fc.oneof(fc.domain(), fc.ipV4(), fc.constantFrom("10.0.0.1", "010.0.0.1", "1.2.3.256", "[::1]"));
    const address = fc.tuple(anyHost, fc.integer({ min: 1, max: 65_535 })).map(([host, port]) => `${host}:${port}`);
    fc.assert(
      fc.property(
        hex(8),
        fc.array(address, { minLength: 1, maxLength: 9 }),
        fc.oneof(hex(32), hex(64)),
        (clusterId, masterAddresses, secret) => {
          const made = { clusterId, masterAddresses, secret };
          expect(decodeJoinToken(encodeJoinToken(made))).toEqual({ ok: true, value: made });
        },
      ),
      { numRuns: 200 },
    );
  });

  it("fits on one line and contains prefixes of the cluster id and the fingerprint", () => {
    const masterAddresses = ["192.168.1.10:7300", "192.168.1.10:7302", "192.168.1.10:7304"];
    const whole = { ...token, masterAddresses, clusterId: "c1".repeat(16), authorityFingerprint: "ab".repeat(32) };
    const text = encodeJoinToken(whole);
    expect(text).toHaveLength(79);
    const carried = { ...whole, clusterId: "c1".repeat(4), authorityFingerprint: "ab".repeat(16) };
    expect(decodeJoinToken(text)).toEqual({ ok: true, value: carried });
  });

  it("of version 1 is still accepted", () => {
    const [c, s, f, m] = ["c1".repeat(16), "5".repeat(64), "ab".repeat(32), token.masterAddresses];
    const value = { clusterId: c, masterAddresses: m, secret: s, authorityFingerprint: f };
    expect(decodeJoinToken(forged({ v: 1, c, m, s, f }))).toEqual({ ok: true, value });
  });

  it("is refused if it is truncated, even with a matching checksum", () => {
    const text = encodeJoinToken({ ...token, authorityFingerprint: "ab".repeat(16) });
    const bytes = Buffer.from(text.slice(joinTokenPrefix.length + 7), "base64url");
    expect(decodeJoinToken(forged(bytes)).ok).toBe(true);
    for (let length = 0; length < bytes.length; length++)
      expect(decodeJoinToken(forged(bytes.subarray(0, length))).ok).toBe(false);
  });

  it("is refused if one character was changed or removed", () => {
    const text = encodeJoinToken(token);
    for (let index = 0; index < text.length; index++) {
      const other = text[index] === "x" ? "y" : "x";
      expect(decodeJoinToken(text.slice(0, index) + other + text.slice(index + 1)).ok).toBe(false);
      expect(decodeJoinToken(text.slice(0, index) + text.slice(index + 1)).ok).toBe(false);
    }
  });

  it.each([
    ["", "begins with hfj_"],
    ["hello", "begins with hfj_"],
    ["hfj_", "incomplete or contains a typo"],
    [`hfj_${"A".repeat(100_000)}`, "incomplete or contains a typo"],
    [forged("text"), "cannot be read"],
    [forged({ v: 2, c: token.clusterId, m: token.masterAddresses, s: token.secret }), "different version"],
    [forged({ v: 1, c: "short", m: token.masterAddresses, s: token.secret }), "cluster id"],
    [forged({ v: 1, c: token.clusterId, m: [], s: token.secret }), "between 1 and 9 masters"],
    [forged({ v: 1, c: token.clusterId, m: ["http://x/"], s: token.secret }), "host:port"],
    [forged({ v: 1, c: token.clusterId, m: ["host:0"], s: token.secret }), "host:port"],
    [forged({ v: 1, c: token.clusterId, m: ["host:70000"], s: token.secret }), "host:port"],
    [forged({ v: 1, c: token.clusterId, m: token.masterAddresses, s: 7 }), "secret"],
  ])("refuses %.40j with an explanation", (text, reason) => {
    const decoded = decodeJoinToken(text);
    expect(decoded).toMatchObject({ ok: false });
    expect(!decoded.ok && decoded.error).toContain(reason);
  });

  it("does not contain the secret in error messages", () => {
    const decoded = decodeJoinToken(encodeJoinToken(token).slice(0, -1));
    expect(JSON.stringify(decoded)).not.toContain("fff");
  });

  it("carries the fingerprint of the cluster's authority where there is one, and refuses malformed ones", () => {
    const secured = { ...token, authorityFingerprint: "ab".repeat(16) };
    expect(decodeJoinToken(encodeJoinToken(secured))).toEqual({ ok: true, value: secured });
    const { clusterId: c, masterAddresses: m, secret: s } = token;
    for (const f of ["ab", 7, null, { toString: () => "ab".repeat(32) }])
      expect(decodeJoinToken(forged({ v: 1, c, m, s, f }))).toMatchObject({ ok: false });
  });

  it("is recognised as local if all masters are on loopback", () => {
    expect(isOnLoopback({ masterAddresses: ["127.0.0.1:1", "localhost:2", "[::1]:3"] })).toBe(true);
    for (const address of ["10.0.0.1:1", "localhost.example.org:1", "127.example.org:1", "[fd00::3]:1"])
      expect(isOnLoopback({ masterAddresses: ["127.0.0.1:1", address] })).toBe(false);
  });

  it("cannot be created from fields that would not decode", () => {
    expect(() => encodeJoinToken({ ...token, secret: "short" })).toThrow(RangeError);
    expect(() => encodeJoinToken({ ...token, masterAddresses: ["no port"] })).toThrow(RangeError);
  });
});
