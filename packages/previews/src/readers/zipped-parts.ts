import path from "node:path";
import type { TextCollector } from "../core/document-text.ts";
import type { ZipArchive } from "../decoders/zip-archive.ts";
import { createParser, type Attributes, type MarkupHandler } from "./markup.ts";

/** The maximum total number of bytes that are unpacked from the parts of a document. */
const unpackedBytesMax = 256 * 1024 * 1024;

/** The parts of a document that is a zip of XML files. */
export class ZippedParts {
  readonly zip: ZipArchive;
  readonly collector: TextCollector;
  #leftBytes = unpackedBytesMax;

  constructor(zip: ZipArchive, collector: TextCollector) {
    this.zip = zip;
    this.collector = collector;
  }

  /**
   * Streams a part to `handler` until a limit is reached. A missing part is treated as empty. Throws the same errors as
   * `ZipArchive.unpack`.
   */
  async parse(partPath: string, handler: MarkupHandler, syntax: "xml" | "html" = "xml"): Promise<void> {
    const entry = this.zip.find(partPath);
    if (entry === undefined || !this.#wantsMore()) return;
    const parser = createParser(handler, syntax);
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    for await (const piece of this.zip.unpack(entry)) {
      if (!this.#wantsMore()) break;
      this.#leftBytes -= piece.length;
      decoder ??= new TextDecoder(declaredEncoding(piece) ?? "utf-8");
      parser.write(decoder.decode(piece, { stream: true }));
    }
    parser.end();
  }

  /** Returns the attributes of each element with this name in a part, in document order. */
  async elements(partPath: string, wanted: string): Promise<readonly Attributes[]> {
    const found: Attributes[] = [];
    const open = (name: string, attributes: Attributes): void => {
      if (name === wanted) found.push(attributes);
    };
    await this.parse(partPath, { open });
    return found;
  }

  #wantsMore(): boolean {
    this.collector.isTruncated ||= this.#leftBytes <= 0;
    return this.#leftBytes > 0 && this.collector.wantsMore();
  }
}

/**
 * Returns the encoding that is declared at the start of an XML or HTML document, or undefined if no known encoding is
 * declared.
 */
export function declaredEncoding(bytes: Uint8Array): string | undefined {
  const start = Buffer.from(bytes.subarray(0, 1024)).toString("latin1");
  if (start.startsWith("\xff\xfe") || start.startsWith("<\0")) return "utf-16le";
  if (start.startsWith("\xfe\xff") || start.startsWith("\0<")) return "utf-16be";
  const label = /<(?:\?xml|meta)\s[^>]*(?:encoding|charset)=["']?([\w-]+)/i.exec(start)?.[1];
  try {
    // A declaration that was readable as ASCII cannot be in UTF-16, whatever it says.
    return label === undefined || /^utf-?16/i.test(label) ? undefined : new TextDecoder(label).encoding;
  } catch {
    // `TextDecoder` does not know this encoding.
    return undefined;
  }
}

/** Resolves a reference in the part `from` to a path in the zip. */
export function resolvePart(from: string, reference: string): string {
  const decoded = reference.replaceAll(/(%[0-9a-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll("%", ""), "hex").toString(),
  );
  return path.posix.resolve("/", path.posix.dirname(from), decoded.replaceAll("\\", "/")).slice(1);
}
