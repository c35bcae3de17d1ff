import { escapeXml } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parseXml, type XmlElement } from "../http/xml-parser.ts";
import { namesOf } from "./addresses.ts";
import { fromExplorerName, toExplorerName } from "./explorer.ts";
import { holds, parseIfHeader, tokensIn } from "./if-header.ts";
import { childrenOf, contentXmlOf, textOf } from "./xml.ts";

test.each([
  ["(<a:1>)", true],
  ["(<a:2>)", false],
  ['(<a:1> ["v1"])', true],
  ['(<a:1> ["v2"])', false],
  ['(<a:2>) (["v1"])', true],
  ["(Not <a:1>)", false],
  ['(not <DAV:no-lock> NOT["v2"])', true],
  ['([W/"v1"])', false],
  ["([v1])", true],
  ['(["]"]), (<a:1>)', true],
])("If: %s is %s", (text, isMet) => {
  expect(parseIfHeader(text).some((list) => holds(list, { etag: '"v1"', tokens: ["a:1"] }))).toBe(isMet);
});

test("each condition list belongs to the resource before it, and all its tokens count as presented", () => {
  const lists = parseIfHeader("<http://host/a> (<a:1>) (Not <a:2>) </b> (<a:1>)");
  expect(lists.map(({ resource }) => resource)).toEqual(["http://host/a", "http://host/a", "/b"]);
  expect(tokensIn(lists)).toEqual(["a:1", "a:2"]);
});

const manyResources = Array.from({ length: 33 }, (_, number) => `</${number}> (<a:1>)`).join(" ");

test.each([
  "",
  "()",
  "(<a:1>",
  "<a:1>",
  "</a> </b> (<a:1>)",
  "(<a:1>) </a>",
  "(Not)",
  "((<a:1>))",
  "(a)",
  manyResources,
])("If: %s is refused", (text) => expect(() => parseIfHeader(text)).toThrow("The If header"));

test("names are decoded once, also from UTF-8 that was not encoded", () => {
  const raw = Buffer.from("é").toString("latin1");
  expect(namesOf(`/a%20b//c+d/%252F/e\\f/${raw}/`)).toEqual(["a b", "c+d", "%2F", "e\\f", "é"]);
});

const parse = (text: string | Buffer): XmlElement => parseXml(Buffer.from(text)) ?? expect.unreachable();

test.each([
  ["UTF-8 with a mark", Buffer.from("\ufeff<a>é</a>")],
  ["UTF-16 with a mark", Buffer.from("\ufeff<a>é</a>", "utf16le")],
  ["UTF-16 in the other order", Buffer.from('<?xml version="1.0" encoding="UTF-16"?><a>é</a>', "utf16le").swap16()],
  ["Latin-1", Buffer.from('<?xml version="1.0" encoding="ISO-8859-1"?><a>é</a>', "latin1")],
  ["UTF-8 that says UTF-16", Buffer.from('<?xml version="1.0" encoding="utf-16"?><a>é</a>')],
])("XML is read in %s", (_name, bytes) => expect(textOf(parse(bytes))).toBe("é"));

test.each([
  ["a DOCTYPE", "<!DOCTYPE a><a/>"],
  ["an entity", "<a>&other;</a>"],
  ["an open element", "<a><b></b>"],
  ["an unknown prefix", "<x:a/>"],
  ["deep nesting", "<a>".repeat(33) + "</a>".repeat(33)],
  ["many elements", `<a>${"<b/>".repeat(5000)}</a>`],
  ["a long namespace", `<a xmlns="${"n".repeat(600)}"/>`],
  ["bytes that are no UTF-8", Buffer.from("<a>é</a>", "latin1")],
])("XML with %s is refused", (_name, text) => expect(() => parse(text)).toThrow("The request's XML"));

test("a value keeps its namespaces, attributes and white space wherever it is put", () => {
  const [value] = childrenOf(
    parse('<r xmlns="R" xmlns:p="P"><v> <a p:k="&#9;"><b xmlns=""/></a><![CDATA[<]]></v></r>'),
  );
  expect(value && contentXmlOf(value)).toBe(' <a xmlns="R" xmlns:p="P" p:k="&#9;"><b xmlns=""></b></a>&lt;');
});

test("any text can be put into XML", () => {
  expect(textOf(parse(`<a>${escapeXml('<&"]]>\r\u0001\uffff')}</a>`))).toBe('<&"]]>\r\ufffd\ufffd');
});

test("Explorer is shown no name that Windows forbids, and each shown name maps back to its file", () => {
  const names = fc.string({ unit: fc.constantFrom(...'a. :*?"<>|\\\uf000\uf03a\uf02e\uf041'.split("")) });
  fc.assert(
    fc.property(names, (name) => {
      expect(toExplorerName(name)).not.toMatch(/[<>:"\\|?*]|[. ]$/);
      expect(fromExplorerName(toExplorerName(name))).toBe(name);
    }),
  );
});
