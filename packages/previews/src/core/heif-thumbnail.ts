import { boxesOf, type Box } from "./boxes.ts";
import type { BytePlan, ByteRange } from "./byte-plan.ts";
import { textAt, viewOf } from "./bytes.ts";

const metaBytesMax = 4 * 1024 * 1024;

/**
 * Finds the byte ranges needed to decode a HEIF file's embedded thumbnail: everything up to the end of the item tables,
 * and the thumbnail's data. Returns undefined if the file has no thumbnail. Source: ISO/IEC 14496-12, 8.11; ISO/IEC
 * 23008-12.
 */
export function* findHeifThumbnail(): BytePlan<readonly ByteRange[] | undefined> {
  for (let offsetBytes = 0; ;) {
    const head = viewOf(yield { offsetBytes, lengthBytes: 16 });
    if (head.byteLength < 8) return undefined;
    const lengthBytes = head.getUint32(0);
    // Give up on a box that is very large or has a special length code, because the item tables should come before any
    // such box.
    if (lengthBytes < 8 || lengthBytes > metaBytesMax) return undefined;
    const endBytes = offsetBytes + lengthBytes;
    if (textAt(head, 4) === "meta") {
      const meta = viewOf(yield { offsetBytes: offsetBytes + 12, lengthBytes: lengthBytes - 12 });
      const extents = thumbnailExtents([...boxesOf(meta)]);
      return extents === undefined ? undefined : [{ offsetBytes: 0, lengthBytes: endBytes }, ...extents];
    }
    offsetBytes = endBytes;
  }
}

function thumbnailExtents(boxes: readonly Box[]): readonly ByteRange[] | undefined {
  const references = boxes.find(({ type }) => type === "iref")?.content;
  const locations = boxes.find(({ type }) => type === "iloc")?.content;
  if (references === undefined || locations === undefined) return undefined;
  const hasLongIds = references.getUint8(0) === 1;
  const thumbnail = [...boxesOf(references, 4)].find(({ type }) => type === "thmb")?.content;
  if (thumbnail === undefined) return undefined;
  return extentsOf(locations, hasLongIds ? thumbnail.getUint32(0) : thumbnail.getUint16(0));
}

/** Looks up an item in the `iloc` table. Returns undefined if it is missing or is not stored directly in this file. */
function extentsOf(table: DataView, wanted: number): readonly ByteRange[] | undefined {
  let at = 4;
  const take = (widthBytes: number): number => {
    let value = 0;
    for (let index = 0; index < widthBytes; index++) value = value * 256 + table.getUint8(at++);
    return value;
  };
  const version = table.getUint8(0);
  const [widths, moreWidths] = [take(1), take(1)];
  const [offsetWidth, lengthWidth, baseWidth] = [widths >> 4, widths & 15, moreWidths >> 4];
  const indexWidth = version === 0 ? 0 : moreWidths & 15;
  const idWidth = version < 2 ? 2 : 4;
  for (let left = take(idWidth); left > 0; left--) {
    const id = take(idWidth);
    const isInFile = version === 0 || (take(2) & 15) === 0;
    // Skip the data reference index.
    at += 2;
    const baseBytes = take(baseWidth);
    const extents = Array.from({ length: take(2) }, () => {
      at += indexWidth;
      return { offsetBytes: baseBytes + take(offsetWidth), lengthBytes: take(lengthWidth) };
    });
    if (id === wanted) return isInFile && extents.length > 0 ? extents : undefined;
  }
  return undefined;
}
