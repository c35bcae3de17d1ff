import { strToU8, zipSync } from "fflate";
import { expect, test } from "vitest";
import { withoutChangedLinks } from "./changed-links.ts";
import { readXmlParts } from "./xml-parts.ts";

const link = (content: string) => `<w:hyperlink w:anchor="top">${content}</w:hyperlink>`;
const fileOf = (xml: string) =>
  zipSync({ "word/document.xml": strToU8(xml), "word/styles.xml": strToU8("<w:styles/>") }).slice().buffer;

test("only the links that contain tracked changes become ordinary text", () => {
  const [plain, inserted] = [link("<w:r/>"), '<w:ins w:id="1"><w:r/></w:ins>'];
  const untouched = fileOf(inserted + plain);
  expect(withoutChangedLinks(untouched)).toBe(untouched);
  const parts = readXmlParts(withoutChangedLinks(fileOf(`${plain}${link(inserted)}<w:p/>`)), /./);
  expect([...parts.values()]).toEqual([`${plain}${inserted}<w:p/>`, "<w:styles/>"]);
});
