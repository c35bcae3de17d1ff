import { crc32 } from "node:zlib";

/**
 * Packs files into an uncompressed zip. There must be fewer than 65,535 files with less than 4 GiB in total. Source:
 * PKWARE's APPNOTE.TXT, 4.3.
 */
export function storedZip(files: ReadonlyMap<string, Uint8Array>): Uint8Array {
  const [entries, directory]: [Uint8Array[], Uint8Array[]] = [[], []];
  let offsetBytes = 0;
  for (const [path, bytes] of files) {
    const name = Buffer.from(path);
    const [local, central] = [Buffer.alloc(30), Buffer.alloc(46)];
    local.writeUInt32LE(0x04034b50, 0);
    // The name is in UTF-8.
    local.writeUInt16LE(0x800, 6);
    local.writeUInt32LE(crc32(bytes), 14);
    local.writeUInt32LE(bytes.length, 18);
    local.writeUInt32LE(bytes.length, 22);
    local.writeUInt16LE(name.length, 26);
    central.writeUInt32LE(0x02014b50, 0);
    // A central record repeats the fields of the local header.
    local.copy(central, 6, 4);
    central.writeUInt32LE(offsetBytes, 42);
    entries.push(local, name, bytes);
    directory.push(central, name);
    offsetBytes += local.length + name.length + bytes.length;
  }
  const [listed, end] = [Buffer.concat(directory), Buffer.alloc(22)];
  end.writeUInt32LE(0x06054b50, 0);
  end.writeUInt16LE(files.size, 8);
  end.writeUInt16LE(files.size, 10);
  end.writeUInt32LE(listed.length, 12);
  end.writeUInt32LE(offsetBytes, 16);
  return Buffer.concat([...entries, listed, end]);
}
