import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { listingXml, responseXml } from "../../../testing/scripted-nextcloud.ts";
import { readMultistatus, type Described } from "./multistatus.ts";
import { TemporaryError } from "./source-client.ts";

async function read(text: string, pieceBytes = 65_536): Promise<readonly Described[]> {
  const bytes = Buffer.from(text);
  const pieces = Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, position) =>
    bytes.subarray(position * pieceBytes, (position + 1) * pieceBytes),
  );
  const found: Described[] = [];
  for await (const one of readMultistatus(Readable.from(pieces))) found.push(one);
  return found;
}

const listing = listingXml([
  responseXml("/é", { content: "abc", properties: "<oc:tags><oc:tag>ü</oc:tag></oc:tags>" }),
]);

test("a listing can arrive in pieces of any size", async () => {
  const properties = { isFolder: false, sizeBytes: 3, modifiedAtMs: 1_500_000_000_000, tags: ["ü"], checksums: "" };
  expect(await read(listing, 1)).toMatchObject([{ href: "/é", properties }]);
});

test("an item without usable properties is not mistaken for an empty file", async () => {
  expect(await read(listing.replace("200 OK", "403 Forbidden"))).toEqual([{ href: "/é", properties: undefined }]);
});

test("a listing that ends early is requested again", async () => {
  await expect(read(listing.replace("</d:multistatus>", ""))).rejects.toThrow(TemporaryError);
});

test.each([
  ["not a WebDAV listing", "<html></html>"],
  ["DOCTYPE", "<!DOCTYPE html><html></html>"],
  ["nested too deeply", listingXml(["<a>".repeat(40)])],
  ["too long", listingXml([responseXml("a".repeat(1_200_000), {})])],
])("a document is refused: %s", async (reason, text) => {
  await expect(read(text)).rejects.toThrow(reason);
});
