import { gatewayUrl } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { postJson } from "../../lib/post-json.ts";
import { showToast } from "../../ui/toast-store.ts";
import { entriesOf, folderName } from "./drive-store.ts";
import { noParentId } from "./model/entry.ts";
import { formatShortList } from "./model/item-text.ts";

interface Archive {
  readonly address: string;
  /** The files that the zip omits because their content cannot be read. */
  readonly leftOut: readonly { readonly path: string }[];
  /** In History: the paths of the files that have no content from that time, and of those with an earlier version. */
  readonly missing?: readonly string[];
  readonly earlierVersions?: readonly string[];
}

const namedFilesMax = 5;

/**
 * Returns the name for a zip. A zip of several entries is named after their folder, as in "Trips (3 items)". For a
 * single entry other than the root, the result is an empty string, which tells the server to use the entry's name.
 */
function archiveName(ids: readonly number[], atMs: number | undefined): string {
  const [parentId = noParentId, ...otherParentIds] = new Set(entriesOf(ids, atMs).map((entry) => entry.parentId));
  const [firstId] = ids;
  if (firstId !== undefined && ids.length === 1) return parentId === noParentId ? folderName(firstId, atMs) : "";
  const hasKnownFolder = otherParentIds.length === 0 && entriesOf([parentId], atMs).length > 0;
  const folder = hasKnownFolder ? folderName(parentId, atMs) : "Holdfast";
  return t("{folder} ({count, plural, one {# item} other {# items}})", { folder, count: ids.length });
}

/**
 * Prepares a zip on the server and returns its URL. Shows a warning if any files were left out. Errors: notFound,
 * unavailable.
 */
export async function prepareArchive(ids: readonly number[], atMs: number | undefined): Promise<string> {
  const request = { entryIds: ids.map(String), name: archiveName(ids, atMs), skipUnreadable: true };
  const {
    address,
    leftOut,
    missing = [],
    earlierVersions = [],
  } = (await postJson(`api/v1/archives${atMs === undefined ? "" : `?at=${atMs}`}`, request)) as Archive;
  warnAboutSkippedFiles(leftOut.map(({ path }) => path));
  warnAboutPastContent(missing, earlierVersions);
  return gatewayUrl(address.replace(/^\//, ""));
}

function warnAboutSkippedFiles(paths: readonly string[]): void {
  const title = t(
    "{count, plural, one {The zip file is missing # file that can’t be read} other {The zip file is missing # files that can’t be read}}",
    { count: paths.length },
  );
  warn(title, paths);
}

function warnAboutPastContent(missing: readonly string[], earlier: readonly string[]): void {
  warn(
    t(
      "{count, plural, one {The zip file is missing # file whose content from that time is unavailable} other {The zip file is missing # files whose content from that time is unavailable}}",
      { count: missing.length },
    ),
    missing,
  );
  warn(
    t(
      "{count, plural, one {The zip file may contain an earlier version of # file} other {The zip file may contain earlier versions of # files}}",
      { count: earlier.length },
    ),
    earlier,
  );
}

function warn(title: string, paths: readonly string[]): void {
  if (paths.length > 0)
    showToast(title, { detail: formatShortList(paths.slice(0, namedFilesMax), paths.length), isError: true });
}
