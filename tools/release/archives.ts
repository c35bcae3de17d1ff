// Writes the tar and ar formats. The output depends only on the files and the given time. The tar libraries on npm store
// long names in PAX headers, which dpkg rejects, and the `tar` command differs between systems.
import { contentOf, type ReleaseFile, withFolders } from "./files.ts";

const blockBytes = 512;
const nameBytesMax = 100;
const typeFlags = { copy: "0", content: "0", link: "2", folder: "5", longName: "L", longTarget: "K" } as const;

interface TarHeader {
  readonly name: string;
  readonly type: keyof typeof typeFlags;
  readonly sizeBytes: number;
  readonly mode?: number;
  readonly ownerId?: number | undefined;
  readonly target?: string;
  readonly timeSeconds?: number;
}

function encodeHeader(header: TarHeader): Buffer {
  const block = Buffer.alloc(blockBytes);
  const writeOctal = (value: number, offset: number, fieldBytes: number): void =>
    void block.write(value.toString(8).padStart(fieldBytes - 1, "0"), offset);
  block.write(header.name, 0, nameBytesMax);
  writeOctal(header.mode ?? 0, 100, 8);
  writeOctal(header.ownerId ?? 0, 108, 8);
  writeOctal(0, 116, 8);
  writeOctal(header.sizeBytes, 124, 12);
  writeOctal(header.timeSeconds ?? 0, 136, 12);
  // The checksum is calculated with spaces in its own field.
  block.fill(" ", 148, 156);
  block.write(typeFlags[header.type], 156);
  block.write(header.target ?? "", 157, nameBytesMax);
  block.write("ustar  ", 257);
  if (header.ownerId === undefined) block.write("root", 265);
  block.write("root", 297);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  block.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
  return block;
}

function* tarRecord(header: Omit<TarHeader, "sizeBytes">, content: Buffer): Generator<Buffer> {
  yield encodeHeader({ ...header, sizeBytes: content.length });
  if (content.length > 0) yield content;
  if (content.length % blockBytes !== 0) yield Buffer.alloc(blockBytes - (content.length % blockBytes));
}

/** Yields the extra record in which GNU tar stores a name that does not fit into the header. */
function* longNameRecord(type: "longName" | "longTarget", name: string): Generator<Buffer> {
  if (Buffer.byteLength(name) >= nameBytesMax)
    yield* tarRecord({ name: "././@LongLink", type }, Buffer.from(`${name}\0`));
}

/**
 * Yields an archive in the GNU tar format, with the files and their folders in sorted order. Every name starts with
 * `prefix`, which is the top folder's name with a trailing slash. Every item has the time `timeSeconds`.
 */
export function* tarOf(files: readonly ReleaseFile[], prefix: string, timeSeconds: number): Generator<Buffer> {
  const top: ReleaseFile = { path: "", kind: "folder", mode: 0o755 };
  for (const file of [top, ...withFolders(files)]) {
    const name = `${prefix}${file.path}${file.kind === "folder" && file !== top ? "/" : ""}`;
    const details = file.kind === "link" ? { target: file.target, mode: 0o777 } : file;
    if (file.kind === "link") yield* longNameRecord("longTarget", file.target);
    yield* longNameRecord("longName", name);
    yield* tarRecord({ ...details, name, type: file.kind, timeSeconds }, contentOf(file));
  }
  yield Buffer.alloc(2 * blockBytes);
}

/** Yields an archive in the ar format, which is the outer layer of a Debian package (see deb(5)). */
export function* arOf(members: readonly (readonly [string, Buffer])[], timeSeconds: number): Generator<Buffer> {
  yield Buffer.from("!<arch>\n");
  for (const [name, content] of members) {
    const fields = [name.padEnd(16), String(timeSeconds).padEnd(12), "0     0     100644  "];
    yield Buffer.from(`${fields.join("")}${String(content.length).padEnd(10)}\`\n`);
    yield content;
    if (content.length % 2 === 1) yield Buffer.from("\n");
  }
}
