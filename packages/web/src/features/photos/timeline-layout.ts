import { sumOf } from "@holdfast/base";
import type { Photo } from "./loaded-photos.ts";
import { periodOf } from "./timeline-date.ts";

/** The place of a photo in its line. `row` is the photo's position in the list. */
export interface Tile {
  readonly photo: Photo;
  readonly row: number;
  readonly leftPx: number;
  readonly widthPx: number;
  /** All photos of the day, if this is the first of them. The day's heading is above this tile. */
  readonly day: readonly Photo[] | undefined;
}

/** A line of tiles. Its height does not include the headings above it. */
export interface Line {
  readonly topPx: number;
  readonly heightPx: number;
  readonly tiles: Tile[];
}

/** The height of a day's heading. */
export const headingPx = 44;
const gapPx = 3;
/** A narrower timeline has square tiles. */
const justifiedWidthMinPx = 560;

function metricsOf(widthPx: number) {
  if (widthPx >= justifiedWidthMinPx) {
    const aspectOf = ({ aspect }: Photo) => Math.min(3, Math.max(0.5, aspect));
    return { heightPx: 168, aspectOf, dayGapPx: 20, dayWidthMinPx: 160 };
  }
  const columns = Math.max(2, Math.round(widthPx / 100));
  const heightPx = (widthPx + gapPx) / columns - gapPx;
  return { heightPx, aspectOf: () => 1, dayGapPx: gapPx, dayWidthMinPx: 2 * heightPx + gapPx };
}

/** Arranges photos, which are sorted by period and `shownMs`, in lines that fill the width. Short days share a line. */
export function layOut(photos: readonly Photo[], widthPx: number): readonly Line[] {
  const { heightPx, aspectOf, dayGapPx, dayWidthMinPx } = metricsOf(widthPx);
  const widthOf = (run: readonly Photo[]) => sumOf(run, (photo) => aspectOf(photo) * heightPx + gapPx) - gapPx;
  const lines: Line[] = [];
  let row = 0;
  const place = (run: readonly Photo[], day: readonly Photo[], line: Line, startPx: number) => {
    let leftPx = startPx;
    for (const photo of run) {
      const tileWidthPx = aspectOf(photo) * line.heightPx;
      line.tiles.push({ photo, row: row++, leftPx, widthPx: tileWidthPx, day: photo === day[0] ? day : undefined });
      leftPx += tileWidthPx + gapPx;
    }
  };
  /** Where another day could begin in the last line. */
  let freeAtPx = Infinity;
  for (const day of Map.groupBy(photos, dayKeyOf).values()) {
    const dayWidthPx = Math.max(widthOf(day), dayWidthMinPx);
    // Each period begins a new line, which is where a jump leads.
    const isSamePeriod = periodOf(day[0]) === periodOf(photos[row - 1]);
    const shared = isSamePeriod && freeAtPx + dayWidthPx < widthPx + 1 ? lines.at(-1) : undefined;
    if (shared !== undefined) place(day, day, shared, freeAtPx);
    else
      for (const run of runsOf(day, (some) => widthOf(some) > widthPx - 1)) {
        const line = {
          topPx: bottomOf(lines.at(-1)) + (run[0] === day[0] ? headingPx : gapPx),
          heightPx: Math.min(heightPx, (widthPx - gapPx * (run.length - 1)) / sumOf(run, aspectOf)),
          tiles: [],
        };
        lines.push(line);
        place(run, day, line, 0);
      }
    freeAtPx = (shared === undefined ? 0 : freeAtPx) + dayWidthPx + dayGapPx;
  }
  return lines;
}

function dayKeyOf(photo: Photo): string {
  return `${periodOf(photo)} ${new Date(photo.shownMs).setHours(12, 0, 0, 0)}`;
}

function* runsOf(photos: readonly Photo[], isFull: (run: readonly Photo[]) => boolean): Generator<readonly Photo[]> {
  const run: Photo[] = [];
  for (const photo of photos) {
    run.push(photo);
    if (isFull(run) || photo === photos.at(-1)) yield run.splice(0);
  }
}

/** Returns the lower edge of a line, or 0 if there is no line. */
export function bottomOf(line: Line | undefined): number {
  return line === undefined ? 0 : line.topPx + line.heightPx;
}

/** Returns the position of the line that has a row, or -1. */
export function lineNumberOf(lines: readonly Line[], row: number): number {
  return lines.findIndex(({ tiles }) => (tiles.at(-1)?.row ?? -1) >= row);
}

/** Returns the row of the tile above (-1) or below (1) a row, or that row itself at the end of the timeline. */
export function rowBeside(lines: readonly Line[], row: number, step: 1 | -1): number {
  const number = lineNumberOf(lines, row);
  const { leftPx = 0, widthPx = 0 } = lines[number]?.tiles.find((tile) => tile.row === row) ?? {};
  return lines[number + step]?.tiles.findLast((tile) => tile.leftPx <= leftPx + widthPx / 2)?.row ?? row;
}
