import type { Block, Inline } from "@firecrawl/anydoc-wasm";
import { decodeText } from "@holdfast/text";
import type { Separator, TextCollector } from "../core/document-text.ts";
import { readSlides } from "../core/powerpoint-97.ts";
import { DecodeFailure } from "../decoders/source-file.ts";
import { readInstalledFile } from "../node/installed-file.ts";
import type { Streams } from "./compound-file.ts";

/** The first two bytes of a document in the format of Word 97 and later. */
const word97Signature = 0xa5ec;
const wordParts = ["getBody", "getTextboxes", "getHeaders", "getFootnotes", "getEndnotes", "getAnnotations"] as const;

/** Writes the text of a DOC file, without deleted text. Errors: `DecodeFailure`, and the errors of the library. */
export async function readDoc(bytes: Uint8Array, streams: Streams, collector: TextCollector): Promise<void> {
  const writeLines = (text: string): void => {
    for (const line of text.split(/[\r\n]/)) {
      collector.write(line.trim());
      collector.separate(line.includes("\t") ? "line" : "paragraph");
    }
  };
  const stream = Buffer.from(streams.get("worddocument") ?? []);
  if (stream.readUInt16LE(0) !== word97Signature) return writeLines(await textOfWord6(stream));
  const { default: WordExtractor } = await import("word-extractor");
  const document = await new WordExtractor().extract(Buffer.from(bytes));
  for (const part of wordParts) {
    if (part === "getHeaders") collector.beginSection("notes");
    writeLines(document[part]({ filterUnicode: false }));
  }
}

/**
 * Reads the text of a Word 6 or Word 95 file, which is stored contiguously between the offsets `fcMin` and `fcMac`.
 * Files that were saved with "fast save" have a different layout and are not supported.
 */
async function textOfWord6(stream: Buffer): Promise<string> {
  const isFastSaved = (stream.readUInt16LE(10) & 4) !== 0;
  const raw = stream.toString("latin1", stream.readUInt32LE(24), stream.readUInt32LE(28));
  // A field's code runs from the byte 0x13 to 0x14 or 0x15. The byte 0x07 ends a table cell.
  // oxlint-disable-next-line no-control-regex
  const shown = raw.replaceAll(/\x13[^\x13-\x15]*|[\x01-\x06\x08\x0e-\x1f]/g, "").replaceAll("\x07", "\t");
  const text = isFastSaved ? undefined : await decodeText(Buffer.from(shown, "latin1"));
  if (text === undefined) throw new DecodeFailure("unknown", "an unsupported format older than Word 97");
  return text;
}

/** Writes the text of a PPT file. Errors: `DecodeFailure`. */
export function readPpt(streams: Streams, collector: TextCollector): void {
  const stream = (name: string): Uint8Array => streams.get(name) ?? new Uint8Array();
  const slides = readSlides(stream("powerpoint document"), stream("current user"));
  if (slides === undefined) throw new DecodeFailure("unknown", "a format older than PowerPoint 97");
  for (const [index, paragraphs] of slides.entries()) {
    collector.beginSection("slide", String(index + 1));
    for (const paragraph of paragraphs) {
      collector.write(paragraph.trim());
      collector.separate("paragraph");
    }
  }
}

/** Writes the text of an RTF file. Errors from the library are passed on. */
export async function readRtf(bytes: Uint8Array, collector: TextCollector): Promise<void> {
  const anydoc = await import("@firecrawl/anydoc-wasm");
  anydoc.initSync({ module: await readInstalledFile("@firecrawl/anydoc-wasm/anydoc_wasm_bg.wasm") });
  try {
    const { blocks, notes } = anydoc.toDocument(withRightSkips(bytes), "rtf");
    writeBlocks(blocks, "paragraph", collector);
    collector.beginSection("notes");
    for (const note of notes) writeBlocks(note.blocks, "paragraph", collector);
  } catch (thrown) {
    const { code, message } = thrown as { readonly code?: string; readonly message: string };
    throw code === "resourceLimit" ? new DecodeFailure("tooLarge", message) : thrown;
  }
}

/**
 * Rewrites RTF to work around two bugs in the anydoc library. anydoc omits headers, footers and some styled text from
 * OpenOffice, so the control words that introduce them are replaced with unknown ones. anydoc also keeps text that was
 * deleted with tracked changes, so that text is marked with `\*`, which makes anydoc skip it. Every replacement has the
 * same length as the original, because binary data in RTF states its own length.
 */
function withRightSkips(rtf: Uint8Array): Uint8Array {
  const skipping = /\\\\|\\(?:header|footer)[lrf]?(?![a-z])|(?<!\{\s{0,8})\\\*(?=\\cs\d)/g;
  const unknown = (word: string): string => (word === "\\\\" ? word : `\\x${word.slice(2)}`);
  const deleted = /\\\\|\\deleted(?![a-z\d])(?=(?:[^{}\\]|\\(?!plain|deleted)[^]){0,100000}\})/g;
  const skipped = (word: string): string => (word === "\\\\" ? word : String.raw`\*\xxxxx`);
  const source = Buffer.from(rtf).toString("latin1");
  return Buffer.from(source.replaceAll(skipping, unknown).replaceAll(deleted, skipped), "latin1");
}

function writeBlocks(blocks: readonly Block[], separator: Separator, collector: TextCollector): void {
  for (const { content = [], text = "", blocks: inner = [], list, table } of blocks) {
    collector.write((textOf(content) + text).trim());
    writeBlocks(inner, separator, collector);
    for (const item of list?.items ?? []) writeBlocks(item.blocks, separator === "space" ? "space" : "line", collector);
    for (const row of table?.grid ?? []) {
      for (const { cell } of row) {
        writeBlocks(cell?.blocks ?? [], "space", collector);
        collector.separate("cell");
      }
      collector.separate("line");
    }
    collector.separate(separator);
  }
}

function textOf(inlines: readonly Inline[]): string {
  return inlines
    .map(({ kind, text, content = [] }) => (kind === "lineBreak" ? "\n" : (text ?? textOf(content))))
    .join("");
}
