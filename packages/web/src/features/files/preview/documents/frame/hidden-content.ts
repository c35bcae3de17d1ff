/** Finds the content of an Office file that its pages do not show, such as comments and tracked changes. */
import { DomUtils, parseDocument } from "htmlparser2";
import { listLengthMax, type HiddenContent, type HiddenItem } from "../messages.ts";
import type { Page } from "./page-connection.ts";
import { readXmlParts, wordTextPart, type XmlParts } from "./xml-parts.ts";

type Element = ReturnType<typeof DomUtils.findAll>[number];
type Parent = Pick<Element, "children">;

/** Worksheets and slides are not unpacked, because they can be large, and their comments have parts of their own. */
const searchedPart = /^word\/[^/]+$|\.rels$|workbook\.xml$|presentation\.xml$|comment|author|person|notesSlide/i;
/** Source: ECMA-376 part 1, 17.13.5. */
const trackedChange = /<(\w+:)?(ins|del|moveFrom|moveTo|cellIns|cellDel|cellMerge|\w+PrChange|tblGridChange)\s/;
const quoteLengthMax = 200;

/** Tells the web app about the hidden content of the open file. */
export async function reportHiddenContent(page: Page): Promise<void> {
  page.send({ kind: "hiddenContent", ...findHiddenContent(await page.read(0, page.sizeBytes)) });
}

/** Returns the hidden content of a Word, Excel or PowerPoint file. An encrypted file appears to have none. */
export function findHiddenContent(file: ArrayBuffer): HiddenContent {
  const parts = readXmlParts(file, searchedPart);
  const wordTexts = [...parts].flatMap(([path, xml]) => (wordTextPart.test(path) ? xml : []));
  const sheets = listedParts(parts, "xl/workbook.xml", "sheet");
  const slides = listedParts(parts, "ppt/presentation.xml", "sldId");
  const authors = authorsById(parts);
  const limit = (items: HiddenItem[]) => items.slice(0, listLengthMax);
  return {
    hasTrackedChanges: wordTexts.some((xml) => trackedChange.test(xml)),
    comments: limit([
      ...wordComments(parts, wordTexts),
      ...sheets.flatMap(({ element, path }) => sheetComments(parts, path, attribute(element, "name"), authors)),
      ...slides.flatMap(({ path }, position) => slideComments(parts, path, position + 1, authors)),
    ]),
    hiddenTexts: limit(hiddenTexts(parts, wordTexts)),
    speakerNotes: limit(slides.flatMap(({ path }, position) => speakerNotes(parts, path, position + 1))),
    hiddenSheets: limit(
      sheets.flatMap(({ element }) =>
        /hidden/i.test(attribute(element, "state")) ? { text: attribute(element, "name") } : [],
      ),
    ),
  };
}

function wordComments(parts: XmlParts, wordTexts: readonly string[]): HiddenItem[] {
  const comments = findAll(parse(parts.get("word/comments.xml")), "comment");
  const quotes = commentedTexts(comments.length === 0 ? [] : wordTexts);
  return comments.map((comment) => ({
    author: attribute(comment, "author"),
    place: quotes.get(attribute(comment, "id")) ?? "",
    text: textOf(comment),
  }));
}

/** Returns the beginning of the text to which each comment refers, by the comment's id. */
function commentedTexts(wordTexts: readonly string[]): Map<string, string> {
  const quotes = new Map<string, string>();
  const openIds = new Set<string>();
  const names = ["commentRangeStart", "commentRangeEnd", "t", "delText", "noBreakHyphen", "tab"];
  for (const element of wordTexts.flatMap((xml) => findAll(parse(xml), ...names))) {
    if (nameOf(element) === "commentRangeStart") openIds.add(attribute(element, "id"));
    else if (nameOf(element) === "commentRangeEnd") openIds.delete(attribute(element, "id"));
    else
      for (const id of openIds) quotes.set(id, ((quotes.get(id) ?? "") + ownTextOf(element)).slice(0, quoteLengthMax));
  }
  return quotes;
}

/** Returns an item for each paragraph with text that is formatted as hidden, either directly or by its style. */
function hiddenTexts(parts: XmlParts, wordTexts: readonly string[]): HiddenItem[] {
  const vanishes = (parent: Parent) =>
    findAll(parent, "vanish").some((vanish) => !/^(0|false|off)$/.test(attribute(vanish, "val")));
  const styleIds = findAll(parse(parts.get("word/styles.xml")), "style")
    .filter(vanishes)
    .map((style) => attribute(style, "styleId"));
  const hasHiddenStyle = (parent: Parent, name: string) =>
    findAll(parent, name).some((style) => styleIds.includes(attribute(style, "val")));
  return wordTexts
    .filter((xml) => xml.includes("vanish") || styleIds.some((id) => xml.includes(`"${id}"`)))
    .flatMap((xml) => findAll(parse(xml), "p"))
    .flatMap((paragraph) => {
      const isHidden = hasHiddenStyle(paragraph, "pStyle");
      const runs = findAll(paragraph, "r").filter((run) => isHidden || vanishes(run) || hasHiddenStyle(run, "rStyle"));
      const text = textOf({ children: runs });
      return text === "" ? [] : { text };
    });
}

function sheetComments(parts: XmlParts, path: string, sheet: string, authors: Map<string, string>): HiddenItem[] {
  const itemOf = (comment: Element, author = "") => ({
    author,
    place: `${sheet}!${attribute(comment, "ref")}`,
    text: textOf(comment),
  });
  const related = parseRelated(parts, path, /\/(comments|threadedComment)$/);
  const threaded = findAll(related, "threadedComment");
  const threadedCells = new Set(threaded.map((comment) => attribute(comment, "ref")));
  const noteAuthors = findAll(related, "author").map((author) => DomUtils.textContent(author));
  return [
    ...threaded.map((comment) => itemOf(comment, authors.get(attribute(comment, "personId")))),
    // Excel repeats each thread as a note, for its older versions.
    ...findAll(related, "comment")
      .filter((note) => !threadedCells.has(attribute(note, "ref")))
      .map((note) => itemOf(note, noteAuthors[Number(attribute(note, "authorId"))])),
  ];
}

function slideComments(parts: XmlParts, path: string, slide: number, authors: Map<string, string>): HiddenItem[] {
  return findAll(parseRelated(parts, path, /\/comments$/), "cm", "reply").map((comment) => ({
    author: authors.get(attribute(comment, "authorId")) ?? "",
    slide,
    text: textOf({ children: comment.children.filter((child) => !("name" in child) || nameOf(child) !== "replyLst") }),
  }));
}

function speakerNotes(parts: XmlParts, path: string, slide: number): HiddenItem[] {
  // The other shapes of a notes page are its header, its footer and the image of the slide.
  const children = findAll(parseRelated(parts, path, /\/notesSlide$/), "sp").filter((shape) =>
    findAll(shape, "ph").some((placeholder) => attribute(placeholder, "type") === "body"),
  );
  const text = textOf({ children });
  return text === "" ? [] : [{ slide, text }];
}

/** Returns the names of the people who have commented on a workbook or a presentation. */
function authorsById(parts: XmlParts): Map<string, string> {
  const people = [...parts].flatMap(([path, xml]) =>
    /author|person/i.test(path) ? findAll(parse(xml), "cmAuthor", "author", "person") : [],
  );
  return new Map(people.map((one) => [attribute(one, "id"), attribute(one, "name") || attribute(one, "displayName")]));
}

/** Returns the sheets of a workbook or the slides of a presentation in order, each with the path of its part. */
function listedParts(parts: XmlParts, path: string, name: string): { element: Element; path: string }[] {
  const paths = new Map(relationshipsOf(parts, path).map(({ id, target }) => [id, target]));
  return findAll(parse(parts.get(path)), name).flatMap((element) => {
    // A slide also has an `id` without a prefix.
    const id = Object.entries(element.attribs).find(([key]) => key.endsWith(":id"))?.[1];
    return id === undefined ? [] : { element, path: paths.get(id) ?? "" };
  });
}

function parseRelated(parts: XmlParts, path: string, wantedType: RegExp): Parent {
  const related = relationshipsOf(parts, path).filter(({ type }) => wantedType.test(type));
  return { children: related.flatMap(({ target }) => parse(parts.get(target)).children) };
}

function relationshipsOf(parts: XmlParts, path: string): { id: string; type: string; target: string }[] {
  return findAll(parse(parts.get(path.replace(/[^/]*$/, "_rels/$&.rels"))), "Relationship")
    .filter((relationship) => attribute(relationship, "TargetMode") !== "External")
    .map((relationship) => ({
      id: attribute(relationship, "Id"),
      type: attribute(relationship, "Type"),
      target: new URL(attribute(relationship, "Target"), `https://package.invalid/${path}`).pathname.slice(1),
    }));
}

function parse(xml = ""): Parent {
  return parseDocument(xml, { xmlMode: true });
}

/** Prefixes are ignored, because each app chooses its own. */
function nameOf({ name }: { readonly name: string }): string {
  return name.slice(name.indexOf(":") + 1);
}

function findAll({ children }: Parent, ...names: readonly string[]): Element[] {
  return DomUtils.findAll((element) => names.includes(nameOf(element)), children);
}

function attribute({ attribs }: Element, wanted: string): string {
  return Object.entries(attribs).find(([name]) => nameOf({ name }) === wanted)?.[1] ?? "";
}

function textOf(parent: Parent): string {
  return findAll(parent, "p", "br", "t", "text", "noBreakHyphen", "tab").map(ownTextOf).join("").trim();
}

function ownTextOf(element: Element): string {
  const name = nameOf(element);
  if (name === "p" || name === "br") return "\n";
  if (name === "noBreakHyphen") return "\u2011";
  // A `tab` with a position defines a tab stop, and is not a character.
  if (name === "tab") return attribute(element, "pos") === "" ? "\t" : "";
  return DomUtils.textContent(element.children.filter((child) => !("name" in child)));
}
