import { expect, test } from "vitest";
import { hasOmissions } from "./omissions.ts";

/** Builds a zip with one compressed file. Fields that `hasOmissions` does not read are zero. */
async function zipOf(path: string, text: string): Promise<ArrayBuffer> {
  const deflated = await new Response(
    new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw")),
  ).blob();
  const [entry, end] = [new DataView(new ArrayBuffer(46)), new DataView(new ArrayBuffer(22))];
  entry.setUint32(0, 0x02014b50, true);
  entry.setUint16(10, 8, true);
  entry.setUint32(20, deflated.size, true);
  entry.setUint16(28, path.length, true);
  end.setUint32(0, 0x06054b50, true);
  end.setUint32(16, 30 + deflated.size, true);
  return new Blob([new Uint8Array(30), deflated, entry, path, end]).arrayBuffer();
}

test.each([
  ["xl/activeX/activeX1.xml", "", true],
  ["ppt/embeddings/oleObject1.bin", "", true],
  ["xl/worksheets/sheet1.xml", '<x14:dataBar minLength="0">', true],
  ["ppt/diagrams/drawing1.xml", "<a:blipFill><a:blip/>", true],
  ["word/document.xml", "<w:checkBox>", true],
  ["xl/drawings/vmlDrawing1.vml", '<x:ClientData ObjectType="Checkbox">', true],
  ["xl/drawings/vmlDrawing1.vml", '<x:ClientData ObjectType="Note">', false],
  ["xl/drawings/drawing1.xml", "<xdr:blipFill>", false],
  ["ppt/embeddings/Microsoft_Excel_Worksheet.xlsx", "", false],
  ["xl/worksheets/sheet1.xml", "<t>dataBar</t>", false],
])("%s with %j may be shown incompletely: %s", async (path, text, expected) => {
  expect(await hasOmissions(await zipOf(path, text))).toBe(expected);
});
