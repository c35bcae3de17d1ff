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

/**
 * Returns the `Content-Security-Policy` for showing a user's file in the browser. The file is served from the web app's
 * origin, so any scripts in the file must not run. Most files are therefore sandboxed. PDF, audio and video files are
 * exceptions, because the browsers' viewers do not work in a sandbox.
 */
export function inlinePolicyOf(contentType: string): string {
  if (/^(audio|video)\//.test(contentType))
    return "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'self'";
  if (contentType === "application/pdf") return "frame-ancestors 'self'";
  return "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; media-src 'self'; frame-ancestors 'self'";
}
