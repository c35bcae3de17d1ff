import { expect, test } from "vitest";
import { viewerOf } from "./viewer.ts";

test.each([
  ["photo.JPG", "picture"],
  ...["png", "webp", "gif", "avif", "jxl"].map((ending) => [`photo.${ending}`, "picture"]),
  ...["heic", "dng", "tiff", "psd"].map((ending) => [`IMG_0001.${ending}`, "converted"]),
  ["logo.svg", "picture"],
  ["evil.html", "text"],
  ["README.md", "markdown"],
  ["prices.csv", "table"],
  ["prices.xlsx", "document"],
  ...["docm", "ppsx", "odt", "epub", "eml", "ai", "eps", "ps", "vsdx", "vssx", "pages"].map((ending) => [
    `paper.${ending}`,
    "document",
  ]),
  ...["dxf", "dwg", "rvt", "ifc"].map((ending) => [`plan.${ending}`, "drawing"]),
  ["photos.zip", "zip"],
  ["song.flac", "audio"],
  ["backup.tar.gz", "zip"],
  ["notes.txt.gz", "none"],
  ["without", "text"],
])("%s opens as %s", (name, viewer) => expect(viewerOf({ kind: "file", name })).toBe(viewer));
