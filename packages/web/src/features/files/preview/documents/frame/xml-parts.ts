import { strFromU8, unzipSync } from "fflate";

/** The text of the XML files inside an Office file, by their paths. */
export type XmlParts = ReadonlyMap<string, string>;

/** Matches the paths of the parts that contain the text of a Word document. */
export const wordTextPart = /^word\/(document|header|footer|footnotes|endnotes)\d*\.xml$/;

/** No more than this is unpacked, so that a large or hostile file cannot keep the frame busy. */
const unpackedBytesMax = 64_000_000;

/** Unpacks the XML parts whose paths match. A file that is not an intact zip has no parts. */
export function readXmlParts(file: ArrayBuffer, wantedPath: RegExp): XmlParts {
  let leftBytes = unpackedBytesMax;
  try {
    const parts = unzipSync(new Uint8Array(file), {
      filter: ({ name, originalSize }) => {
        if (!/\.(xml|rels)$/.test(name) || !wantedPath.test(name) || originalSize > leftBytes) return false;
        leftBytes -= originalSize;
        return true;
      },
    });
    return new Map(Object.entries(parts).map(([path, bytes]) => [path, strFromU8(bytes)]));
  } catch (thrown) {
    // The library's errors have a code.
    if (thrown instanceof Error && "code" in thrown) return new Map();
    throw thrown;
  }
}
