const endSignature = 0x06054b50;
const endBytes = 22;
/** A comment of 64 KiB, and as much again behind it. */
const searchedBytesMax = 2 * 65_536;

/**
 * Cuts off what follows a zip, such as the line feed that some web servers add. Office opens such files. Other bytes
 * stay as they are. Source: APPNOTE.TXT 4.3.16.
 */
export function withoutTrailingBytes(file: ArrayBuffer): ArrayBuffer {
  const view = new DataView(file);
  if (file.byteLength < endBytes || view.getUint16(0) !== 0x504b) return file;
  for (let at = file.byteLength - endBytes; at >= Math.max(0, file.byteLength - searchedBytesMax); at--) {
    if (view.getUint32(at, true) !== endSignature) continue;
    const end = at + endBytes + view.getUint16(at + 20, true);
    if (end <= file.byteLength) return end === file.byteLength ? file : file.slice(0, end);
  }
  return file;
}
