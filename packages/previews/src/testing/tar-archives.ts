import { pack, type Header } from "tar-stream";

/** Builds a tar archive. An item is the content of a file, or the header of something else. */
export async function tarOf(items: Readonly<Record<string, string | Buffer | Partial<Header>>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, item] of Object.entries(items)) {
    const header = { name, mtime: new Date("2020-02-03T04:05:06Z") };
    if (typeof item === "string" || Buffer.isBuffer(item)) archive.entry(header, item);
    else archive.entry({ ...header, ...item }, "");
  }
  archive.finalize();
  const pieces: Uint8Array[] = [];
  for await (const piece of archive as unknown as AsyncIterable<Uint8Array>) pieces.push(piece);
  return Buffer.concat(pieces);
}
