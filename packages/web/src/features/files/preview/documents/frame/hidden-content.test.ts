import { strToU8, zipSync } from "fflate";
import { expect, test } from "vitest";
import { findHiddenContent } from "./hidden-content.ts";

function hiddenIn(parts: Readonly<Record<string, string>>) {
  const files = Object.entries(parts).map(([path, xml]) => [path, strToU8(xml)] as const);
  return findHiddenContent(zipSync(Object.fromEntries(files)).buffer as ArrayBuffer);
}

const link = (type: string, target: string, id = "") => `<Relationship Id="${id}" Type="/${type}" Target="${target}"/>`;
const run = (text: string, style = "") => `<w:r><w:rPr>${style}</w:rPr><w:t>${text}</w:t></w:r>`;

test.each([
  ["word/document.xml", '<w:del w:id="1"/>', true],
  ["word/footnotes.xml", '<w:ins w:id="1"/>', true],
  ["word/header2.xml", '<w:rPrChange w:id="1"/>', true],
  ["word/document.xml", '<w:insideH w:val="single"/><w:instrText xml:space="preserve"/>', false],
])("%s with %s has tracked changes: %s", (path, xml, expected) => {
  expect(hiddenIn({ [path]: xml }).hasTrackedChanges).toBe(expected);
});

test("a Word document's comments and hidden text are found", () => {
  const commented = `<w:commentRangeStart w:id="1"/>${run("Price")}<w:commentRangeEnd w:id="1"/>`;
  const runs = [run("a", "<w:vanish/>"), run("b", '<w:vanish w:val="0"/>'), run("c", '<w:rStyle w:val="Secret"/>')];
  expect(
    hiddenIn({
      "word/document.xml": `<w:p>${commented}${runs.join("")}</w:p>`,
      "word/styles.xml": '<w:style w:styleId="Secret"><w:vanish/></w:style>',
      "word/comments.xml": `<w:comment w:id="1" w:author="Ada"><w:p>${run("&lt; 5")}</w:p><w:p>${run("?")}</w:p></w:comment>`,
    }),
  ).toMatchObject({ comments: [{ author: "Ada", place: "Price", text: "< 5\n?" }], hiddenTexts: [{ text: "ac" }] });
});

test("a comment keeps its hyphens and tabs, and quotes text that was deleted", () => {
  const text = '<w:tabs><w:tab w:pos="9"/></w:tabs><w:t>10</w:t><w:noBreakHyphen/><w:t>15</w:t><w:tab/><w:t>now</w:t>';
  const { comments } = hiddenIn({
    "word/document.xml": '<w:commentRangeStart w:id="1"/><w:delText>Gone</w:delText><w:commentRangeEnd w:id="1"/>',
    "word/comments.xml": `<w:comment w:id="1">${run("Offer ")}${text}</w:comment>`,
  });
  expect(comments).toMatchObject([{ place: "Gone", text: "Offer 10\u201115\tnow" }]);
});

test("a workbook's threads, notes and hidden sheets are found, each once", () => {
  const note = (cell: string) => `<comment ref="${cell}" authorId="0"><text><t>Note</t></text></comment>`;
  expect(
    hiddenIn({
      "xl/workbook.xml": '<sheet name="Pay" state="veryHidden" r:id="r1"/>',
      "xl/_rels/workbook.xml.rels": link("worksheet", "worksheets/a.xml", "r1"),
      "xl/worksheets/_rels/a.xml.rels":
        link("comments", "../comments1.xml") + link("threadedComment", "/xl/comment.xml"),
      "xl/comments1.xml": `<author>Ben</author>${note("A1")}${note("B2")}`,
      "xl/comment.xml": '<threadedComment ref="A1" personId="p"><text>Thread</text></threadedComment>',
      "xl/persons/person.xml": '<person id="p" displayName="Ada"/>',
    }),
  ).toMatchObject({
    comments: [
      { author: "Ada", place: "Pay!A1", text: "Thread" },
      { author: "Ben", place: "Pay!B2", text: "Note" },
    ],
    hiddenSheets: [{ text: "Pay" }],
  });
});

test("a presentation's comments, replies and speaker notes are found with their slides", () => {
  const shape = (type: string) => `<p:sp><p:ph type="${type}"/><a:t>${type}</a:t></p:sp>`;
  expect(
    hiddenIn({
      "ppt/presentation.xml": '<p:sldId id="7" r:id="r2"/><p:sldId id="8" r:id="r1"/>',
      "ppt/_rels/presentation.xml.rels": link("slide", "slides/slide1.xml", "r1"),
      "ppt/slides/_rels/slide1.xml.rels": link("comments", "../comment.xml") + link("notesSlide", "../notesSlide.xml"),
      "ppt/comment.xml": '<cm authorId="a"><replyLst><reply><a:t>Yes</a:t></reply></replyLst><a:t>Ready?</a:t></cm>',
      "ppt/authors.xml": '<author id="a" name="Ada"/>',
      "ppt/notesSlide.xml": shape("body") + shape("sldNum"),
    }),
  ).toMatchObject({
    comments: [{ author: "Ada", slide: 2, text: "Ready?" }, { text: "Yes" }],
    speakerNotes: [{ slide: 2, text: "body" }],
  });
});

test("a file that is not a zip has no hidden content", () => {
  expect(findHiddenContent(new ArrayBuffer(100)).comments).toEqual([]);
});
