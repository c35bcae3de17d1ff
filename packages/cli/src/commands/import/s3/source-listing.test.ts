import { parseXmlItems } from "@holdfast/offsite/node";
import { expect, test } from "vitest";
import { parsePage } from "./source-listing.ts";

const line = (kind: string, key: string, second: number) =>
  `<${kind}><Key>${key}</Key><VersionId>${second}</VersionId><LastModified>2020-01-01T00:00:0${second}Z</LastModified></${kind}>`;
const parse = (...lines: string[]) => parsePage(parseXmlItems(Buffer.from(`<R>${lines.join("")}</R>`), "R") ?? []);

test("delete markers that are listed after all versions are put in their place", () => {
  const { items } = parse(
    line("Version", "a", 3),
    line("Version", "a", 1),
    line("Version", "b", 5),
    line("DeleteMarker", "a", 2),
  );
  expect(items.map(({ key, versionId }) => `${key}${versionId}`)).toEqual(["a3", "a2", "a1", "b5"]);
});

test("keys are decoded only if the server says that it has encoded them", () => {
  const lines = [line("Version", "a+b%2B", 1), "<IsTruncated>true</IsTruncated><NextKeyMarker>a+b%2B</NextKeyMarker>"];
  expect(parse(...lines).items[0]?.key).toBe("a+b%2B");
  expect(parse(...lines, "<EncodingType>url</EncodingType>")).toMatchObject({
    items: [{ key: "a b+" }],
    next: { "key-marker": "a b+" },
  });
});

test("a listing that is cut off is not taken for a complete one", () => {
  expect(parseXmlItems(Buffer.from(`<R>${line("Version", "a", 1)}`), "R")).toBeUndefined();
  expect(() => parse("<IsTruncated>true</IsTruncated>")).toThrow("not valid for S3");
});
