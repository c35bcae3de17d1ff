/** Tells most photos without text from those with text, in a small share of the time that OCR takes. */

/** One byte for each pixel, row by row. */
export interface GreyPicture {
  readonly pixels: Uint8Array;
  readonly widthPx: number;
  readonly heightPx: number;
}

/** Scale a picture to this longer side first. A tile then has a few letters of a page's usual print. */
export const printSidePx = 1200;
const tilePx = 24;
/** Of 255. Less is noise, or a shadow. */
const contrastMin = 40;
/** A straight border through a tile has next to none in one direction. */
const edgesMin = 18;
/** So many tiles with strokes, side by side or one below the other, may be a line of text. */
const lineTilesMin = 4;

/** Whether a picture has a line of strokes on a plain ground. Twigs against the sky have, too; very large letters have not. */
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

/** The gap between two words does not end a line. */
function continued(runTiles: number, isPrint: boolean): number {
  return isPrint ? runTiles + 1 : Math.max(0, runTiles - 0.5);
}

function tileOf({ pixels, widthPx }: GreyPicture, left: number, top: number): Uint8Array {
  const tile = new Uint8Array(tilePx * tilePx);
  for (let row = 0, start = top * widthPx + left; row < tilePx; row++, start += widthPx)
    tile.set(pixels.subarray(start, start + tilePx), row * tilePx);
  return tile;
}

/** Half of the tile has its lightest or darkest tone, and the other tone begins and ends often, both across and down. */
function hasStrokes(tile: Uint8Array): boolean {
  let [darkest, lightest] = [255, 0];
  for (const tone of tile) {
    if (tone < darkest) darkest = tone;
    if (tone > lightest) lightest = tone;
  }
  const contrast = lightest - darkest;
  if (contrast < contrastMin) return false;
  const middle = darkest + contrast / 2;
  let [darkCount, lightCount, edgesAcross, edgesDown] = [0, 0, 0, 0];
  for (let at = 0; at < tile.length; at++) {
    const tone = tile[at] ?? 0;
    if (tone - darkest < contrast / 6) darkCount++;
    if (lightest - tone < contrast / 6) lightCount++;
    if (at % tilePx > 0 && tone < middle !== (tile[at - 1] ?? 0) < middle) edgesAcross++;
    if (at >= tilePx && tone < middle !== (tile[at - tilePx] ?? 0) < middle) edgesDown++;
  }
  return Math.max(darkCount, lightCount) >= tile.length / 2 && Math.min(edgesAcross, edgesDown) >= edgesMin;
}
