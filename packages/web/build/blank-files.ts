/** Builds the empty files with which a new spreadsheet or presentation starts. Source: ECMA-376. */
import { posix } from "node:path";
import { strToU8, zipSync } from "fflate";

const schemas = "http://schemas.openxmlformats.org";
const relationships = `${schemas}/officeDocument/2006/relationships`;

/** A file in the package. `links` are the types of the parts that it refers to, as "rId1", "rId2" and so on. */
type Part = readonly [path: string, contentType: string, xml: string, links?: readonly string[]];

/** Returns a workbook with one empty sheet. */
export function blankSpreadsheet(): Buffer {
  const root = (name: string, content: string) =>
    `<${name} xmlns="${schemas}/spreadsheetml/2006/main" xmlns:r="${relationships}">${content}</${name}>`;
  const sheets = '<sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets>';
  return zipParts({
    officeDocument: ["xl/workbook.xml", "spreadsheetml.sheet.main", root("workbook", sheets), ["worksheet"]],
    worksheet: ["xl/worksheets/sheet1.xml", "spreadsheetml.worksheet", root("worksheet", "<sheetData/>")],
  });
}

const accents = ["4472C4", "ED7D31", "A5A5A5", "FFC000", "5B9BD5", "70AD47"].map((rgb, at) => [`accent${at + 1}`, rgb]);
const colours = [...accents, ["hlink", "0563C1"], ["folHlink", "954F72"]];

/** Returns a 16:9 presentation with one slide, which has placeholders for a title and a text. */
export function blankPresentation(): Buffer {
  const root = (name: string, content: string) =>
    `<${name} xmlns="${schemas}/presentationml/2006/main" xmlns:a="${schemas}/drawingml/2006/main" xmlns:r="${relationships}">${content}</${name}>`
      // Some readers recognise only the customary prefix.
      .replaceAll(/<(\/?)(\w+[ />])/g, "<$1p:$2")
      .replace("xmlns=", "xmlns:p=");
  const placeholder = (index: number, type: string, topEmu: number, heightEmu: number) =>
    `<sp><nvSpPr><cNvPr id="${index + 2}" name="${type}"/><cNvSpPr/><nvPr><ph type="${type}" idx="${index}"/></nvPr></nvSpPr>
    <spPr><a:xfrm><a:off x="838200" y="${topEmu}"/><a:ext cx="10515600" cy="${heightEmu}"/></a:xfrm></spPr>
    <txBody><a:bodyPr/><a:p/></txBody></sp>`;
  const shapes = `<cSld><spTree><nvGrpSpPr><cNvPr id="1" name=""/><cNvGrpSpPr/><nvPr/></nvGrpSpPr><grpSpPr/>
    ${placeholder(0, "title", 365_125, 1_325_563)}${placeholder(1, "body", 1_825_625, 4_351_338)}</spTree></cSld>`;
  const textStyle = (name: string, points: number) =>
    `<${name}><a:lvl1pPr><a:defRPr sz="${points * 100}"/></a:lvl1pPr></${name}>`;
  const master = `${shapes}<clrMap bg1="lt1" tx1="dk1" bg2="lt2" tx2="dk2" ${colours.map(([name]) => `${name}="${name}"`).join(" ")}/>
    <sldLayoutIdLst><sldLayoutId id="2147483649" r:id="rId1"/></sldLayoutIdLst>
    <txStyles>${textStyle("titleStyle", 44)}${textStyle("bodyStyle", 28)}</txStyles>`;
  const main = `<sldMasterIdLst><sldMasterId id="2147483648" r:id="rId1"/></sldMasterIdLst>
    <sldIdLst><sldId id="256" r:id="rId2"/></sldIdLst><sldSz cx="12192000" cy="6858000"/><notesSz cx="6858000" cy="9144000"/>`;
  const part = (type: string, xml: string, ...links: string[]): Part => [
    `ppt/${type}s/${type}1.xml`,
    `presentationml.${type}`,
    xml,
    links,
  ];
  return zipParts({
    officeDocument: [
      "ppt/presentation.xml",
      "presentationml.presentation.main",
      root("presentation", main),
      ["slideMaster", "slide", "theme"],
    ],
    slideMaster: part("slideMaster", root("sldMaster", master), "slideLayout", "theme"),
    slideLayout: part("slideLayout", root("sldLayout", shapes), "slideMaster"),
    slide: part("slide", root("sld", shapes), "slideLayout"),
    theme: ["ppt/theme/theme1.xml", "theme", themeXml()],
  });
}

function themeXml(): string {
  const scheme = [...Object.entries({ dk1: "000000", lt1: "FFFFFF", dk2: "44546A", lt2: "E7E6E6" }), ...colours];
  const font = '<a:latin typeface="Calibri"/><a:ea typeface=""/><a:cs typeface=""/>';
  const fill = '<a:solidFill><a:schemeClr val="phClr"/></a:solidFill>';
  const styles = {
    fill,
    ln: `<a:ln w="12700">${fill}</a:ln>`,
    effect: "<a:effectStyle><a:effectLst/></a:effectStyle>",
    bgFill: fill,
  };
  const lists = Object.entries(styles).map(
    ([name, style]) => `<a:${name}StyleLst>${style.repeat(3)}</a:${name}StyleLst>`,
  );
  return `<a:theme xmlns:a="${schemas}/drawingml/2006/main" name="Plain"><a:themeElements>
    <a:clrScheme name="Plain">${scheme.map(([name, rgb]) => `<a:${name}><a:srgbClr val="${rgb}"/></a:${name}>`).join("")}</a:clrScheme>
    <a:fontScheme name="Plain"><a:majorFont>${font}</a:majorFont><a:minorFont>${font}</a:minorFont></a:fontScheme>
    <a:fmtScheme name="Plain">${lists.join("")}</a:fmtScheme></a:themeElements></a:theme>`;
}

/** Builds a package from its parts, which are keyed by their relationship types. */
function zipParts(parts: Readonly<Record<string, Part>>): Buffer {
  const files: Record<string, Uint8Array> = {};
  const add = (path: string, xml: string) => (files[path] = strToU8(`<?xml version="1.0" encoding="UTF-8"?>\n${xml}`));
  const addLinks = (path: string, types: readonly string[]) => {
    const { dir, base } = posix.parse(path);
    const links = types.map(
      (type, at) =>
        `<Relationship Id="rId${at + 1}" Type="${relationships}/${type}" Target="${posix.relative(dir, parts[type]?.[0] ?? "")}"/>`,
    );
    add(
      posix.join(dir, `_rels/${base}.rels`),
      `<Relationships xmlns="${schemas}/package/2006/relationships">${links.join("")}</Relationships>`,
    );
  };
  const vendor = "application/vnd.openxmlformats";
  const types = Object.values(parts).map(
    ([path, type]) => `<Override PartName="/${path}" ContentType="${vendor}-officedocument.${type}+xml"/>`,
  );
  types.unshift(`<Default Extension="rels" ContentType="${vendor}-package.relationships+xml"/>`);
  add("[Content_Types].xml", `<Types xmlns="${schemas}/package/2006/content-types">${types.join("")}</Types>`);
  addLinks("", ["officeDocument"]);
  for (const [path, , xml, links] of Object.values(parts)) {
    add(path, xml);
    if (links !== undefined) addLinks(path, links);
  }
  // The date is fixed, so that every build has the same hash.
  return Buffer.from(zipSync(files, { mtime: "2000-01-01T00:00" }));
}
