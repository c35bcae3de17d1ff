import { errorFromHttp, HoldfastError } from "@holdfast/base";
import { gatewayUrl, pageMark } from "../../../lib/base-path.ts";
import { t } from "../../../lib/i18n.ts";
import { reportSignedOut } from "../../../lib/rpc.ts";
import { requirePlainFolder } from "../vault/plain-folders.ts";

const timeoutMs = 120_000;
/** A large document gets additional time, so that it can be saved over a connection of this speed. */
const bytesPerMsMin = 50;

/** The `parentId` that the gateway interprets as the user's root folder. */
export const ownRootId = 0;

interface Destination {
  readonly parentId: number;
  readonly name: string;
  /** What to do if the name is taken: fail, choose another name, or replace the file if it still has this version. */
  readonly ifTaken: "fail" | "keepBoth" | { readonly versionId: number };
  /** See `EditedFile.editSession`. */
  readonly editSession?: string;
}

/** The location and the new version of an uploaded file. */
export interface StoredFile {
  readonly entryId: number;
  readonly parentId: number;
  readonly versionId: number;
  readonly name: string;
}

/**
 * Uploads a file in one request. Throws `nameTaken` if the name is in use, `precondition` if the server has a
 * different version of the file, or any other error from the gateway. After `unavailable`, the file may or may not have
 * been stored.
 */
export async function putFile({ parentId, name, ifTaken, editSession }: Destination, body: Blob): Promise<StoredFile> {
  const isReplacing = typeof ifTaken === "object";
  if (!isReplacing) await requirePlainFolder(parentId);
  const query = `parent=${parentId}&name=${encodeURIComponent(name)}&conflict=${isReplacing ? "fail" : ifTaken}`;
  const headers = new Headers([[...pageMark]]);
  if (isReplacing) headers.set("If-Match", `"v${ifTaken.versionId}"`);
  if (editSession !== undefined) {
    headers.set("Holdfast-Edit-Session", editSession);
    headers.set("Lock-Token", editSession);
  }
  const request = {
    method: "PUT",
    headers,
    body,
    signal: AbortSignal.timeout(timeoutMs + Math.ceil(body.size / bytesPerMsMin)),
  };
  const { ok, status, text } = await fetch(gatewayUrl(`api/v1/files?${query}`), request)
    .then(async (answer) => ({ ok: answer.ok, status: answer.status, text: await answer.text() }))
    .catch(() => Promise.reject(new HoldfastError("unavailable", t("The connection was interrupted."))));
  if (status === 401) reportSignedOut();
  if (!ok) throw errorFromHttp(status, text);
  const stored = JSON.parse(text) as Readonly<Record<keyof StoredFile, string>>;
  return {
    entryId: Number(stored.entryId),
    parentId: Number(stored.parentId),
    versionId: Number(stored.versionId),
    name: stored.name,
  };
}
