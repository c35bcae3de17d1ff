/** The archive formats that clients of Nextcloud may ask for. Holdfast offers only zip. */
const otherArchive = /^application\/(x-)?(g?tar|gzip|tgz|7z-compressed|bzip2|xz|rar|vnd\.rar)$/;

/**
 * Chooses the response to a GET of a folder from the `Accept` header. Only a client that names an archive format gets
 * something other than the notice, because applications check a folder with whatever header they usually send.
 */
export function folderFormatOf(accept: string | undefined): "zip" | "notice" | "notAcceptable" {
  const types = (accept ?? "")
    .toLowerCase()
    .split(",")
    .filter((range) => !/;\s*q=0(\.0*)?\s*(;|$)/.test(range))
    .map((range) => (range.split(";")[0] ?? "").trim());
  if (types.includes("application/zip")) return "zip";
  const acceptsText = types.some((type) => ["*/*", "text/*", "text/plain"].includes(type));
  return !acceptsText && types.some((type) => otherArchive.test(type)) ? "notAcceptable" : "notice";
}
