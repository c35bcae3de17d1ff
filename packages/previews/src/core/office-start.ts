/** Cuts the XML of a Word document or an Excel sheet down to its start, because the renderer lays out all that it gets. */

/** More than a page or a screen holds. */
const blocksMax = 80;
const textLengthMax = 8000;

/** The first paragraphs and rows, as well-formed XML. `xml` may itself be cut off behind them. */
export function startOfPart(xml: string): string {
  const open: string[] = [];
  let [blockCount, textLength, lastEnd] = [0, 0, 0];
  for (const match of xml.matchAll(/<(\/?)([\w:.-]+)[^<>]*>/g)) {
    const [tag, slash, name = ""] = match;
    if (open.at(-1)?.endsWith(":t") === true) textLength += match.index - lastEnd;
    lastEnd = match.index + tag.length;
    if (slash !== "") open.pop();
    else if (!tag.endsWith("/>")) {
      open.push(name);
      continue;
    }
    // Paragraphs in a table count with their row.
    if (!/(^|:)(p|tr|row)$/.test(name) || open.some((outer) => /(^|:)(p|tr)$/.test(outer))) continue;
    if (++blockCount < blocksMax && textLength < textLengthMax) continue;
    // Size, margins and headers of the pages stand at the end of their section.
    const section = /<(\w+:sectPr)[\s>][^]*?<\/\1>/.exec(xml.slice(lastEnd))?.[0] ?? "";
    const ends = open.toReversed().map((outer) => `${outer.endsWith(":body") ? section : ""}</${outer}>`);
    return xml.slice(0, lastEnd) + ends.join("");
  }
  return xml;
}
