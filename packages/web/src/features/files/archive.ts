import { counted, listWords } from "@holdfast/base";
import { gatewayUrl } from "../../lib/base-path.ts";
import { postJson } from "../../lib/post-json.ts";
import { showToast } from "../../ui/toast-store.ts";
import { folderName } from "./drag.ts";
import { entriesOf } from "./drive-store.ts";

interface Archive {
  readonly address: string;
  /** Files that can't be read. */
  readonly leftOut: readonly { readonly path: string }[];
}

const namedFilesMax = 5;

/**
 * Names a zip of several entries after their folder, as in "Trips (3 items)". For a single entry other than the root,
 * the name is empty, and the server uses that entry's name.
 */
function archiveName(ids: readonly number[]): string {
  const [parentId = 0, ...others] = new Set(entriesOf(ids).map((entry) => entry.parentId));
  if (ids.length === 1) return parentId === 0 ? folderName(ids[0] ?? 0) : "";
  const place = others.length === 0 && entriesOf([parentId]).length > 0 ? folderName(parentId) : "Holdfast";
  return `${place} (${ids.length} items)`;
}

/**
 * Prepares a zip on the server, warns about the files that it omits, and returns its URL. Errors: notFound,
 * unavailable.
 */
export async function prepareArchive(ids: readonly number[]): Promise<string> {
  const request = { entryIds: ids.map(String), name: archiveName(ids), skipUnreadable: true };
  const { address, leftOut } = (await postJson("api/v1/archives", request)) as Archive;
  if (leftOut.length > 0) warnAboutSkippedFiles(leftOut.map(({ path }) => path));
  return gatewayUrl(address.replace(/^\//, ""));
}

function warnAboutSkippedFiles(paths: readonly string[]): void {
  const more = paths.length > namedFilesMax ? [`${paths.length - namedFilesMax} more`] : [];
  showToast(`The zip lacks ${counted(paths.length, "file")} that can’t be read`, {
    detail: listWords([...paths.slice(0, namedFilesMax), ...more]),
    isError: true,
  });
}
