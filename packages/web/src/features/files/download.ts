import { errorFromHttp } from "@holdfast/base";
import { gatewayUrl, pageMark } from "../../lib/base-path.ts";
import { contentUrl } from "../../lib/addresses.ts";
import { explainFailure } from "../../lib/failure.ts";
import { showToast } from "../../ui/toast-store.ts";
import { useDrive } from "./drive-store.ts";

/** Downloads a single file directly, and folders or several entries as a zip. The browser shows the progress. */
export async function downloadEntries(ids: readonly number[]): Promise<void> {
  const { entries } = useDrive.getState();
  const [single, ...others] = ids.flatMap((id) => entries.get(id) ?? []);
  if (single?.kind === "file" && others.length === 0) return save(contentUrl(single));
  try {
    save(gatewayUrl((await makeArchive(ids)).replace(/^\//, "")));
  } catch (thrown) {
    const { title, advice } = explainFailure(thrown);
    showToast(`Nothing was downloaded. ${title}`, { detail: advice, isError: true });
  }
}

/** Creates a zip on the server and returns its URL. Errors: notFound, unavailable. */
async function makeArchive(ids: readonly number[]): Promise<string> {
  const answer = await fetch(gatewayUrl("api/v1/archives"), {
    method: "POST",
    headers: [["Content-Type", "application/json"], [...pageMark]],
    body: JSON.stringify({ entryIds: ids.map(String) }),
  }).catch(() => undefined);
  if (answer?.ok !== true) throw errorFromHttp(answer?.status ?? 0, (await answer?.text()) ?? "");
  return ((await answer.json()) as { readonly address: string }).address;
}

/** The server's response contains the file name. */
export function save(address: string): void {
  const anchor = document.createElement("a");
  anchor.href = address;
  anchor.download = "";
  anchor.click();
}
