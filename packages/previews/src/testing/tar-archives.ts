import { pack, type Header } from "tar-stream";

type Item = string | Buffer | (Partial<Header> & { readonly content?: string });

/** Returns the entry of a sparse file as bsdtar writes it. `map` has the offset and the length of each part of `data`. */
export function sparseItem(name: string, sizeBytes: number, map: readonly number[], data: string): Item {
  const fields = { major: "1", minor: "0", name, realsize: String(sizeBytes) };
  const pax = Object.fromEntries(Object.entries(fields).map(([key, value]) => [`GNU.sparse.${key}`, value]));
  const lines = `${[map.length / 2, ...map].join("\n")}\n`;
  return { pax, content: lines.padEnd(Math.ceil(lines.length / 512) * 512, "\0") + data };
}

/** Builds a tar archive. An item is the content of a file, or the header of something else. */
export async function tarOf(items: Readonly<Record<string, Item>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, item] of Object.entries(items)) {
    const header = { name, mtime: new Date("2020-02-03T04:05:06Z") };
    if (typeof item === "string" || Buffer.isBuffer(item)) archive.entry(header, item);
    else archive.entry({ ...header, ...item }, item.content ?? "");
  }
  archive.finalize();
  const pieces: Uint8Array[] = [];
  for await (const piece of archive as unknown as AsyncIterable<Uint8Array>) pieces.push(piece);
  return Buffer.concat(pieces);
}
