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
}

const namedFilesMax = 5;

/**
 * Returns the name for a zip. A zip of several entries is named after their folder, as in "Trips (3 items)". For a
 * single entry other than the root, the result is an empty string, which tells the server to use the entry's name.
 */
function archiveName(ids: readonly number[]): string {
  const [parentId = noParentId, ...otherParentIds] = new Set(entriesOf(ids).map((entry) => entry.parentId));
  const [firstId] = ids;
  if (firstId !== undefined && ids.length === 1) return parentId === noParentId ? folderName(firstId) : "";
  const hasKnownFolder = otherParentIds.length === 0 && entriesOf([parentId]).length > 0;
  const folder = hasKnownFolder ? folderName(parentId) : "Holdfast";
  return t("{folder} ({count, plural, one {# item} other {# items}})", { folder, count: ids.length });
}

/**
 * Prepares a zip on the server and returns its URL. Shows a warning if any files were left out. Errors: notFound,
 * unavailable.
 */
export async function prepareArchive(ids: readonly number[]): Promise<string> {
  const request = { entryIds: ids.map(String), name: archiveName(ids), skipUnreadable: true };
  const { address, leftOut } = (await postJson("api/v1/archives", request)) as Archive;
  if (leftOut.length > 0) warnAboutSkippedFiles(leftOut.map(({ path }) => path));
  return gatewayUrl(address.replace(/^\//, ""));
}

function warnAboutSkippedFiles(paths: readonly string[]): void {
  const title = t(
    "{count, plural, one {The zip file is missing # file that can’t be read} other {The zip file is missing # files that can’t be read}}",
    { count: paths.length },
  );
  showToast(title, { detail: formatShortList(paths.slice(0, namedFilesMax), paths.length), isError: true });
}
