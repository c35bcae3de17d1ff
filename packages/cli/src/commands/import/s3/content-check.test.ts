import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { ContentCheck } from "./content-check.ts";

const ofParts = (algorithm: string, encoding: "hex" | "base64") =>
  `${hash(algorithm, Buffer.concat(["abc", "de"].map((part) => hash(algorithm, part, "buffer"))), encoding)}-2`;
const [md5, multipartEtag, otherMd5] = [hash("md5", "abcde"), ofParts("md5", "hex"), hash("md5", "other")];

async function check(etag: string, headers: Record<string, string> = {}, partSizes?: number[], sizeBytes = 5) {
  const running = new ContentCheck({ etag, sizeBytes }, headers, partSizes);
  for (const piece of ["ab", "cde"]) await running.add(Buffer.from(piece));
  return running.finish();
}

test("the MD5 and the size must match", async () => {
  expect(await check(md5)).toMatchObject({ verdict: "verified", etag: md5 });
  expect(await check(otherMd5)).toMatchObject({ verdict: "damaged" });
  expect(await check(md5, {}, undefined, 6)).toMatchObject({ verdict: "damaged" });
});

test("the ETag of an encrypted object is replaced by its MD5", async () => {
  expect(await check(otherMd5, { "x-amz-server-side-encryption": "aws:kms" })).toMatchObject({
    verdict: "unverifiable",
    etag: md5,
  });
});

test("the ETag of a multipart object is kept, and verified if the parts are known", async () => {
  expect(await check(multipartEtag, {}, [3, 2])).toMatchObject({ verdict: "verified", etag: multipartEtag });
  expect(await check(multipartEtag, {}, [2, 3])).toMatchObject({ verdict: "doubtful", etag: multipartEtag });
  expect(await check(multipartEtag)).toMatchObject({ verdict: "unverifiable", etag: multipartEtag, parts: [] });
});

test("checksums are verified and kept", async () => {
  const whole = hash("sha1", "abcde", "base64");
  expect(await check(multipartEtag, { "x-amz-checksum-sha1": whole })).toMatchObject({
    verdict: "verified",
    checksum: { algorithm: "SHA1", value: whole, type: "FULL_OBJECT" },
  });
  expect(await check(md5, { "x-amz-checksum-sha256": whole })).toMatchObject({ verdict: "damaged" });
  expect(await check(`${otherMd5}-2`, { "x-amz-checksum-sha1": ofParts("sha1", "base64") }, [3, 2])).toMatchObject({
    verdict: "verified",
    checksum: { type: "COMPOSITE" },
    parts: [{ checksum: hash("sha1", "abc", "base64") }, { partNumber: 2, sizeBytes: 2n }],
  });
});
