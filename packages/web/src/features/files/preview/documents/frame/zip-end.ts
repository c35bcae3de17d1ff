const endSignature = 0x06054b50;
const endBytes = 22;
const commentLengthOffset = 20;
/** Every zip begins with "PK". */
const startSignature = 0x504b;
/** The search allows for a 64 KiB comment, followed by another 64 KiB of trailing bytes. */
const searchedBytesMax = 2 * 65_536;

/**
 * Removes any bytes after the end of a zip, such as the line feed that some web servers add. Office opens files with
 * trailing bytes, so the preview should too. A file that is not a zip is returned unchanged. See APPNOTE.TXT 4.3.16.
 */
export function withoutTrailingBytes(file: ArrayBuffer): ArrayBuffer {
  const view = new DataView(file);
  if (file.byteLength < endBytes || view.getUint16(0) !== startSignature) return file;
  for (let at = file.byteLength - endBytes; at >= Math.max(0, file.byteLength - searchedBytesMax); at--) {
    if (view.getUint32(at, true) !== endSignature) continue;
    const end = at + endBytes + view.getUint16(at + commentLengthOffset, true);
    if (end <= file.byteLength) return end === file.byteLength ? file : file.slice(0, end);
  }
  return file;
}
