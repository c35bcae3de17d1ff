/** Estimates whether a photo contains text, so that the much slower OCR can skip most photos that do not. */

/** One byte for each pixel, row by row. */
export interface GreyPicture {
  readonly pixels: Uint8Array;
  readonly widthPx: number;
  readonly heightPx: number;
}

/**
 * The length to which an image's longer side must be scaled before `mayShowPrint` is called. At this size, a tile
 * covers a few letters of ordinary printed text.
 */
export const printSidePx = 1200;
const tilePx = 24;
/** The minimum contrast of printed text, out of 255. Lower contrast is treated as noise or a shadow. */
const contrastMin = 40;
/**
 * A tile needs at least this many horizontal and vertical edges to count as text. This excludes a straight border,
 * which has edges in only one direction.
 */
const edgesMin = 18;
/** A row or column of this many consecutive tiles with strokes may be a line of text. */
const lineTilesMin = 4;

/**
 * Whether an image has a line of strokes on a plain background. The test is approximate: it accepts twigs against the
 * sky, and misses very large letters.
 */
export function mayShowPrint(picture: GreyPicture): boolean {
  const runsDown = new Float32Array(Math.floor(picture.widthPx / tilePx));
  for (let top = 0; top + tilePx <= picture.heightPx; top += tilePx)
    for (let column = 0, runAcross = 0; column < runsDown.length; column++) {
      const isPrint = hasStrokes(tileOf(picture, column * tilePx, top));
      const runDown = continued(runsDown[column] ?? 0, isPrint);
      runsDown[column] = runDown;
      runAcross = continued(runAcross, isPrint);
      if (Math.max(runAcross, runDown) >= lineTilesMin) return true;
    }
  return false;
}

/**
 * Returns the new length of a run of tiles once the next tile is taken into account. A tile without printed text
 * shortens the run instead of ending it, because a gap between two words does not end a line.
 */
function continued(runTiles: number, isPrint: boolean): number {
  return isPrint ? runTiles + 1 : Math.max(0, runTiles - 0.5);
}

function tileOf({ pixels, widthPx }: GreyPicture, left: number, top: number): Uint8Array {
  const tile = new Uint8Array(tilePx * tilePx);
  for (let row = 0, start = top * widthPx + left; row < tilePx; row++, start += widthPx)
    tile.set(pixels.subarray(start, start + tilePx), row * tilePx);
  return tile;
}

/**
 * Returns whether a tile looks like strokes on a plain background. At least half of its pixels must be close to its
 * lightest or its darkest tone, and light and dark must alternate often in both directions.
 */
function hasStrokes(tile: Uint8Array): boolean {
  let [darkest, lightest] = [255, 0];
  for (const tone of tile) {
    if (tone < darkest) darkest = tone;
    if (tone > lightest) lightest = tone;
  }
  const contrast = lightest - darkest;
  if (contrast < contrastMin) return false;
  const middle = darkest + contrast / 2;
  const isDark = (at: number): boolean => (tile[at] ?? 0) < middle;
  let [darkCount, lightCount, edgesAcross, edgesDown] = [0, 0, 0, 0];
  for (let at = 0; at < tile.length; at++) {
    const tone = tile[at] ?? 0;
    if (tone - darkest < contrast / 6) darkCount++;
    if (lightest - tone < contrast / 6) lightCount++;
    if (at % tilePx > 0 && isDark(at) !== isDark(at - 1)) edgesAcross++;
    if (at >= tilePx && isDark(at) !== isDark(at - tilePx)) edgesDown++;
  }
  return Math.max(darkCount, lightCount) >= tile.length / 2 && Math.min(edgesAcross, edgesDown) >= edgesMin;
}
