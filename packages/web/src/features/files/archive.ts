import { errorFromHttp, listWords } from "@holdfast/base";
import { gatewayUrl, pageMark } from "../../lib/base-path.ts";
import { showToast } from "../../ui/toast-store.ts";

interface Archive {
  readonly address: string;
  /** Files that can't be read. */
  readonly leftOut: readonly { readonly path: string }[];
}

const namedFilesMax = 5;

/** Creates a zip on the server, tells which files it lacks, and returns its URL. Errors: notFound, unavailable. */
export async function prepareArchive(ids: readonly number[]): Promise<string> {
  const answer = await fetch(gatewayUrl("api/v1/archives"), {
    method: "POST",
    headers: [["Content-Type", "application/json"], [...pageMark]],
    body: JSON.stringify({ entryIds: ids.map(String), skipUnreadable: true }),
  }).catch(() => undefined);
  if (answer?.ok !== true) throw errorFromHttp(answer?.status ?? 0, (await answer?.text()) ?? "");
  const { address, leftOut } = (await answer.json()) as Archive;
  if (leftOut.length > 0) tellLeftOut(leftOut.map(({ path }) => path));
  return gatewayUrl(address.replace(/^\//, ""));
}

function tellLeftOut(paths: readonly string[]): void {
  const more = paths.length > namedFilesMax ? [`${paths.length - namedFilesMax} more`] : [];
  showToast(`The zip lacks ${paths.length === 1 ? "1 file" : `${paths.length} files`} that can’t be read`, {
    detail: listWords([...paths.slice(0, namedFilesMax), ...more]),
    isError: true,
  });
}
