import { extensionOf } from "@holdfast/base";
import mime from "mime";

/** Returns the media type for a file name's extension, or `application/octet-stream` if the extension is unknown. */
export function contentTypeOf(name: string): string {
  const extension = extensionOf(name);
  // ".ts" is registered as MPEG transport stream, but in users' folders it is usually TypeScript.
  const type = extension === "ts" ? "text/plain" : mime.getType(extension);
  if (type === null) return "application/octet-stream";
  return type.startsWith("text/") ? `${type}; charset=utf-8` : type;
}
