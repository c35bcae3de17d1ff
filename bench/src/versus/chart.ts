import { formatNumber, type Row } from "./results.ts";

const width = 760;
const margin = 20;
const barLeft = 270;
const barWidthMax = 370;
const barHeight = 14;
const groupGap = 14;

/** The chart has its own background, because the surrounding page's theme may differ from the browser's preference. */
const style = `
svg { font: 13px system-ui, sans-serif; fill: #1c1d1f }
.ground { fill: #ffffff; stroke: #deded8 } .heading { font-weight: 600 } .value { font-size: 11px }
.store-0 { fill: #1f5fa8 } .store-1 { fill: #e09a62 } .store-2 { fill: #85857c } .store-3 { fill: #3d9a7c }
@media (prefers-color-scheme: dark) {
  svg { fill: #ecedee } .ground { fill: #1b1d20; stroke: #2e3136 }
  .store-0 { fill: #7fb3ee } .store-1 { fill: #c2773f } .store-2 { fill: #747a83 } .store-3 { fill: #4fb596 }
}`;

/** Draws an SVG chart for up to four stores. Each row becomes a group of bars, which is scaled to its longest bar. */
export function drawChart(names: readonly string[], rows: readonly Row[]): string {
  const shapes = names.flatMap((name, position) => [
    `<rect class="store-${position}" x="${barLeft + 120 * position}" y="${margin}" width="12" height="12" rx="2"/>`,
    `<text x="${barLeft + 120 * position + 18}" y="${margin + 11}">${name}</text>`,
  ]);
  let top = margin + 20;
  for (const [isCost, group] of Map.groupBy(rows, (row) => row.isCost === true)) {
    const heading = isCost ? "Memory and processor: shorter is better" : "Speed: longer is better";
    shapes.push(`<text class="heading" x="${margin}" y="${top + 16}">${heading}</text>`);
    top += 28;
    for (const row of group) {
      shapes.push(...drawRow(row, top));
      top += names.length * barHeight + groupGap;
    }
  }
  const height = top - groupGap + margin;
  return `<svg xmlns="http://www.w3.org/2000/svg" role="img" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">
<title>Speed, memory and processor time of ${names.join(", ")} on three machines</title>
<style>${style}
</style>
<rect class="ground" x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8"/>
${shapes.join("\n")}
</svg>
`;
}

function drawRow({ what, unit, values }: Row, top: number): readonly string[] {
  const longest = Math.max(...values.map((value) => value ?? 0)) || 1;
  const bars = values.flatMap((value, position) => {
    const [y, length] = [top + position * barHeight, Math.max(1, Math.round((barWidthMax * (value ?? 0)) / longest))];
    return [
      `<rect class="store-${position}" x="${barLeft}" y="${y}" width="${length}" height="${barHeight - 2}" rx="2"/>`,
      `<text class="value" x="${barLeft + length + 6}" y="${y + 10}">${formatNumber(value)} ${unit}</text>`,
    ];
  });
  return [`<text x="${margin}" y="${top + (values.length * barHeight) / 2 + 3}">${what}</text>`, ...bars];
}
