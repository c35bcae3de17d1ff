import { mkdtemp, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { searchableText } from "./core/document-text.ts";
import { parseDocumentText } from "./jobs.ts";
import { pdfOf, zipOf } from "./testing/documents.ts";
import { quadrantColours, quadrants, seen } from "./testing/quadrants.ts";
import { sourceOf } from "./testing/source-of.ts";
import { openThumbnailsForTest } from "./testing/thumbnails-for-test.ts";
import type { Outcome } from "./thumbnails.ts";

const thumbnails = await openThumbnailsForTest();
afterAll(async () => thumbnails.stop());
const { pages, postScript } = await thumbnails.capabilities();

const pictureOf = async (outcome: Outcome) => (outcome.kind === "made" ? seen(outcome.bytes) : outcome);
const textOf = (outcome: Outcome) =>
  outcome.kind === "made" ? searchableText(parseDocumentText(outcome.bytes)) : outcome;

const box = "100 100 300 200";
const drawing = `%%BoundingBox: ${box}
%AI5_FileFormat 3
%%EndComments
/Helvetica findfont 12 scalefont setfont 102 102 moveto (Harbour) show
`;
const eps = Buffer.from(`%!PS-Adobe-3.0 EPSF-3.0\n${drawing}`);

/** Adds the binary header and the TIFF preview that Windows apps write. */
function withTiff(program: Buffer, tiff: Buffer): Buffer {
  const fields = Uint32Array.of(0xc6d3d0c5, 32, program.length, 0, 0, 32 + program.length, tiff.length, 0xffff);
  return Buffer.concat([Buffer.from(fields.buffer), program, tiff]);
}

/** Makes both converters unusable until the returned function is called. */
async function hideConverters(): Promise<() => void> {
  const folder = await mkdtemp("/var/tmp/holdfast-");
  for (const name of ["gs", "soffice"]) await writeFile(path.join(folder, name), "#!/bin/sh\nexit 1", { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  return () => void vi.unstubAllEnvs();
}

test.skipIf(!postScript).each([
  ["logo.eps", eps],
  [
    "trailer.eps",
    Buffer.from(`%!PS-Adobe-3.0 EPSF-3.0\n${drawing.replace(box, "(atend)")}%%Trailer\n%%BoundingBox: ${box}\n`),
  ],
  [
    "printed.eps",
    Buffer.from(`\x04%!\n%%BoundingBox: ${box}\n<< /PageSize [595 842] >> setpagedevice\n${drawing}showpage`),
  ],
  ["logo.ai", Buffer.from(`%!PS-Adobe-3.0\n${drawing}`)],
])("%s is cropped to its bounding box, and its text is read", async (name, bytes) => {
  const source = sourceOf(name, bytes);
  expect(await pictureOf(await thumbnails.ask(source))).toMatchObject({ size: "512x256" });
  expect(textOf(await thumbnails.ask(source, "text"))).toBe("Harbour");
});

test.skipIf(!postScript)("a PostScript program that never ends is stopped", { timeout: 180_000 }, async () => {
  const source = sourceOf("loop.ps", Buffer.from("%!PS\n{} loop"));
  // Only a background job waits for longer than 30 seconds, which the conversion may take on a busy machine.
  const outcome = await thumbnails.get(source, "text", new AbortController().signal, "background");
  expect(outcome).toMatchObject({ kind: "failed", reason: "tookTooLong" });
});

test.skipIf(!postScript || !pages)("stored previews are used until a converter is installed", async () => {
  const install = await hideConverters();
  const before = await openThumbnailsForTest();
  onTestFinished(async () => before.stop());
  const logo = sourceOf("logo.eps", withTiff(eps, await quadrants(80, 60).tiff().toBuffer()));
  const jpeg = await quadrants(40, 30).jpeg().toBuffer();
  const xmp = `%<xmpGImg:image>${jpeg.toString("base64").replaceAll(/.{72}/g, "$&&#xA;")}</xmpGImg:image>`;
  const letter = sourceOf("letter.rtf", Buffer.from(String.raw`{\rtf1 Dear Ada}`));
  const parts = { "index.xml": "<a/>", "QuickLook/Thumbnail.jpg": jpeg, "QuickLook/Preview.pdf": pdfOf(["Menu"]) };
  const menu = sourceOf("menu.pages", zipOf(parts));
  expect(await before.capabilities()).toMatchObject({ pages: false, postScript: false });
  expect(await pictureOf(await before.ask(logo))).toMatchObject({ size: "80x60", colours: quadrantColours });
  for (const source of [menu, sourceOf("xmp.eps", Buffer.concat([eps, Buffer.from(xmp)]))])
    expect(await pictureOf(await before.ask(source))).toMatchObject({ size: "40x30" });
  expect(textOf(await before.ask(menu, "text"))).toBe("Menu");
  expect(await before.ask(logo, "text")).toMatchObject({ kind: "failed", reason: "needsConverter" });
  expect([await before.ask(logo, "pages"), await before.ask(letter)]).toEqual([{ kind: "none" }, { kind: "none" }]);

  install();
  const after = await openThumbnailsForTest({ directory: before.directory });
  onTestFinished(async () => after.stop());
  expect(await pictureOf(await after.ask(logo))).toMatchObject({ size: "512x256" });
  expect(textOf(await after.ask(logo, "text"))).toBe("Harbour");
  expect(await pictureOf(await after.ask(letter))).toMatchObject({ size: expect.stringMatching(/x512$/) as string });
});

test.skipIf(!pages)("a Visio drawing has a thumbnail and text", async () => {
  const link = (type: string, target: string) =>
    `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="http://schemas.microsoft.com/visio/2010/relationships/${type}" Target="${target}"/></Relationships>`;
  const cells = (values: Record<string, number>) =>
    Object.entries(values).reduce((all, [name, value]) => `${all}<Cell N="${name}" V="${value}"/>`, "");
  const place = cells({ PinX: 2, PinY: 1, Width: 2, Height: 1, LocPinX: 1, LocPinY: 0.5 });
  const source = sourceOf(
    "plan.vsdx",
    zipOf({
      "_rels/.rels": link("document", "visio/document.xml"),
      "visio/document.xml": "<VisioDocument/>",
      "visio/_rels/document.xml.rels": link("pages", "pages/pages.xml"),
      "visio/pages/pages.xml": `<Pages xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><Page ID="0"><PageSheet>${cells({ PageWidth: 4, PageHeight: 2 })}</PageSheet><Rel r:id="r1"/></Page></Pages>`,
      "visio/pages/_rels/pages.xml.rels": link("page", "page1.xml"),
      "visio/pages/page1.xml": `<PageContents><Shapes><Shape ID="1" Type="Shape">${place}<Text>Router</Text></Shape></Shapes></PageContents>`,
    }),
  );
  expect(textOf(await thumbnails.ask(source, "text"))).toBe("Router");
  expect((await thumbnails.ask(source)).kind).toBe("made");
});
