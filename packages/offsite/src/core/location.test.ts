import { expect, test } from "vitest";
import { formatLocation, parseLocation } from "./location.ts";

test.each([
  ["/mnt/usb/holdfast", { kind: "directory", path: "/mnt/usb/holdfast" }],
  ["s3://backups", { kind: "s3", bucket: "backups", prefix: "" }],
  ["s3://backups/a b/100%", { kind: "s3", bucket: "backups", prefix: "a b/100%" }],
  [
    "s3://backups/office?endpoint=http://nas:3900&region=garage",
    { kind: "s3", bucket: "backups", prefix: "office", endpoint: "http://nas:3900", region: "garage" },
  ],
])("%s is parsed and formatted again", (text, location) => {
  expect(parseLocation(text)).toEqual(location);
  expect(formatLocation(parseLocation(text))).toBe(text);
});

test("extra slashes do not change a prefix", () => {
  expect(parseLocation("s3://backups//a//b/")).toMatchObject({ prefix: "a/b" });
});

test.each([
  "",
  "https://user:hunter2@example.org/bucket",
  "s3:https://example.org/bucket",
  "s3://key:hunter2@bucket/a",
  "s3://nas:9000/bucket",
  "s3://bucket/a/../b",
  "s3://bucket/a?secret=hunter2",
  "s3://bucket/a?endpoint=https://key:hunter2@nas",
])("%j is refused without being quoted", (text) => {
  expect(() => parseLocation(text)).toThrow(/^(?!.*hunter2).*s3:\/\/BUCKET\/PREFIX/);
});
