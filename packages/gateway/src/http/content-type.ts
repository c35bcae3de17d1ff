import { extensionOf } from "@holdfast/base";
import mime from "mime";

/** The media type by a file name's extension; unknown ones are `application/octet-stream`. */
export function contentTypeOf(name: string): string {
  const extension = extensionOf(name);
  // ".ts" is registered as MPEG transport stream, but in users' folders it is usually TypeScript.
  const type = extension === "ts" ? "text/plain" : mime.getType(extension);
  if (type === null) return "application/octet-stream";
  return type.startsWith("text/") ? `${type}; charset=utf-8` : type;
}

/**
 * The `Content-Security-Policy` for showing a user's file in the browser. The file comes from our own origin, so
 * scripts in it must not run; most files get a sandbox. Browsers' PDF viewers do not work in a sandbox, and neither do
 * media players, because the sandbox has another origin.
 */
export function inlinePolicyOf(contentType: string): string {
  if (/^(audio|video)\//.test(contentType))
    return "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'self'";
  if (contentType === "application/pdf") return "frame-ancestors 'self'";
  return "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; media-src 'self'; frame-ancestors 'self'";
}
