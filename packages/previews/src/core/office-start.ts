/**
 * Shortens the XML of a Word document or an Excel sheet, because the renderer lays out its whole input even though only
 * the first page is needed.
 */

/** The limits on how much of the document is kept. They allow more than one page or screen can show. */
const blocksMax = 80;
const textLengthMax = 8000;

/** Returns the first paragraphs and rows as well-formed XML. `xml` itself may be cut off after them. */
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
    // A table row counts as one block, so the paragraphs inside it are not counted.
    if (!/(^|:)(p|tr|row)$/.test(name) || open.some((outer) => /(^|:)(p|tr)$/.test(outer))) continue;
    blockCount++;
    if (blockCount < blocksMax && textLength < textLengthMax) continue;
    // The size, margins and headers of the pages are defined at the end of their section, so that element is kept.
    const section = /<(\w+:sectPr)[\s>][^]*?<\/\1>/.exec(xml.slice(lastEnd))?.[0] ?? "";
    const ends = open.toReversed().map((outer) => `${outer.endsWith(":body") ? section : ""}</${outer}>`);
    return xml.slice(0, lastEnd) + ends.join("");
  }
  return xml;
}
